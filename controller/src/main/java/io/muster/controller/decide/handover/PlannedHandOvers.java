package io.muster.controller.decide.handover;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.Owners;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Neighbours;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.BrokerPace;
import java.util.BitSet;
import java.util.PrimitiveIterator;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a running leader hands a partition over for a move, a drain or a stop. The partition is unserved until its new leader has
 * started it, so the target must have room for one more start. An optional move also needs the owner's consent. Failovers and an operator's
 * single moves do not pass here. Not thread-safe; lives for one decision.
 */
public final class PlannedHandOvers {
    private static final long SLOW_RELEASE_MS = 1_000;
    private static final long SHORTEST_TURN_MS = 10_000;

    private final MetadataImage image;
    private final BrokerIndex brokers;
    private final Neighbours neighbours;
    private final Evidence evidence;
    private final Owners owners;
    /** The partitions for which this decision has made or confirmed a request. */
    private final BitSet asked = new BitSet();
    /** By broker index, the partitions that it is about to lead and does not serve yet. Null until it is needed. */
    private int @Nullable [] incoming;

    private boolean hasAcceptedOffer;

    PlannedHandOvers(MetadataImage image, BrokerIndex brokers, Neighbours neighbours, Evidence evidence) {
        this.neighbours = neighbours;
        this.image = image;
        this.brokers = brokers;
        this.evidence = evidence;
        this.owners = evidence.owners();
    }

    /** True if the partition is to be revoked for {@code target} now. Otherwise a later decision continues, when there is room or consent. */
    public boolean admit(PartitionState state, int target) {
        Owners.Consent consent = isOptional(state) ? owners.consent(state) : Owners.Consent.NOT_NEEDED;
        return switch (consent) {
            case NOT_NEEDED -> takeRoom(state, target);
            case GIVEN -> hasReservedRoom(state) || takeRoom(state, target);
            case OFFERED -> {
                boolean accepts = hasTurn(state) && (hasReservedRoom(state) || takeRoom(state, target));
                hasAcceptedOffer |= accepts;
                asked.set(state.slot(), !accepts);
                yield accepts;
            }
            case NOT_ASKED -> {
                if (!awaitsAnchor(state) && takeRoom(state, target)) {
                    owners.ask(state, target);
                    asked.set(state.slot());
                }
                yield false;
            }
            case PENDING -> {
                asked.set(state.slot());
                yield false;
            }
            case EXPIRED -> false;
        };
    }

    private boolean hasReservedRoom(PartitionState state) {
        return !brokers.recentFailures().awaitingOwner().contains(state.slot());
    }

    /**
     * Partitions with running actions move one at a time. Two whose actions call each other would otherwise both be unserved, and wait for each
     * other until the calls time out. A turn ends with the actions, if the owner reports that. A slow one delays only those partitions of its resource that may depend on it.
     */
    private boolean hasTurn(PartitionState offered) {
        for (int b = 0; b < brokers.size() && !hasAcceptedOffer; b++) {
            for (PrimitiveIterator.OfInt slots = image.work(brokers.id(b)).releasing(); slots.hasNext(); ) {
                PartitionState other = image.partitionAt(slots.nextInt());
                boolean isSameResource =
                        other.resource().id() == offered.resource().id();
                if ((isSameResource ? !worksWithout(offered, other) : !isWaiting(other))
                        && !evidence.hasTurnEnded(other)) {
                    return false;
                }
            }
        }
        return !hasAcceptedOffer;
    }

    /** True if the actions of {@code offered} still end within their limit after {@code unserved} has waited for that long, so they do not wait for it. */
    private boolean worksWithout(PartitionState offered, PartitionState unserved) {
        return evidence.releasingMs(unserved) >= Math.max(SHORTEST_TURN_MS, evidence.actionLimitMs(offered));
    }

    /** True if this decision has found that the partition still waits for its owner's consent. */
    public boolean isAsked(PartitionState state) {
        return asked.get(state.slot());
    }

