package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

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
}
