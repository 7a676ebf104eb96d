package io.muster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.node.LocalCluster;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.rpc.v1.ResourceInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MusterAdminTest {
    @TempDir
    Path dir;

    private static <T> T now(CompletionStage<T> answer) {
        return answer.toCompletableFuture().join();
    }

    @Test
    @Tag("gate")
    void ensuresAResourceAndSaysWhatDiffers() throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 1)) {
            cluster.start(1, 2);
            cluster.awaitUnfenced();
            // any node will do, also one that is no voter, and one that is not there
            String nodes = "127.0.0.1:1, 127.0.0.1:" + cluster.rpcPort(2);
            try (MusterAdmin admin = MusterAdmin.connect(nodes)) {
                ResourceSpec spec = ResourceSpec.of(12, 2);
                ResourceInfo created = now(admin.ensureResource("orders", spec));
                assertThat(now(admin.ensureResource("orders", spec)).getResourceId())
                        .isEqualTo(created.getResourceId());
                assertThatThrownBy(() -> now(admin.ensureResource("orders", spec.tokenFenced())))
                        .hasCauseInstanceOf(MusterException.class)
                        .hasMessageContaining("ownership LEASED, not TOKEN_FENCED");
                assertThatThrownBy(() -> now(admin.ensureResource("orders", ResourceSpec.of(13, 2))))
                        .hasMessageContaining("partitions 12, not 13");
                var altered = now(admin.alterResource(AlterResourceRequest.newBuilder()
                        .setName("orders")
                        .setReplicas(1)
                        .putProperties("retention", "7d")
                        .build()));
                assertThat(now(admin.ensureResource("orders", spec)).getPropertiesMap())
                        .as("what operators have changed is no contradiction")
                        .isEqualTo(altered.getResource().getPropertiesMap())
                        .containsEntry("retention", "7d");

                assertThat(now(admin.listPartitions(ListPartitionsRequest.getDefaultInstance()))
                                .getPartitionsCount())
                        .isEqualTo(12);
                List<String> history = new ArrayList<>();
                var unused = now(admin.readHistory(
                        ReadHistoryRequest.getDefaultInstance(),
                        piece -> piece.getChangesList()
                                .forEach(change -> history.add(change.getCause().getSentence()))));
                assertThat(history).anySatisfy(sentence -> assertThat(sentence).contains("orders"));
                repeatsUnderItsRequestId(admin);
            }
        }
    }

    private static void repeatsUnderItsRequestId(MusterAdmin admin) {
        DeleteResourceRequest delete = DeleteResourceRequest.newBuilder()
                .setName("orders")
                .setOptions(ChangeOptions.newBuilder().setRequestId("delete-orders-1"))
                .build();
        ChangeReply done = now(admin.deleteResource(delete));
        assertThat(now(admin.deleteResource(delete))).isEqualTo(done);
        assertThatThrownBy(() -> now(
                        admin.deleteResource(delete.toBuilder().clearOptions().build())))
                .cause()
                .isInstanceOfSatisfying(MusterException.class, refusal -> {
                    assertThat(refusal.code()).isEqualTo(ErrorCode.NOT_FOUND);
                    assertThat(refusal.code().isRefusal()).isTrue();
                });
    }
}
