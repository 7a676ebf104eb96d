package io.muster.it.build;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Distribution;
import io.muster.it.Script;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scripts of {@code .ci}, in a repository with the real poms and docs, and two suites. */
@Tag("gate")
class BuildScriptsIT {
    private static final Path ROOT = Path.of("..").toAbsolutePath();

    @TempDir
    Path dir;

    @BeforeEach
    void createRepository() throws Exception {
        run("(cd '" + ROOT + "'" + """
                 && tar -c .ci/{full,common.sh,regenerate,set-version} {CHANGELOG,README}.md {.,*,*/*}/pom.xml docs/{,guides/}*.md examples/*/*.md) | tar -x
                printf 'one 1 - /first/\\r\\ntwo 2 - /second/' >.ci/suites.txt
                mkdir -p first {a,b}/src/test/java
                echo '@Tag("one-1")' >a/src/test/java/OneIT.java
                echo '@Tag("two-1")' >b/src/test/java/TwoTest.java
                echo '@Tag("two-2")' >b/src/test/java/OtherTest.java
                echo text >first/file
                git init -q && git add . && git -c user.name=test -c user.email=test@muster.invalid commit -qm base
                """);
    }

    @ParameterizedTest
    @CsvSource({
        "touch b/src/test/java/UnitTest.java, The changed files affect no suite.",
        "echo more >>first/file, one-1",
        "git mv first second, one-1 two-1 two-2",
        "echo >>b/src/test/java/TwoTest.java, two-1",
        "touch a/src/test/java/Harness.java, one-1"
    })
    void aChangeSelectsItsSuites(String change, String suites) throws Exception {
        assertThat(run(change + "; .ci/full --list --changed HEAD")).isEqualToNormalizingWhitespace(suites);
    }

    @ParameterizedTest
    @CsvSource({
        "BrokerKeys, faults-1 upgrade-3 applications-1 simulator-1",
        "ControllerKeys, applications-1 simulator-1",
        "QuorumKeys, quorum-1",
        "SecurityKeys, faults-2",
        "StatusPageKeys, operations-3"
    })
    void aChangedDefaultSelectsTheSuitesThatDependOnIt(String keys, String suites) throws Exception {
        String file = "libraries/config/src/main/java/io/muster/config/" + keys + ".java";
        assertThat(ROOT.resolve(file)).exists();

        String selected = run("cp '%s' .ci; mkdir -p $(dirname %s); touch %2$s; .ci/full --list --changed HEAD"
                .formatted(ROOT.resolve(".ci/suites.txt"), file));

        assertThat(selected.lines()).contains(suites.split(" "));
    }

    @ParameterizedTest
    @CsvSource({"two, two-1 two-2", "two-2 one, one-1 two-2"})
    void aNameSelectsASuiteOrAShard(String names, String shards) throws Exception {
        assertThat(run(".ci/full --list " + names)).isEqualToNormalizingWhitespace(shards);
    }

    @ParameterizedTest
    @CsvSource({"'', package", "--all, verify -Dit.test=OneIT"})
    void regenerateRunsTheTestsThatWriteFiles(String option, String goals) throws Exception {
        String printed = run("""
                echo 'Boolean.getBoolean("%s")' | tee a/src/test/java/{OneIT,PageTest}.java
                echo 'Baseline.%s("rpc")' >b/src/test/java/SurfaceTest.java
                mvn() { echo "$*"; }
                export -f mvn
                .ci/regenerate %s
                """.formatted("rewrite", "named", option));

        assertThat(printed).contains("-ntp " + goals + " ", " -Dtest=PageTest,SurfaceTest -Drewrite=true ");
    }

    @ParameterizedTest
    @CsvSource({"2, 0, passed, 0", "2, 1, FAILED, 1", "0, 0, FAILED, 1"})
    void aSuitePassesOnlyIfTestsRanAndMavenSucceeded(int tests, int mavenExit, String result, int exit)
            throws Exception {
        String printed = run("""
                mvn() {
                  [[ $* == *-Dit.test=OneIT* ]] || { echo '[INFO] Tests run: 7, Skipped: 0'; return; }
                  echo '[INFO] Tests run: %d, Skipped: 0'; return %d
                }
                java() { :; }
                export -f mvn java
                JAVA_HOME= MUSTER_SKIP_BUILD=1 .ci/full && echo "exit 0" || echo "exit $?"
                """.formatted(tests, mavenExit));

        assertThat(printed)
                .containsPattern("one-1 +" + result + " +" + tests)
                .containsPattern("two-2 +passed +7")
                .endsWith("exit " + exit + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "full three, Choose from: one two",
        "full two-3, no suite or shard 'two-3'",
        "full --changed, takes one branch or commit",
        "full --changed nowhere, shares no commit",
        "regenerate everything, Usage",
        "set-version 1.2, Usage",
        "set-version 0.1.0-SNAPSHOT, already released"
    })
    void badArgumentsChangeNothing(String command, String message) throws Exception {
        assertThat(run(".ci/" + command + " || echo \"exit $?\"; git status --porcelain"))
                .contains(message)
                .endsWith("exit 2\n");
    }

    @Test
    void setVersionReplacesExactlyTheCurrentVersion() throws Exception {
        String current = Distribution.home().getFileName().toString().replace("muster-", "");

        run(".ci/set-version 99.0.0");

        assertThat(run("git diff -U0 | grep '^- '").lines())
                .isNotEmpty()
                .allMatch(line -> line.contains(">" + current + "<"));
        assertThat(dir.resolve("tree/README.md")).content().contains("cli/target/muster-99.0.0\n");
        // A library may have the same version as a release, but is never a snapshot.
        assertThat(run("git grep -Fe '-SNAPSHOT<' || true")).isEmpty();
        assertThat(dir.resolve("tree/packaging/bom/pom.xml")).content().contains("<version>99.0.0</version>");
    }

    private String run(String script) throws Exception {
        return Script.run(dir, "export GIT_CONFIG_GLOBAL=/dev/null; mkdir -p tree; cd tree\n" + script);
    }
}
