package io.muster.it.crash;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Runs a program with a {@link FragileQuorum} in a process of its own, so that a library can be preloaded. Stateless. */
final class FragileProcess {
    record Result(int exitCode, List<String> printed) {}

    private FragileProcess() {}

    static Result run(Class<?> program, Path files, int[] ports, Map<String, String> environment, int limitSeconds)
            throws IOException, InterruptedException {
        Files.createDirectories(files);
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                program.getName(),
                files.toString()));
        IntStream.of(ports).mapToObj(Integer::toString).forEach(command::add);
        Path printed = files.resolveSibling(files.getFileName() + ".out");
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        Process process = builder.redirectOutput(printed.toFile())
                .redirectError(
                        files.resolveSibling(files.getFileName() + ".err").toFile())
                .start();
        try {
            assertThat(process.waitFor(limitSeconds, TimeUnit.SECONDS))
                    .as("the quorum ends")
                    .isTrue();
            return new Result(process.exitValue(), Files.readAllLines(printed));
        } finally {
            process.destroyForcibly();
        }
    }
}
