package io.muster.client.follow;

import io.muster.log.v1.BrokerState;
import io.muster.members.LiveMember;
import io.muster.members.MemberEvent;
import io.muster.members.MemberEvent.Kind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.BrokerChange;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Derives the events for one listener. However many batches come between two calls, it keeps at most one end for each member. Not thread-safe. */
public final class MemberEvents {
    /** What the listener knows, by node id. */
    private final Map<Integer, LiveMember> told = new TreeMap<>();

    /** How those have ended since. */
    private final Map<Integer, Kind> ends = new HashMap<>();

    private MetadataImage newest = MetadataImage.EMPTY;

    public static List<LiveMember> membersOf(MetadataImage image) {
        return image.brokerStream()
                .filter(Broker::isLive)
                .map(MemberEvents::member)
                .toList();
    }

    private static LiveMember member(Broker broker) {
        return new LiveMember(broker.id(), broker.incarnation(), broker.endpoints(), broker.rack());
    }

    /** Returns false if the batch concerns no broker. */
    public boolean applied(Applied applied) {
        for (BrokerChange change : applied.delta().brokers()) {
            Broker before = change.before();
            if (before != null) {
                noteEnd(before, change.after(), true);
            }
        }
        newest = applied.after();
        return !applied.delta().brokers().isEmpty();
    }

    /** A newer image is known, and not the batches that have led to it. */
    public void replaced(MetadataImage image) {
        newest.brokers()
                .forEach(before -> noteEnd(before, image.broker(before.id()).orElse(null), false));
        newest = image;
    }

    /** @param isNext no other change lies between the two */
    private void noteEnd(Broker before, @Nullable Broker after, boolean isNext) {
        boolean isSameProcess = after != null && after.incarnation().equals(before.incarnation());
        LiveMember known = told.get(before.id());
        if (known == null
                || !known.processId().equals(before.incarnation())
                || !before.isLive()
                || (isSameProcess && after != null && after.isLive())) {
            return;
        }
        boolean hasLeft = before.state() == BrokerState.STOPPING
                || (after == null ? isNext : isSameProcess && after.absence().isRequested());
        ends.putIfAbsent(before.id(), hasLeft ? Kind.LEFT : Kind.LOST);
    }

    /** The events since the last call. Afterwards the listener knows {@link #members}. */
    public List<MemberEvent> take() {
        List<MemberEvent> events = new ArrayList<>();
        ends.forEach((id, kind) -> events.add(new MemberEvent(kind, Objects.requireNonNull(told.remove(id)))));
        ends.clear();
        for (LiveMember member : membersOf(newest)) {
            LiveMember known = told.put(member.nodeId(), member);
            if (!member.equals(known)) {
                events.add(new MemberEvent(known == null ? Kind.JOINED : Kind.UPDATED, member));
            }
        }
        events.sort(Comparator.comparingInt(event -> event.member().nodeId())); // stable
        return events;
    }

    public List<LiveMember> members() {
        return List.copyOf(told.values());
    }
}
