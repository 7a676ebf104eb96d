package io.muster.it.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SkippedTestsTest {
    @Test
    void findsDisabledAbortedAndPartlySkippedTestsOfThisBuild(@TempDir Path root) throws IOException {
        Path report = Files.createDirectories(root.resolve("module/target/failsafe-reports"))
                .resolve("TEST-a.DiskIT-slow.xml");
        Files.writeString(report, """
                <testsuite>
                  <testcase name="passes" classname="a.DiskIT(slow)"><system-out>nothing is skipped: fine</system-out></testcase>
                  <testcase name="disabled" classname="a.DiskIT"><skipped message="needs Linux"/></testcase>
                  <testcase name="aborted(Path)" classname="a.DiskIT(slow)">
                    <skipped>org.opentest4j.TestAbortedException: Assumption failed: needs root
                      at a.DiskIT.aborted</skipped>
                    <system-out>skipped: needs root</system-out>
                  </testcase>
                  <testcase name="partly" classname="a.DiskIT(slow)"><system-out>skipped: slow links</system-out></testcase>
                </testsuite>
                """);

        assertThat(SkippedTests.find(root, Instant.EPOCH))
                .containsExactly(
                        "DiskIT.aborted: needs root", "DiskIT.disabled: needs Linux", "DiskIT.partly: slow links");
        assertThat(SkippedTests.find(
                        root, Files.getLastModifiedTime(report).toInstant().plusSeconds(1)))
                .isEmpty();
    }

    @Test
    void skipIsAllowedOnlyForTheListedTestAndReason() {
        List<String> skips = List.of("A.one: no IPv6", "A.one: no gcc", "A.two: no IPv6");

        assertThat(SkippedTests.unlisted(skips, List.of("# A.two: no IPv6", "", " A.one: no IPv6 ")))
                .containsExactly("A.one: no gcc", "A.two: no IPv6");
    }
}
