package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.storage.ClusterId;
import io.muster.metadata.storage.StorageDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormatCommandTest {
    @Test
    void onlyAPlainFormatConfirmsADirectoryThatTheNodeFormatted(@TempDir Path dir) throws IOException {
        Path data = dir.resolve("data");
        String config = Files.writeString(
                        dir.resolve("n.properties"),
                        "cluster.name=orders\nnode.id=1\ncontroller.quorum.voters=1@127.0.0.1:7011\nlog.dir=" + data)
                .toString();
        StorageDirectory.formatByNode(data, ClusterId.ofName("orders"), 1);

        assertThat(run("storage", "format", "-c", config, "--ignore-formatted")).isZero();
        assertThat(wasFormattedByNode(data)).isTrue();
        assertThat(run("storage", "format", "-c", config)).isZero();
        assertThat(wasFormattedByNode(data)).isFalse();
        assertThat(run("storage", "format", "-c", config)).isNotZero();
    }

    private static boolean wasFormattedByNode(Path data) {
        try (StorageDirectory storage = StorageDirectory.open(data, 1)) {
            return storage.wasFormattedByNode();
        }
    }

    private static int run(String... args) {
        return Outcome.muster(args).code();
    }
}
