package io.muster.cli;

import static io.muster.cli.Outcome.muster;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.cli.output.ExitCodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code muster torment} refuses before it starts anything. */
class TormentCommandTest {
    @TempDir
    Path dir;

    private Outcome torment(String command, String... more) {
        List<String> args = new ArrayList<>(List.of(
                "torment",
                "--command",
                command,
                "--journal",
                dir.resolve("journal").toString()));
        args.addAll(List.of(more));
        return muster(args.toArray(String[]::new));
    }

    private static void isRefused(Outcome outcome, String... words) {
        assertThat(outcome.code()).as(outcome.err()).isEqualTo(ExitCodes.USAGE);
        assertThat(outcome.err()).contains(words);
        assertThat(outcome.out()).isEmpty();
    }

    @Test
    void aCommandMustNameTheConfigFile() {
        isRefused(torment("java -jar broker.jar"), "--command must contain {config}", "java -jar broker.jar {config}");
    }

    @Test
    void aClusterMustBeAbleToLoseANode() {
        isRefused(torment("x {config}", "--nodes", "2"), "--nodes must be 3 to 20, not 2");
        isRefused(torment("x {config}", "--replicas", "4"), "--replicas must be 1 to 3");
        isRefused(torment("x {config}", "--partitions", "0"), "--partitions must be at least 1");
    }

    @Test
    void anUnknownFaultIsComparedWithThoseThereAre() {
        isRefused(torment("x {config}", "--faults", "kill,flood"), "--faults", "flood", "controller");
    }

    @Test
    void aDirectoryWithFilesOrAnUnsafeNameIsLeftAlone() throws Exception {
        Path full = Files.createDirectories(dir.resolve("full"));
        Files.writeString(full.resolve("precious"), "1");

        Outcome refused = torment("x {config}", "--dir", full.toString());
        assertThat(refused.code()).isEqualTo(ExitCodes.FAILED);
        assertThat(refused.err()).contains("not empty and was left unchanged");
        isRefused(torment("x {config}", "--dir", dir.resolve("$(true)").toString()), "not safe in a shell command");
    }
}
