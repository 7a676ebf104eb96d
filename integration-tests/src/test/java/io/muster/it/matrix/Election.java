package io.muster.it.matrix;

import static io.muster.it.matrix.Node.work;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Muster;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import io.muster.rpc.v1.BrokerInfo;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/** Each node enters an election after it has joined, and the owner writes under guards. The subject of the events is the first owner. */
final class Election extends Application {
    private final CountDownLatch firstLead = new CountDownLatch(1);

    Election() {
        super("election", ResourceSpec.of(1, 1));
    }

    @Override
    void declareOn(Muster.Builder member, Node node, Map<String, Workload> workloads) {
        node.once(() -> {
            if (node.id != Event.SUBJECT) {
                firstLead.await();
            }
            node.muster().enter(name, startOn(node));
        });
    }

    @Override
    Workload startOn(Node node) {
        return workload(ownership -> {
            ledger.led(ownership);
            firstLead.countDown();
            node.repeat(0, 20, () -> ledger.guarded(ownership, () -> work(30)));
            return () -> ledger.during(ownership, () -> work(50));
        });
    }

    @Override
    boolean isElection() {
        return true;
    }

    @Override
    void assertShown(MusterAdmin admin) {
        assertThat(Answers.await(admin.describeResource(name)).getResource().getCandidatesList())
                .as("the candidates")
                .containsExactlyInAnyOrderElementsOf(Answers.await(admin.listBrokers()).getBrokersList().stream()
                        .map(BrokerInfo::getId)
                        .toList());
    }
}
