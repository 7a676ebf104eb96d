package io.muster.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Distribution;
import io.muster.it.Script;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher in the environments that users have. */
@Tag("gate")
class LauncherIT {

    @TempDir
    Path dir;

    @Test
    void itStartsWithACdPathThroughLinksAndWithAnotherCollector() throws Exception {
        String printed = Script.run(dir, """
                ln -s "$DIST/bin/muster" first && ln -s first second && ./second --version
                JAVA_TOOL_OPTIONS=-XX:+UseParallelGC muster --version
                MUSTER_HEAP_OPTS=-XX:+UseSerialGC muster node --help
                cd "$DIST" && CDPATH=. bin/muster --version
                """);

        assertThat(Script.found("(?m)^(muster) \\d", printed)).hasSize(3);
    }

    @Test
    void theOptionsOfTheNodeReachNoOtherCommand() throws Exception {
        String printed = Script.run(dir, """
                export MUSTER_OPTS="-Dscope=all -XshowSettings:properties" MUSTER_NODE_OPTS="-Dscope=node -XX:+UseParallelGC"
                muster node --help 2>&1
                muster --version 2>&1
                """);

        assertThat(Script.found("(?m)^ +scope = (\\w+)", printed)).containsExactly("node", "all");
    }

    @Test
    void theCommandsThatRunAProgramOfTheUserLeaveItsClassPathAlone() throws Exception {
        String printed = Script.run(dir, """
                mkdir -p jdk/bin && echo 'JAVA_VERSION="25"' >jdk/release
                printf '#!/bin/sh\\necho "inherits ${CLASSPATH-nothing}"\\n' >jdk/bin/java && chmod +x jdk/bin/java
                (
                  export JAVA_HOME=$PWD/jdk MUSTER_CDS=off
                  CLASSPATH=app.jar muster restart run --exec true
                  unset CLASSPATH
                  muster torment --command true
                )
                muster restart run --help
                """);

        assertThat(Script.found("(?m)^inherits (.*)", printed)).containsExactly("app.jar", "nothing");
    }

    @Test
    void anOlderJdkIsRefusedBeforeItStarts() throws Exception {
        String printed = Script.run(dir, """
                mkdir -p jdk/bin && echo 'JAVA_VERSION="21.0.8"' >jdk/release
                printf '#!/bin/sh\\necho started\\n' >jdk/bin/java && chmod +x jdk/bin/java
                JAVA_HOME=$PWD/jdk muster --version 2>&1 || echo "exit $?"
                """);

        assertThat(printed)
                .contains("is version 21.0.8, but JDK 25 or newer is required", "exit 1")
                .doesNotContain("started");
    }

    @Test
    void onlyAJdkThatRestrictsFinalFieldsGetsTheFlagForThem() throws Exception {
        String printed = Script.run(dir, """
                mkdir -p jdk/bin && printf '#!/bin/sh\\necho "$*"\\n' >jdk/bin/java && chmod +x jdk/bin/java
                for version in 25.0.3 26; do
                  printf 'JAVA_VERSION="%s"' $version >jdk/release
                  JAVA_HOME=$PWD/jdk MUSTER_CDS=off muster node
                done
                """);

        assertThat(printed.lines().map(line -> line.contains(" --enable-final-field-mutation=ALL-UNNAMED ")))
                .containsExactly(false, true);
    }

    @Test
    void theVersionNamesTheCommitIfTheSourceTreeHasOne() throws Exception {
        Path git = Path.of("../.git").toAbsolutePath();
        String release = Distribution.home().getFileName().toString().replace("muster-", "muster ");
        String printed = Distribution.run("--version").out().lines().findFirst().orElseThrow();

        if (Files.exists(git)) {
            String commit = Script.run(dir, "git --git-dir='" + git + "' rev-parse --short=8 HEAD")
                    .strip();
            assertThat(printed).isIn(release + "+" + commit, release + "+" + commit + ".dirty");
        } else {
            assertThat(printed).isEqualTo(release);
        }
    }
}
