package io.muster.cli.local;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.HostPort;
import io.muster.testkit.process.ManagedProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A node of a {@link LocalCluster}. Thread-safe. */
public final class LocalNode extends ManagedProcess {
    private final HostPort listener;
    private final List<String> command;

    LocalNode(int id, HostPort listener, Path log, List<String> command, boolean isScript) {
        super(id, log, isScript);
        this.listener = listener;
        this.command = List.copyOf(command);
    }

    /** The gRPC listener. */
    public HostPort listener() {
        return listener;
    }

    @Override
    public void start() {
        launch(command, Map.of());
    }

    /** @throws MusterException with the last error in the log, if the process has exited */
    public void checkAlive() {
        exitCode().ifPresent(code -> {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION, "Node " + id() + " exited with code " + code + ": " + lastError());
        });
    }

    private String lastError() {
        List<String> lines = lastLines(Integer.MAX_VALUE);
        return lines.stream()
                .filter(line -> line.startsWith("muster: "))
                .reduce((a, b) -> b)
                .map(line -> line.substring("muster: ".length()))
                .orElse(lines.isEmpty() ? "its log is empty" : lines.getLast());
    }
}
