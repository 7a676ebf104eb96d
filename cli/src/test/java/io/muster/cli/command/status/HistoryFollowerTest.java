package io.muster.cli.command.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.Muster;
import io.muster.agent.work.NoWorkload;
import io.muster.client.MusterAdmin;
import io.muster.config.ports.FreePorts;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("gate")
class HistoryFollowerTest {
    @TempDir
    Path dir;

    @Test
    void itStopsWhenAnotherLogAnswers() throws Exception {
        FreePorts ports = new FreePorts(new Random());
        String address = "127.0.0.1:" + ports.next();
        Muster.Builder voter = Muster.builder()
                .set("node.id", "1")
                .set("process.roles", "controller")
                .set("listener", address)
                .set("controller.quorum.voters", "1@127.0.0.1:" + ports.next())
                .formatIfBlank(StorageIdentity.randomUuid());
        CompletableFuture<ReadHistoryReply> first = new CompletableFuture<>();
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (MusterAdmin admin = MusterAdmin.connect(address, Duration.ofSeconds(60))) {
            Future<?> following;
            try (Muster old = voter.set("log.dir", dir + "/old").join(new NoWorkload())) {
                assertThat(old.awaitOffset(0, Duration.ofSeconds(60))).isTrue();
                following = thread.submit(new HistoryFollower(
                        admin,
                        ReadHistoryRequest.getDefaultInstance(),
                        first::complete,
                        new PrintWriter(new StringWriter()))::run);
                assertThat(first.get(60, TimeUnit.SECONDS).getChangesList()).isNotEmpty();
            }
            try (Muster formatted = voter.set("log.dir", dir + "/new").join(new NoWorkload())) {
                assertThatThrownBy(() -> following.get(60, TimeUnit.SECONDS)).hasMessageContaining("formatted again");
            }
        } finally {
            thread.shutdownNow();
        }
    }
}