    /** The anchor may wait for a long job, and its followers stay with it until then. */
    private boolean awaitsAnchor(PartitionState state) {
        PartitionState anchor = neighbours.anchor(state);
        return anchor != null && anchor.leader() == state.leader() && anchor.isRemoving(anchor.leader());
    }

    private boolean isOptional(PartitionState state) {
        return brokers.isLiveId(state.leader())
                && mayKeepWork(image, state.leader())
                && mayStayWith(image, state, state.leader());
    }

    /** False if the broker is fenced, stopping or being drained, which makes all its hand-overs required. */
    public static boolean mayKeepWork(MetadataImage image, int broker) {
        return image.broker(broker).filter(Broker::isUnfenced).isPresent()
                && image.operations().openOn(broker).isEmpty();
    }

    /** False if the state of the partition requires that {@code owner} gives it up. */
    public static boolean mayStayWith(MetadataImage image, PartitionState state, int owner) {
        return image.mayBeLed(state)
                && state.isReady(owner)
                && !state.lacksReadyReplicas()
                && image.broker(owner).orElseThrow().hasCode(state.resource());
    }

    private boolean takeRoom(PartitionState state, int target) {
        int b = brokers.indexOf(target);
        if (b < 0 || !isPaced(state)) {
            return true;
        }
        if (!hasRoom(b)) {
            owners.awaitRoom(state.leader());
            return false;
        }
        incoming()[b]++;
        return true;
    }

    /** A stop is paced only while it has time. It revokes a long job at once, so that the next one does not start. */
    private boolean isPaced(PartitionState state) {
        return brokers.isLiveId(state.leader())
                || (evidence.pace(state.leader()).getPacesStop()
                        && !brokers.recentFailures().busy().contains(state.slot()));
    }

    private boolean hasRoom(int b) {
        int window = evidence.pace(brokers.id(b)).getLeadWindow();
        return window <= 0 || incoming()[b] < window;
    }

    /** A cheap test before a successor is chosen: true if the partition has ready followers, and none of them has room. */
    boolean awaitsRoom(PartitionState state) {
        boolean hasFollower = false;
        for (int i = 0; i < state.replicaCount(); i++) {
            int id = state.replica(i);
            if (id != state.leader() && state.isReady(id) && brokers.isLiveId(id)) {
                if (!isPaced(state) || hasRoom(brokers.indexOf(id))) {
                    return false;
                }
                hasFollower = true;
            }
        }
        if (hasFollower) {
            owners.awaitRoom(state.leader());
        }
        return hasFollower;
    }

    /** True if the hand-over waits for a long action or a slow release, and so must not delay others. */
    boolean isWaiting(PartitionState handedOver) {
        return brokers.recentFailures().busy().contains(handedOver.slot())
                || evidence.releasingMs(handedOver) >= SLOW_RELEASE_MS;
    }

    /** The partitions that the broker is about to lead and does not serve yet, apart from stuck ones. */
    public int incoming(int broker) {
        return incoming()[brokers.indexOf(broker)];
    }

    /** The hand-overs that the image does not show, because they are only requested or already granted. A failover counts as one window. */
    public int unseen() {
        int count = owners.requestsWithoutMove();
        for (int b = 0; b < brokers.size(); b++) {
            int id = brokers.id(b);
            count += Math.min(starting(id), evidence.pace(id).getLeadWindow());
        }
        return count;
    }

    private int starting(int broker) {
        BrokerPace pace = evidence.pace(broker);
        return pace.getLeadWindow() <= 0 ? 0 : Math.max(0, image.work(broker).leaders() - pace.getSettledLeaders());
    }

    private int[] incoming() {
        if (incoming == null) {
            int[] counts = new int[brokers.size()];
            for (int b = 0; b < counts.length; b++) {
                int id = brokers.id(b);
                counts[b] += starting(id) + owners.requestsFor(id);
                image.work(id).releasing().forEachRemaining((int slot) -> {
                    PartitionState state = image.partitionAt(slot);
                    if (state.target() != NONE && brokers.indexOf(state.target()) >= 0 && !isWaiting(state)) {
                        counts[brokers.indexOf(state.target())]++;
                    }
                });
            }
            incoming = counts;
        }
        return incoming;
    }
}
