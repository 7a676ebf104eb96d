package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.record.LogCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** The schema of {@code muster.log.v1} at each format level that can run; the oldest contains all earlier ones. Unlike a {@link Baseline}, a level may not even grow. */
record LogSchemas(Path home, boolean rewrite) {
    void check(int newestLevel, Set<String> current) throws IOException {
        Path newest = file(newestLevel);
        boolean isFrozen = Files.exists(home.resolve("fixtures/level-" + newestLevel));
        if (rewrite && !isFrozen && !Files.exists(newest)) {
            Files.write(newest, current);
        }
        assertThat(newest)
                .as("Record a new level with -Drewrite=true, before its fixtures")
                .exists();
        assertThat(file(newestLevel + 1))
                .as("LogCodec.NEWEST_LEVEL is never lowered")
                .doesNotExist();
        for (int level = LogCodec.OLDEST_RUNNING_LEVEL; level <= newestLevel; level++) {
            Baseline.failOn(
                    Baseline.breaks(Baseline.read(file(level)), current),
                    "Data of format level " + level + " must stay readable. Restore these definitions");
        }
        Set<String> recorded = Baseline.read(newest);
        Baseline.failOn(
                current.stream().filter(line -> !recorded.contains(line)).toList(),
                "Nodes of format level " + newestLevel + " do not know these definitions. Add a format level");
    }

    Path file(int level) {
        return home.resolve("log-schema/level-" + level + ".txt");
    }
}
