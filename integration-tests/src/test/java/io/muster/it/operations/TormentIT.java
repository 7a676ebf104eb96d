package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Distribution;
import io.muster.it.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code muster torment}, as a user runs it, against programs that embed Muster. */
@Tag("operations-2")
class TormentIT {
    private static final long SEED = Long.getLong("muster.torment.seed", 7);

    @TempDir
    Path dir;

    private Distribution.Result torment(String command, String... more) {
        List<String> args = new ArrayList<>(List.of(
                "torment",
                "--seed",
                Long.toString(SEED),
                "--command",
                command,
                "--dir",
                dir.resolve("cluster").toString(),
                "--journal",
                dir.resolve("journal").toString()));
        args.addAll(List.of(more));
        return Distribution.run(Duration.ofSeconds(200), Map.of(), args.toArray(String[]::new));
    }

    private static String program(String args) {
        return Path.of(System.getProperty("java.home", ""), "bin", "java")
                + " -Xmx200m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '" + Distribution.home()
                + "/lib/*:" + NodeProcess.classesOf(TormentedProgram.class) + "' "
                + TormentedProgram.class.getName() + " {config}" + args;
    }

    /** The first fault outlasts the duration; the second one must run all the same. */
    @Test
    void aProgramThatUsesItsGuardPasses() throws Exception {
        Distribution.Result result = torment(program(""), "--duration", "1s", "--faults", "kill,pause");

        assertThat(result.exitCode()).as(result.all()).isZero();
        assertThat(result.out())
                .contains("PASSED", "seed " + SEED)
                .containsPattern("kill -9 +1 ")
                .containsPattern("pause longer than the lease +1 ");
        assertThat(Files.size(dir.resolve("journal"))).isPositive();
    }

    @Test
    void aProgramThatGoesOnAfterAPauseIsCaught() {
        Distribution.Result result = torment(program(" careless"), "--duration", "1s", "--faults", "pause");

        assertThat(result.exitCode()).as(result.all()).isEqualTo(1);
        assertThat(result.out()).contains("TWO OWNERS", "FAILED", "Ownership.guard", "docs/recipes.md");
    }

    @Test
    void aProgramThatEndsAtOnceIsQuoted() {
        Distribution.Result result = torment("no-such-program {config}");

        assertThat(result.exitCode()).as(result.all()).isEqualTo(1);
        assertThat(result.out()).contains("no-such-program: not found", "node-1.log");
        assertThat(result.err()).contains("Node 1 exited with code 127").hasLineCount(1);
    }
}
