package io.muster.testkit.sim.rounds;

import io.muster.controller.decide.operation.OwnDrain;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;
import io.muster.metadata.image.Applied;
import io.muster.rpc.v1.OperationReply;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Plays {@code Muster.leave}: a broker decommissions itself, stops or is killed, and returns with its directory. Not thread-safe. */
public final class LeavingBrokers {
    private static final long MS = 1_000_000;
    private static final long POLL_NS = 200 * MS;
    private static final int POLLS_MAX = 25;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final OperatorRequests requests;
    private final Set<Integer> ignored = new HashSet<>();

    LeavingBrokers(SimCluster cluster, SplittableRandom random, OperatorRequests requests) {
        this.cluster = cluster;
        this.random = random;
        this.requests = requests;
        cluster.invariants().observe(this::onApplied);
    }

    void leave(int id) {
        if (cluster.shape().isVoter(id)) {
            return;
        }
        StartOperationRequest request = StartOperationRequest.newBuilder()
                .setKind(OperationKind.DECOMMISSION)
                .addBrokers(id)
                .setAsFarAsPossible(true)
                .setOptions(requests.options().setByBroker(true))
                .build();
        requests.ask(
                new StartOperation(request), request.getOptions(), OperationReply.class, OperationReply::getOffset);
    }

    /** The caller stops this broker when it leaves. */
    public void ignore(int id) {
        ignored.add(id);
    }

    private void onApplied(Applied applied) {
        for (OperationRecord operation : applied.after().operations().open()) {
            if (OwnDrain.isLeave(operation)
                    && operation.getOperationId() == applied.offset()
                    && !ignored.remove(operation.getBrokers(0))) {
                stopOnceEmpty(operation.getBrokers(0), random.nextInt(POLLS_MAX));
            }
        }
    }

    private void stopOnceEmpty(int id, int pollsLeft) {
        cluster.queue().after(POLL_NS, () -> {
            if (pollsLeft > 0 && cluster.invariants().image().work(id).replicas() > 0) {
                stopOnceEmpty(id, pollsLeft - 1);
            } else {
                stop(id);
            }
        });
    }

    private void stop(int id) {
        SimBroker process = cluster.node(id).broker();
        if (process == null || random.nextInt(5) == 0) {
            cluster.kill(id);
        } else if (!process.isLeaving()) {
            process.stop();
        }
        restartOnceStopped(id, process);
    }

    private void restartOnceStopped(int id, @Nullable SimBroker process) {
        cluster.queue().after(random.nextLong(1_000 * MS, 8_000 * MS), () -> {
            if (process != null && process.equals(cluster.node(id).broker())) {
                restartOnceStopped(id, process);
            } else {
                cluster.start(id);
            }
        });
    }
}
