package io.muster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Runs bash scripts that end at their first failure. A script gets its arguments as {@code $1}, {@code $2} and so on. Stateless. */
final class Shell {
    private static final String TIMEOUT = "4m";

    private Shell() {}

    /** @param output both streams */
    record Result(int exitCode, String output) {}

    static ProcessBuilder command(String script, Object... arguments) {
        List<String> command = new ArrayList<>(List.of("bash", "-ec", script, "bash"));
        Arrays.stream(arguments).map(String::valueOf).forEach(command::add);
        return new ProcessBuilder(command);
    }

    /** Returns the output, and fails unless the script succeeds. */
    static String run(String script, Object... arguments) {
        Result result = attempt(script, arguments);
        assertThat(result.exitCode())
                .as("the exit code of%n%s%n%s", script, result.output())
                .isZero();
        return result.output();
    }

    static Result attempt(String script, Object... arguments) {
        ProcessBuilder builder = command(script, arguments).redirectErrorStream(true);
        builder.command().addAll(0, List.of("timeout", "--verbose", TIMEOUT));
        Process process = start(builder);
        try {
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Result(process.onExit().join().exitValue(), output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a script that appends its output to {@code log}. */
    static Process background(Path log, String script, Object... arguments) {
        return start(command(script, arguments)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())));
    }

    private static Process start(ProcessBuilder builder) {
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
