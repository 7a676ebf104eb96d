package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.lab.Skip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs a bash script as a user would type it, with {@code muster} on the PATH. Stateless. */
public final class Script {
    private static final int MINUTES_MAX = 10;

    private Script() {}

    /** Skips the test unless the machine has this command. */
    public static Path require(String command) {
        Optional<Path> found = Stream.of(
                        System.getenv().getOrDefault("PATH", "").split(":", -1))
                .map(dir -> Path.of(dir, command))
                .filter(Files::isExecutable)
                .findFirst();
        Skip.unless(found.isPresent(), command + " is not installed");
        return found.orElseThrow();
    }

    /** Prepares a script that ends at its first failure, and prints into {@code output}. */
    public static ProcessBuilder of(Path dir, String script, Path output) {
        ProcessBuilder builder = new ProcessBuilder("bash", "-ec", script)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment()
                .merge("PATH", Distribution.home().resolve("bin").toString(), (old, ours) -> ours + ":" + old);
        builder.environment().put("XDG_CONFIG_HOME", dir.toString());
        builder.environment().put("DIST", Distribution.home().toString());
        return builder;
    }

    /** Returns all that it printed; fails unless it ends well. */
    public static String run(Path dir, String script) throws IOException, InterruptedException {
        Path output = Files.createTempFile(dir, "script", ".out");
        Process process = of(dir, script, output).start();
        try {
            process.getOutputStream().close();
            boolean isDone = process.waitFor(MINUTES_MAX, TimeUnit.MINUTES) && process.exitValue() == 0;
            String text = Files.readString(output);
            assertThat(isDone).as("%s%n--- printed%n%s", script, text).isTrue();
            return text;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    /** The text that the first group of {@code pattern} matches, each time. */
    public static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
