package io.muster.it.faults;

import io.muster.it.Distribution;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.rpc.v1.FinalizeFeaturesRequest;
import io.muster.rpc.v1.SetRevocationRequest;
import java.nio.file.Path;
import java.util.Optional;

/** Faults that come from operators: a certificate is revoked by mistake, an upgrade is stopped half-way. Used by the nemesis's lane of processes. */
final class Maintenance {
    private final ProcessCluster cluster;
    private final Nemesis nemesis;
    private final Optional<Path> earlier;
    private volatile boolean isFinal;
    private volatile long finishFromNanos;

    /** @param earlier the distribution of an earlier version, if nodes change between it and this one */
    Maintenance(ProcessCluster cluster, Nemesis nemesis, Optional<Path> earlier) {
        this.cluster = cluster;
        this.nemesis = nemesis;
        this.earlier = earlier;
    }

    boolean changesVersions() {
        return earlier.isPresent() && !isFinal;
    }

    /** From then on, the remaining nodes are upgraded and the format level is finalized, while the network faults continue. */
    void finishUpgradeFrom(long nanos) {
        finishFromNanos = nanos;
    }

    boolean isFinishingUpgrade() {
        return changesVersions() && System.nanoTime() - finishFromNanos >= 0;
    }

    /** Everybody refuses the node meanwhile, also if it is the controller. It must come back by itself. */
    void revoke(NodeProcess node, int holdMs) {
        nemesis.expectAlive(node);
        nemesis.note("the certificates of node " + node.id() + " are revoked for " + holdMs + " ms");
        set(node, true);
        nemesis.rest(holdMs);
        set(node, false);
        nemesis.note("the certificates of node " + node.id() + " count again");
    }

    private void set(NodeProcess node, boolean isRevoked) {
        cluster.controller(stub -> stub.setRevocation(SetRevocationRequest.newBuilder()
                .setSubject("node/" + node.id())
                .setRevoked(isRevoked)
                .build()));
    }

    /** From this version to the earlier one, or back; or finishes the upgrade if that is due. */
    void changeVersion(NodeProcess node) {
        if (!isFinishingUpgrade()) {
            restartWithTheOther(node);
        } else {
            cluster.nodes().stream()
                    .filter(old -> !old.home().equals(Distribution.home()))
                    .forEach(this::restartWithTheOther);
            cluster.controller(stub -> stub.finalizeFeatures(FinalizeFeaturesRequest.getDefaultInstance()));
            isFinal = true;
            nemesis.note("the format level is final");
        }
    }

    private void restartWithTheOther(NodeProcess node) {
        nemesis.expectAlive(node);
        boolean isNew = node.home().equals(Distribution.home());
        nemesis.note("node " + node.id() + " restarts with " + (isNew ? "the earlier" : "this") + " version");
        nemesis.whileDown(FaultKind.VERSION, node, () -> {
            node.stop();
            node.setHome(isNew ? earlier.orElseThrow() : Distribution.home());
            node.start();
            nemesis.awaitListening(node);
        });
    }
}
