package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.client.Answers;
import io.muster.log.v1.OperationKind;
import io.muster.rpc.v1.FreeBrokerIdRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("applications-4")
class RoleChangeTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Duration QUIET = Duration.ofSeconds(2);

    private static MusterNode restart(LocalCluster cluster, int id) {
        cluster.node(id).close();
        cluster.start(id);
        return cluster.node(id);
    }

    @Test
    void aDecommissionedVoterIsABrokerAgainAtAStartAfterFreeId(@TempDir Path dir) throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 3, 0)) {
            cluster.start(1);
            cluster.start(2);
            cluster.start(3);
            MusterNode voter = cluster.node(1);
            assertThat(voter.awaitBrokers(3, SOON)).isTrue();
            Answers.await(cluster.admin()
                    .startOperation(StartOperationRequest.newBuilder()
                            .setKind(OperationKind.DECOMMISSION)
                            .addBrokers(1)
                            .build()));
            await().atMost(SOON).until(() -> voter.broker().isEmpty());
            MusterNode refused = restart(cluster, 1);
            await().atMost(SOON).until(() -> refused.broker().isEmpty());

            Answers.await(cluster.admin()
                    .freeBrokerId(FreeBrokerIdRequest.newBuilder().setId(1).build()));
            await().during(QUIET)
                    .atMost(SOON)
                    .until(() -> refused.image().broker(1).isEmpty());

            for (int start = 0; start < 2; start++) {
                MusterNode back = restart(cluster, 1);
                assertThat(back.awaitUnfenced(SOON)).isTrue();
                assertThat(back.broker()).isPresent();
            }
        }
    }
}
