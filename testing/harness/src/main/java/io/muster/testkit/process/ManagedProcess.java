package io.muster.testkit.process;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The restartable process of a node, and its log. Subclasses supply the command. Thread-safe. */
public abstract class ManagedProcess {
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    private final int id;
    private final Path log;
    private final boolean isScript;
    private volatile @Nullable Process process;
    /** Guarded by this. */
    private final Set<ProcessHandle> descendants = new LinkedHashSet<>();
    /** Guarded by this. */
    private boolean closed;

    /** @param isScript whether signals also go to the descendants of the process */
    protected ManagedProcess(int id, Path log, boolean isScript) {
        this.id = id;
        this.log = log;
        this.isScript = isScript;
    }

    public int id() {
        return id;
    }

    /** The file that receives stdout and stderr. */
    public Path log() {
        return log;
    }

    /** Starts the node by calling {@link #launch}. */
    public abstract void start();

    protected final synchronized void launch(List<String> command, Map<String, String> environment) {
        if (closed) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION, "Node " + id + " was not started: the cluster is shutting down.");
        }
        try {
            ProcessBuilder builder = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            builder.environment().putAll(environment);
            Process started = builder.start();
            process = started;
            descendants.clear();
            started.getOutputStream().close();
        } catch (IOException e) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Could not start node " + id + " (" + e.getMessage() + "): check that " + command.get(0)
                            + " is installed.",
                    e);
        }
    }

    /** The running process; empty while the node is down. */
    public Optional<Process> process() {
        return Optional.ofNullable(process).filter(Process::isAlive);
    }

    public boolean isAlive() {
        return process().isPresent();
    }

    /** The exit code; empty if the node is running or was never started. */
    public Optional<Integer> exitCode() {
        return Optional.ofNullable(process).filter(p -> !p.isAlive()).map(Process::exitValue);
    }

    /** The output of all runs. */
    public String output() {
        try {
            return Files.exists(log) ? new String(Files.readAllBytes(log), StandardCharsets.UTF_8) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The end of the log, without blank lines. */
    public List<String> lastLines(int limit) {
        List<String> lines = output().lines().filter(line -> !line.isBlank()).toList();
        return lines.subList(Math.max(0, lines.size() - limit), lines.size());
    }

    /** The live processes of the node. Descendants are remembered, because they can outlive their script. */
    private synchronized List<ProcessHandle> processTree() {
        if (isScript) {
            process().ifPresent(p -> p.descendants().forEach(descendants::add));
        }
        List<ProcessHandle> tree = new ArrayList<>();
        process().ifPresent(p -> tree.add(p.toHandle()));
        descendants.stream().filter(ProcessHandle::isAlive).forEach(tree::add);
        return tree;
    }

    /** Sends SIGKILL and waits for the exit. */
    public void kill() {
        processTree().forEach(ProcessHandle::destroyForcibly);
        awaitExit(KILL_TIMEOUT);
    }

    /** Sends SIGKILL without waiting, and rejects later starts, which would leave an orphan. */
    public synchronized void killPermanently() {
        closed = true;
        processTree().forEach(ProcessHandle::destroyForcibly);
    }

    /** Sends SIGTERM without waiting. */
    public void terminate() {
        processTree().forEach(ProcessHandle::destroy);
    }

    /** Waits for the exit; false after a timeout or an interrupt. */
    public boolean awaitExit(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        Process p = process;
        List<ProcessHandle> tree = isScript ? processTree() : List.of();
        try {
            for (ProcessHandle each : tree) {
                each.onExit().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
            return p == null || p.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    public void pause() {
        signal("STOP");
    }

    public void resume() {
        signal("CONT");
    }

    /** Sends a signal such as "HUP". Processes that have exited are ignored. */
    protected final void signal(String name) {
        List<ProcessHandle> tree = processTree();
        if (tree.isEmpty()) {
            return;
        }
        List<String> kill = new ArrayList<>(List.of("kill", "-" + name));
        tree.forEach(each -> kill.add(Long.toString(each.pid())));
        Shell.Result result = Shell.attempt(kill);
        if (!result.ok()
                && !Thread.currentThread().isInterrupted()
                && tree.stream().allMatch(ProcessHandle::isAlive)) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Could not send SIG" + name + " to node " + id + " (" + result.output()
                            + "): this requires the Unix kill command.");
        }
    }
}
