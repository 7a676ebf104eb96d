package io.muster.testkit.invariant;

import io.muster.client.follow.MemberEvents;
import io.muster.members.LiveMember;
import io.muster.members.MemberEvent;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.BrokerChange;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Invariant 29: a quick and a slow listener get events that agree with what has happened to the processes. Not thread-safe. */
public final class MemberOracle {
    private static final int INVARIANT = 29;
    private static final int SLOW_EVERY = 37;

    private final Invariants invariants;
    private final List<Listener> listeners = List.of(new Listener(1), new Listener(SLOW_EVERY));

    /** The processes that were told to stop, or whose broker was removed. */
    private final Set<String> leaving = new HashSet<>();

    private MetadataImage last = MetadataImage.EMPTY;

    private static final class Listener {
        private final MemberEvents events = new MemberEvents();
        private final Map<Integer, String> processes = new TreeMap<>();
        private final int every;
        private int changes;

        Listener(int every) {
            this.every = every;
        }
    }

    public MemberOracle(Invariants invariants) {
        this.invariants = invariants;
    }

    public void toldToStop(String process) {
        leaving.add(process);
    }

    public void committed(Applied applied) {
        for (BrokerChange change : applied.delta().brokers()) {
            Broker before = change.before();
            if (before != null && change.after() == null) {
                leaving.add(before.incarnation());
            }
        }
        for (Listener listener : listeners) {
            if (applied.before().nextOffset() != last.nextOffset()) { // a restore or a recovery
                listener.events.replaced(applied.before());
            }
            if (listener.events.applied(applied) && ++listener.changes % listener.every == 0) {
                listener.events.take().forEach(event -> check(listener, event));
                Map<Integer, String> live = applied.after()
                        .brokerStream()
                        .filter(Broker::isLive)
                        .collect(Collectors.toMap(Broker::id, Broker::incarnation));
                invariants.judge(
                        INVARIANT,
                        live.equals(listener.processes),
                        () -> "the events add up to " + listener.processes + ", and the live processes are " + live);
            }
        }
        last = applied.after();
    }

    private void check(Listener listener, MemberEvent event) {
        LiveMember member = event.member();
        Map<Integer, String> known = listener.processes;
        boolean agrees = switch (event.kind()) {
            case JOINED -> known.put(member.nodeId(), member.processId()) == null;
            case UPDATED -> member.processId().equals(known.get(member.nodeId()));
            case LEFT -> known.remove(member.nodeId(), member.processId()) && leaving.contains(member.processId());
            case LOST -> known.remove(member.nodeId(), member.processId());
        };
        invariants.judge(INVARIANT, agrees, () -> "a listener got " + event + ", which did not happen");
    }
}
