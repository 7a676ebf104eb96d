package io.muster.controller.decide.handover;

import io.muster.controller.decide.FencingHold;
import io.muster.controller.placement.election.Elections;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.metadata.image.PartitionEdit;
import io.muster.metadata.image.PartitionState;
import java.util.Arrays;

/**
 * Work without state whose replicas are all gone: a broker that holds none of it takes it over, at once. The delay of
 * replacement is for further copies; this is about work that nobody does.
 *
 * <p>With one exception. When more brokers that hold work are gone than live, they died together or the cluster is starting, and
 * most come back by themselves: what is given away then would have to come back one by one. So it waits a second after the last
 * loss, for whoever else died with it is known by then; and where nobody has been unfenced for longer than a start takes, until
 * the first has. After that, each decision gives away only a share, so that the few that live are not overrun; brokers that come
 * back meanwhile find the rest of their work. Not thread-safe; lives for one decision.
 */
final class Adoption {
    /** Those that die together are noticed within this time, milliseconds. */
    static final long LOSS_SETTLES_MS = 1000;
    /** The brokers of a cluster that is started come within this time after the first, milliseconds. */
    static final long START_MS = 5000;

    private final BrokerIndex brokers;
    private final long clockMs;
    private boolean isCounted;
    private long left;

    Adoption(BrokerIndex brokers, long clockMs) {
        this.brokers = brokers;
        this.clockMs = clockMs;
    }

    boolean hasRoom() {
        if (!isCounted) {
            isCounted = true;
            left = count();
        }
        return left > 0;
    }

    private long count() {
        int live = 0;
        int gone = 0;
        long led = 0;
        long lastLossMs = Long.MIN_VALUE;
        long firstUnfencedMs = Long.MAX_VALUE;
        for (int b = 0; b < brokers.size(); b++) {
            if (brokers.isLive(b)) {
                live++;
                led += brokers.leaders(b);
                firstUnfencedMs = Math.min(firstUnfencedMs, sinceMs(b));
            } else if (brokers.replicas(b) > 0 || isWithin(sinceMs(b), START_MS)) {
                // One whose work was given away a moment ago is missed as well.
                gone++;
                lastLossMs = Math.max(lastLossMs, sinceMs(b));
            }
        }
        if (gone <= live) {
            return Long.MAX_VALUE;
        }
        boolean waits = isWithin(lastLossMs, LOSS_SETTLES_MS) || isWithin(firstUnfencedMs, START_MS);
        return waits ? 0 : FencingHold.takeOversAtOnce(led);
    }

    /** Since when the broker is in the state that this decision leaves it in. */
    private long sinceMs(int b) {
        boolean changes = brokers.isLive(b) != brokers.broker(b).isUnfenced();
        return changes ? clockMs : brokers.broker(b).absence().stateSinceMs();
    }

    /** A moment that lies ahead is another clock's: it is not waited for. */
    private boolean isWithin(long sinceMs, long ms) {
        return clockMs >= sinceMs && clockMs - sinceMs < ms;
    }

    /**
     * Gives the replica of a replica that is gone to {@code broker}: one in its own rack, or else the last, so that racks stay as far
     * apart as they were and the preferred replica stays where it can be. A move that was under way ends.
     */
    void take(PartitionEdit edit, PartitionState s, int broker) {
        left--;
        int[] assigned =
                Arrays.stream(s.replicas()).filter(id -> !s.isAdding(id)).toArray();
        if (assigned.length == 0 || Elections.isExclusive(s)) {
            edit.replicas(broker);
        } else {
            assigned[replacedIndex(assigned, broker)] = broker;
            edit.replicas(assigned);
            for (int id : assigned) {
                edit.removing(id, false);
            }
        }
        brokers.addReplica(brokers.indexOf(broker), 1);
    }

    private int replacedIndex(int[] assigned, int broker) {
        int last = -1;
        for (int i = assigned.length - 1; i >= 0; i--) {
            if (brokers.isLiveId(assigned[i])) {
                continue;
            }
            if (brokers.isSameRack(assigned[i], broker)) {
                return i;
            }
            last = last < 0 ? i : last;
        }
        return last < 0 ? assigned.length - 1 : last;
    }
}
