package io.muster.controller.placement.rules;

import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import java.util.Arrays;
import java.util.Optional;
import java.util.PrimitiveIterator;

/** Why a durable partition has no replica that is known to be complete and can be copied now. */
public enum Blocker {
    /** It has such a replica, or no data to lose. */
    NONE,
    /** It has had no leader since a restore or a recovery, so the metadata about it may be stale. */
    UNCONFIRMED,
    /** Its last ready replica has lost its disk, or its unflushed writes. */
    NO_READY_REPLICA,
    /** The brokers of its ready replicas are fenced. */
    HOLDER_FENCED,
    /** The processes that have its ready replicas cannot run it. */
    HOLDER_CANNOT_RUN;

    /** Of a partition of {@code image}, or of its state in a decision against that image. */
    public static Blocker of(MetadataImage image, PartitionState state) {
        if (state.leader() != PartitionState.NONE || !state.resource().isDurable()) {
            return NONE;
        }
        if (Generation.isUnconfirmed(state, image.nextOffset())) {
            return UNCONFIRMED;
        }
        if (state.leaderEpoch() == 0) {
            return NONE; // never led, so never written
        }
        Blocker blocker = state.readyCount() == 0 ? NO_READY_REPLICA : HOLDER_FENCED;
        for (int i = 0; i < state.replicaCount(); i++) {
            int id = state.replica(i);
            if (state.isReady(id) && runs(image, id)) {
                if (Handlers.handles(image, id, state.resource())) {
                    return NONE;
                }
                blocker = HOLDER_CANNOT_RUN;
            }
        }
        return blocker;
    }

    /** A partition that is {@link #UNCONFIRMED}, if there is one. Its data may be on any broker. */
    public static Optional<PartitionState> anyUnconfirmed(MetadataImage image) {
        PrimitiveIterator.OfInt slots = image.sets().leaderless();
        while (Generation.of(image.nextOffset()) != Generation.FIRST && slots.hasNext()) {
            PartitionState state = image.partitionAt(slots.nextInt());
            if (of(image, state) == UNCONFIRMED) {
                return Optional.of(state);
            }
        }
        return Optional.empty();
    }

    /** False if the broker is fenced, or is being fenced. */
    public static boolean runs(MetadataImage image, int id) {
        return image.broker(id).filter(Broker::isLive).isPresent();
    }

    /**
     * True if the replicas of the partition must stay as they are: a new one would have nothing to copy from, and an old one may be the
     * best copy that is left. A resource that allows unclean elections does not wait, because a new replica may lead it.
     */
    public static boolean blocksMoves(MetadataImage image, PartitionState state) {
        Blocker blocker = of(image, state);
        return blocker == UNCONFIRMED
                || (blocker != NONE
                        && !(state.resource().policy().failures().getUncleanElection() && image.mayBeLed(state)));
    }

    /** True if a hand-over is in progress, or a move that is not blocked. */
    public static boolean isAdvancing(MetadataImage image, PartitionState state) {
        return state.isHandingOver() || (state.isMoving() && !blocksMoves(image, state));
    }

    /**
     * True if no replica may be dropped until the partition has a leader again. Without a leader, the ready set of a replicated partition
     * also holds replicas on fenced brokers, so it does not show which copies are left.
     */
    public static boolean keepsReplicas(PartitionState state) {
        return state.resource().isReplicated() && state.leader() == PartitionState.NONE && state.leaderEpoch() > 0;
    }

    /** What is wrong with the partition and what an operator can do, as a clause; empty for {@link #NONE}. */
    public String explain(PartitionState state) {
        String elect = "'muster partitions elect " + state.name() + " --unclean";
        return switch (this) {
            case NONE -> "";
            case UNCONFIRMED ->
                "it has had no leader since the quorum was restored or recovered; "
                        + (state.isReady(state.target())
                                ? "it continues from the copy on broker " + state.target()
                                        + ", unless you name another with "
                                : "start all brokers so that they report their copies, or name the broker that has its data with ")
                        + elect + " --to BROKER'"
                        + (state.resource().isPaused()
                                ? ", then run 'muster resources resume "
                                        + state.resource().name() + "'"
                                : "");
            case NO_READY_REPLICA ->
                withoutReadyReplica(state) + "choose the best copy with " + elect + " --to BROKER'";
            case HOLDER_CANNOT_RUN ->
                "only the brokers " + Arrays.toString(state.readyBrokers())
                        + " may have its data, and none of them runs an application that handles it; start that there"
                        + ", or accept data loss with " + elect + "'";
            case HOLDER_FENCED ->
                (state.readyCount() == 1
                                ? "only broker " + state.readyBrokers()[0]
                                        + ", which is fenced, may have its data; start that broker"
                                : "only the fenced brokers " + Arrays.toString(state.readyBrokers())
                                        + " may have its data; start one")
                        + ", or accept data loss with " + elect + "'";
        };
    }

    /** What to do about a written log of this resource that is empty although no file is missing, as a clause. */
    public static String emptyLogRemedies(String resource) {
        return "an empty log counts as missing: for logs that are kept in memory, run 'muster resources alter "
                + resource
                + " --unclean-election on'; for logs that retention empties, report the end offset in Workload.position";
    }

    private static String withoutReadyReplica(PartitionState state) {
        if (state.missingMask() != 0) {
            return "its files are missing on brokers " + Arrays.toString(state.brokersIn(state.missingMask()))
                    + ", where the last complete replicas were; restart them with the files, and start or remove the brokers that are down"
                    + (state.isWritten()
                            ? " (" + emptyLogRemedies(state.resource().name()) + ")"
                            : "")
                    + ". If the files are lost, ";
        }
        return (state.unflushedMask() != 0 || state.hasReplica(state.target()))
                        && state.resource().isReplicated()
                ? "its ready replicas may have lost writes in a restart; the newest copy is elected when brokers "
                        + Arrays.toString(state.replicas())
                        + " have reported their positions, so start those that are down, or "
                : "no replica is known to have its data, as after a lost disk or a restore from a backup; ";
    }
}
