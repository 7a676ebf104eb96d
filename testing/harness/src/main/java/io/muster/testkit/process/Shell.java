package io.muster.testkit.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs short system commands. Stateless. */
public final class Shell {
    private static final int LIMIT_SECONDS = 20;

    private Shell() {}

    /** A command's exit code and combined output. */
    public record Result(int exitCode, String output) {
        public boolean ok() {
            return exitCode == 0;
        }
    }

    public static Result attempt(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                return new Result(-1, output + "timed out after " + LIMIT_SECONDS + " s");
            }
            return new Result(process.exitValue(), output.strip());
        } catch (IOException e) {
            return new Result(127, String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Result(-1, "interrupted");
        }
    }

    public static Result attempt(String command) {
        return attempt(List.of(command.split(" ")));
    }

    /** Runs a command that must succeed; words are separated by single spaces. */
    public static String run(String command) {
        return run(List.of(command.split(" ")));
    }

    static String run(List<String> command) {
        Result result = attempt(command);
        if (!result.ok()) {
            throw new IllegalStateException(
                    String.join(" ", command) + ": exit " + result.exitCode() + ": " + result.output());
        }
        return result.output();
    }
}
