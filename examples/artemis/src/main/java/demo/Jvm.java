package demo;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A Java process with the class path of this one. Its output goes to a log file and to a listener. */
final class Jvm {
    /** They start sooner with these; leave them out in production. */
    private static final List<String> SMALL = List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private final Process process;
    private final Path log;
    private final Thread reader;

    Jvm(Path log, Consumer<String> listener, Class<?> main, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(SMALL);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(List.of(arguments));
        this.log = log;
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
        reader = new Thread(() -> copyOutput(listener));
        reader.start();
    }

    private void copyOutput(Consumer<String> listener) {
        try (BufferedReader lines = process.inputReader();
                var file = Files.newBufferedWriter(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                file.append(line).append('\n').flush();
                listener.accept(line);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param name as for {@code kill}: KILL, TERM, STOP or CONT */
    void signal(String name) throws IOException, InterruptedException {
        if (new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("Could not send SIG" + name + " to the process of " + log + ".");
        }
    }

    /** Unlike {@code Process.destroyForcibly}, this leaves the output open. */
    void kill() {
        process.toHandle().destroyForcibly();
        process.onExit().join();
    }

    /** True when the process has exited and all of its output is read. */
    boolean hasEnded() {
        return !process.isAlive() && !reader.isAlive();
    }

    long pid() {
        return process.pid();
    }

    int exitCode() {
        return process.exitValue();
    }

    Path log() {
        return log;
    }
}
