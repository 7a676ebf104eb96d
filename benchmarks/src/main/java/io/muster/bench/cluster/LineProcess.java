package io.muster.bench.cluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** A child process that answers each line of its input with one line, and exits at the end of the input. Not thread-safe. */
public final class LineProcess implements AutoCloseable {
    private final Process process;
    private final Path log;
    private final PrintStream input;
    private final BufferedReader output;

    public LineProcess(List<String> command, Path log) throws IOException {
        this.log = log;
        process = new ProcessBuilder(command).redirectError(log.toFile()).start();
        input = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        output = process.inputReader(StandardCharsets.UTF_8);
    }

    String ask(String line) {
        tell(line);
        return readLine();
    }

    /** Sends a line without waiting for an answer. Any thread may call this. */
    public void tell(String line) {
        input.println(line);
    }

    public String readLine() {
        try {
            String line = output.readLine();
            if (line == null) {
                throw new IllegalStateException("A process has exited; see " + log);
            }
            return line;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
