package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Distribution;
import io.muster.it.ProcessCluster;
import io.muster.it.Script;
import io.muster.it.lab.Skip;
import io.muster.net.Loopback;
import io.muster.testkit.process.NetworkLab;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The main job, as a newcomer runs it. Its figures are for docs/benchmarks.md; here only what must hold is asserted. */
class DemoIT {
    @TempDir
    Path dir;

    /** The README's command, word for word, in the source tree. As at a first start, there is no class archive. */
    @Test
    @Tag("gate")
    @Timeout(150)
    void aKilledNodesWorkIsServedAgainAndNothingOverlaps() throws Exception {
        String line = Script.found("```sh two-commands\n(.*)", Files.readString(Path.of("../README.md")))
                .get(0);

        assertThat(Script.run(dir, "cd \"$DIST/../../..\"; export MUSTER_SKIP_BUILD=1 MUSTER_CDS=off\n" + line))
                .contains("300 partitions", "rejoined and leads partitions", "overlaps: 0)")
                .doesNotContain(", the controller, which leads")
                .containsPattern("kill -9 of node \\d, which leads [1-9]")
                .containsPattern("last partition served again +\\+ +[1-9]\\d* ms")
                .containsPattern("with --ownership fenced +\\+ +[1-9]\\d* ms");
    }

    @Test
    @Tag("operations-2")
    void aKilledControllersWorkIsServedAgainAndNothingOverlaps() {
        Distribution.Result result = demo("--kill", "controller");
        assertThat(number(result.out(), "overlaps")).isZero();
        assertThat(number(result.out(), "tokenFencedServedMs")).isPositive();
        assertThat(number(result.out(), "firstLedMs"))
                .as("a leased partition waits for its lease")
                .isGreaterThan(1000);
        assertThat(number(result.out(), "lastServedMs")).isPositive();
        assertThat(number(result.out(), "rejoinedMs")).isPositive();
        assertThat(number(result.out(), "partitions")).isEqualTo(60);
        assertThat(result.out()).contains("\"killedWasController\": true");
    }

    @Test
    @Tag("operations-2")
    void aPausedNodeRefusesToActWhenItWakes() {
        Distribution.Result result = demo("--fault", "pause");
        assertThat(number(result.out(), "overlaps")).isZero();
        assertThat(number(result.out(), "refusedAfterWake")).isPositive();
    }

    @Test
    @Tag("operations-2")
    void aRollingRestartOfAllNodesHandsAllWorkOver() {
        Distribution.Result result = demo(Stream.concat(
                        Stream.of("--fault=restart"),
                        ProcessCluster.PATIENT.entrySet().stream().map(setting -> "--set=" + setting))
                .toArray(String[]::new));
        assertThat(number(result.out(), "overlaps")).isZero();
        assertThat(result.out()).containsSubsequence("\"node\": 1", "\"node\": 2", "\"node\": 3");
        assertThat(number(result.out(), "count")).as("hand-overs").isPositive();
        Distribution.Result log = Distribution.run(
                "log", "dump", "-c", dir.resolve("demo/node-1.properties").toString());
        assertThat(log.all())
                .as("no partition waited for a failure to be detected")
                .contains("GRACEFUL_STOP", "HAND_OVER")
                .doesNotContain("PROOF_OF_DEATH", "SESSION_TIMEOUT", "GRAY_FAILURE", "LEASE_OVER");
        for (int id = 1; id <= 3; id++) {
            assertThat(dir.resolve("demo/node-" + id + ".log"))
                    .content()
                    .contains("has stopped")
                    .doesNotContain("missed the release deadline");
        }
    }

    @Test
    @Tag("operations-2")
    void aNodeThatIsCutOffStopsByItself() {
        Distribution.Result result = Distribution.run(
                Duration.ofSeconds(150), Map.of(), "demo", "--fault", "partition", "--partitions", "60", "-o", "json");
        if (result.exitCode() == 1 && NetworkLab.impossible().isPresent()) {
            assertThat(result.err()).contains("needs root and iproute2");
            assertThat(result.err().lines()).hasSize(1);
            Skip.unless(false, result.err().strip());
        }
        assertThat(result.exitCode()).as(result.all()).isZero();
        assertThat(number(result.out(), "overlaps")).isZero();
        assertThat(number(result.out(), "refusedWhileCut")).isPositive();
        assertThat(number(result.out(), "lastActedMs")).isLessThan(number(result.out(), "firstLedMs"));
    }

    /** The demo can still reach the old controller, and must not take its view for the cluster's. */
    @Test
    @Tag("operations-2")
    void aPartitionedControllerIsReplaced() {
        NetworkLab.impossible().ifPresent(why -> Skip.unless(false, why));
        Distribution.Result result = demo("--fault", "partition", "--kill", "controller");

        assertThat(result.out()).contains("\"killedWasController\": true");
        assertThat(number(result.out(), "overlaps")).isZero();
        assertThat(number(result.out(), "lastActedMs")).isLessThan(number(result.out(), "firstLedMs"));
    }

    @Test
    @Tag("operations-2")
    void nodesAtIpv6AddressesTakeOverFromOneAnother() {
        Skip.unless(Loopback.hasIpv6(), "there is no IPv6 loopback address");
        Distribution.Result result = demo("--ipv6", "--kill", "broker");
        assertThat(result.out()).contains("\"killedWasController\": false");
        assertThat(number(result.out(), "rejoinedMs")).isPositive();
        assertThat(number(result.out(), "overlaps")).isZero();
        assertThat(number(result.out(), "lastServedMs")).isPositive();
    }

    private Distribution.Result demo(String... options) {
        List<String> arguments = new ArrayList<>(List.of("demo", "--partitions", "60", "-o", "json"));
        arguments.addAll(List.of("--dir", dir.resolve("demo").toString()));
        arguments.addAll(List.of(options));
        Distribution.Result result =
                Distribution.run(Duration.ofSeconds(150), Map.of(), arguments.toArray(String[]::new));
        assertThat(result.exitCode()).as(result.all()).isZero();
        return result;
    }

    @Test
    @Tag("operations-2")
    void aUsedDirectoryIsToldInOneSentence() {
        ProcessCluster.write(dir.resolve("something"), "mine");
        Distribution.Result result = Distribution.run("demo", "--dir", dir.toString());
        assertThat(result.exitCode()).as(result.all()).isIn(1, 2);
        assertThat(result.err()).contains(dir.toString()).doesNotContain("Exception");
    }

    private static long number(String json, String key) {
        Matcher matcher = Pattern.compile("\"" + key + "\":\\s*\"?(-?\\d+)").matcher(json);
        assertThat(matcher.find()).as(key + " in " + json).isTrue();
        return Long.parseLong(matcher.group(1));
    }
}
