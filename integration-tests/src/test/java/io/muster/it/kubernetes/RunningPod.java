package io.muster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The life of one container: its probes, its {@code preStop} hook and its grace period. No scene expects a restart, so an exit or a failed
 * liveness probe fails the scene instead. Thread-safe.
 */
final class RunningPod {
    private final ControlPlane api;
    private final Api.Pod pod;
    private final Api.Container container;
    private final Sandbox sandbox;
    private final Path log;
    private final Process process;
    private final List<Future<?>> tasks = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isTerminating = new AtomicBoolean();
    private final CompletableFuture<Integer> hookExitCode = new CompletableFuture<>();
    private volatile boolean hasStarted;
    private volatile boolean wasEverReady;
    private volatile boolean hasEnded;
    private boolean isReady;

    RunningPod(ControlPlane api, Endpoints endpoints, Api.Pod pod, Sandbox sandbox, Path logs) {
        this.api = api;
        this.pod = pod;
        this.sandbox = sandbox;
        container = pod.spec().containers().get(0);
        log = logs.resolve(pod.metadata().name() + "@" + sandbox.address() + ".log");
        Map<String, String> environment = new HashMap<>(sandbox.image().environment());
        environment.putAll(new PodInputs(api, pod).environment(sandbox.address()));
        sandbox.resolve(endpoints.dnsRecords());
        sandbox.open(environment);
        process =
                sandbox.start(container.command().isEmpty() ? sandbox.image().entrypoint() : container.command(), log);
        Cluster.log(name() + " runs " + image() + " at " + sandbox.address());
        report();
        tasks.add(Periodic.every(Duration.ofMillis(200), () -> {
            sandbox.resolve(endpoints.dnsRecords());
            assertThat(process.isAlive() || isTerminating())
                    .as("%s runs; see %s", name(), log)
                    .isTrue();
        }));
        probe(container.startupProbe(), this::onStartup);
    }

    String name() {
        return pod.metadata().name();
    }

    String uid() {
        return pod.metadata().uid();
    }

    String image() {
        return container.image();
    }

    /** True once the startup probe has passed. */
    boolean hasStarted() {
        return hasStarted;
    }

    boolean wasEverReady() {
        return wasEverReady;
    }

    boolean isTerminating() {
        return isTerminating.get();
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** Waits until the pod is terminating and its hook has returned. */
    int hookExitCode() {
        return hookExitCode.join();
    }

    /** Asks Muster's HTTP listener. */
    Reply get(String path) {
        return Reply.to("GET", sandbox.address(), 9091, path, Duration.ofSeconds(5));
    }

    @Override
    public String toString() {
        return name() + " (" + image() + ")";
    }

    /** Passes on each success, and each failure from the threshold on. A missing probe succeeds once. */
    private void probe(Api.@Nullable Probe probe, Consumer<Boolean> onResult) {
        if (probe == null) {
            onResult.accept(true);
            return;
        }
        AtomicInteger failures = new AtomicInteger();
        Duration timeout = Duration.ofSeconds(probe.timeoutSeconds());
        tasks.add(Periodic.every(Duration.ofSeconds(probe.periodSeconds()), () -> {
            Reply reply = Reply.to(
                    "GET",
                    sandbox.address(),
                    probe.httpGet().port(),
                    probe.httpGet().path(),
                    timeout);
            if (reply.isSuccess()) {
                failures.set(0);
                onResult.accept(true);
            } else if (failures.incrementAndGet() >= probe.failureThreshold()) {
                onResult.accept(false);
            }
        }));
    }

    private void onStartup(boolean hasPassed) {
        if (!hasStarted) {
            onLiveness(hasPassed);
            hasStarted = true;
            probe(container.livenessProbe(), this::onLiveness);
            probe(container.readinessProbe(), this::onReadiness);
        }
    }

    private void onLiveness(boolean hasPassed) {
        assertThat(hasPassed || isTerminating())
                .as("%s is alive; see %s", name(), log)
                .isTrue();
    }

    private synchronized void onReadiness(boolean hasPassed) {
        if (hasPassed != isReady && !hasEnded) {
            isReady = hasPassed;
            wasEverReady = true;
            Cluster.log(name() + (hasPassed ? " is ready" : " is not ready"));
            report();
        }
    }

    private synchronized void report() {
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        api.reportRunning(pod, sandbox.address(), isReady, now);
    }

    /** Begins the stop, unless it has begun. */
    void terminate() {
        if (isTerminating.compareAndSet(false, true)) {
            Cluster.log(name() + " is terminating");
            Thread stop = new Thread(this::stop);
            stop.setUncaughtExceptionHandler((thread, e) -> Lab.fail(e));
            stop.start();
        }
    }

    private void stop() {
        CompletableFuture.delayedExecutor(pod.spec().terminationGracePeriodSeconds(), TimeUnit.SECONDS)
                .execute(process::destroyForcibly);
        hookExitCode.complete(
                container.lifecycle() == null ? 0 : run(container.lifecycle().preStop()));
        process.destroy();
        Cluster.log(name() + " exits with " + process.onExit().join().exitValue());
        synchronized (this) {
            hasEnded = true;
        }
        tasks.forEach(task -> task.cancel(false));
        sandbox.close();
        api.remove(pod);
    }

    private int run(Api.Hook hook) {
        List<String> command = hook.sleep() == null
                ? Objects.requireNonNull(hook.exec()).command()
                : List.of("sleep", Integer.toString(hook.sleep().seconds()));
        return sandbox.start(command, log).onExit().join().exitValue();
    }
}
