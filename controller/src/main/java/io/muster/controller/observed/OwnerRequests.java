package io.muster.controller.observed;

import io.muster.controller.decide.Owners;
import io.muster.controller.decide.balance.ContinueHandOvers.Request;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.HandOverRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** The optional hand-overs of one term that wait for their owners' consent, and the planned ones that wait for room. Thread-safe. */
public final class OwnerRequests {
    /** An owner delays its next job for a second after it has agreed. The rest of that time is for the commit and the feed. */
    private static final long AGREEMENT_NS = 400_000_000L;
    /** An offer delays nothing, and is repeated. */
    private static final long OFFER_NS = 150_000_000L;
    /** An older request waits for a long action, and reserves nothing any more. */
    private static final long RECENT_NS = 1_000_000_000L;

    private static final long REPORTED_AFTER_NS = 10_000_000_000L;
    /** Each change sends all requests of an owner again. */
    private static final int PER_OWNER_MAX = 1_000;

    private static final class Entry {
        private final Request request;
        private final boolean isMove;
        private final long askedNs;
        private boolean isAgreed;
        private long agreedNs;
        private long offerEndNs = Long.MIN_VALUE;

        Entry(Request request, boolean isMove, long askedNs) {
            this.isMove = isMove;
            this.request = request;
            this.askedNs = askedNs;
        }
    }

    private final Map<Integer, Entry> bySlot = new LinkedHashMap<>();
    private final Map<Integer, Map<Long, Entry>> byOwner = new HashMap<>();
    private final Map<Integer, Integer> recentByTarget = new HashMap<>();
    private final Set<Integer> waiting = ConcurrentHashMap.newKeySet();
    private final Map<Integer, Consumer<List<HandOverRequest>>> sessions = new HashMap<>();
    private final Set<Integer> unsent = new TreeSet<>();
    private final Set<Integer> awaitingRoom = new TreeSet<>();
    private final IntPredicate isOrdered;
    private boolean hasNewRoom;
    private int recentWithoutMove;
    private long lastId;
    private long version;

    /** @param isOrdered by slot, whether an operator has ordered the move */
    OwnerRequests(IntPredicate isOrdered) {
        this.isOrdered = isOrdered;
    }

    /** A session of the broker begins. */
    public synchronized void registered(int broker, Consumer<List<HandOverRequest>> session) {
        sessions.put(broker, session);
        if (byOwner.containsKey(broker)) {
            unsent.add(broker);
        }
    }

    /** What one decision sees. */
    Owners at(long nowNs) {
        return new Owners() {
            @Override
            public Consent consent(PartitionState state) {
                return consentAt(state, nowNs);
            }

            @Override
            public void ask(PartitionState state, int target) {
                add(state, target, nowNs);
            }

            @Override
            public int requestsFor(int target) {
                synchronized (OwnerRequests.this) {
                    return recentByTarget.getOrDefault(target, 0);
                }
            }

            @Override
            public int requestsWithoutMove() {
                synchronized (OwnerRequests.this) {
                    return recentWithoutMove;
                }
            }

            @Override
            public void awaitRoom(int owner) {
                synchronized (OwnerRequests.this) {
                    awaitingRoom.add(owner);
                }
            }
        };
    }

    private synchronized Owners.Consent consentAt(PartitionState state, long nowNs) {
        if (isOrdered.test(state.slot())) {
            return Owners.Consent.NOT_NEEDED;
        }
        Entry entry = bySlot.get(state.slot());
        if (entry == null || !entry.request.isFor(state)) {
            // Beyond the limit, the partition waits for a turn without a request.
            return requestsOf(state.leader()).size() < PER_OWNER_MAX
                    ? Owners.Consent.NOT_ASKED
                    : Owners.Consent.EXPIRED;
        }
        if (!entry.isAgreed) {
            return nowNs < entry.offerEndNs ? Owners.Consent.OFFERED : Owners.Consent.PENDING;
        }
        return nowNs - entry.agreedNs <= AGREEMENT_NS ? Owners.Consent.GIVEN : Owners.Consent.EXPIRED;
    }

    private Map<Long, Entry> requestsOf(int owner) {
        return byOwner.getOrDefault(owner, Map.of());
    }

    private synchronized void add(PartitionState state, int target, long nowNs) {
        Entry earlier = bySlot.get(state.slot());
        if (earlier != null) {
            remove(earlier.request);
        }
        Request request = new Request(
                ++lastId,
                state.resource().id(),
                state.partition(),
                state.slot(),
                state.leaderEpoch(),
                state.leader(),
                target);
        Entry entry = new Entry(request, state.isMoving(), nowNs);
        recentWithoutMove += entry.isMove ? 0 : 1;
        bySlot.put(state.slot(), entry);
        byOwner.computeIfAbsent(request.owner(), owner -> new LinkedHashMap<>()).put(request.id(), entry);
        recentByTarget.merge(target, 1, Integer::sum);
        unsent.add(request.owner());
    }

    /** Records the broker's answers, and returns the open requests among them. */
    public synchronized List<Request> agreed(int broker, List<Long> ids, List<Long> offeredIds, long nowNs) {
        List<Request> agreed = new ArrayList<>();
        for (long id : ids) {
            Entry entry = requestsOf(broker).get(id);
            if (entry != null && !entry.isAgreed) {
                entry.isAgreed = true;
                entry.agreedNs = nowNs;
                agreed.add(entry.request);
            }
        }
        for (long id : offeredIds) {
            Entry entry = requestsOf(broker).get(id);
            if (entry != null && !entry.isAgreed) {
                entry.offerEndNs = nowNs + OFFER_NS;
                agreed.add(entry.request);
            }
        }
        return agreed;
    }

    public synchronized void end(List<Request> ended) {
        ended.forEach(this::remove);
    }

    private void remove(Request request) {
        Map<Long, Entry> ofOwner = byOwner.get(request.owner());
        Entry entry = ofOwner == null ? null : ofOwner.remove(request.id());
        if (ofOwner == null || entry == null) {
            return;
        }
        if (ofOwner.isEmpty()) {
            byOwner.remove(request.owner());
        }
        bySlot.remove(request.slot());
        version++;
        unsent.add(request.owner());
        if (!waiting.remove(request.slot())) {
            freeRoom(entry);
        }
    }

    private void freeRoom(Entry entry) {
        recentWithoutMove -= entry.isMove ? 0 : 1;
        recentByTarget.computeIfPresent(entry.request.target(), (target, count) -> count == 1 ? null : count - 1);
        hasNewRoom = true;
    }

    /** Frees the room of the requests that wait for a long action, and returns all open ones. */
    public synchronized List<Request> review(long nowNs) {
        List<Request> open = new ArrayList<>();
        for (Entry entry : bySlot.values()) {
            if (nowNs - entry.askedNs >= RECENT_NS && waiting.add(entry.request.slot())) {
                freeRoom(entry);
                version++;
            }
            open.add(entry.request);
        }
        return open;
    }

    /** Sends the changed requests to their owners. For one thread, so that they arrive in order. */
    public void send() {
        List<Runnable> sends = new ArrayList<>();
        synchronized (this) {
            for (int owner : unsent) {
                Consumer<List<HandOverRequest>> session = sessions.get(owner);
                if (session != null) {
                    List<HandOverRequest> all = requestsOf(owner).values().stream()
                            .map(entry -> encode(entry.request))
                            .toList();
                    sends.add(() -> session.accept(all));
                }
            }
            unsent.clear();
        }
        sends.forEach(Runnable::run);
    }

    private static HandOverRequest encode(Request request) {
        return HandOverRequest.newBuilder()
                .setId(request.id())
                .setResourceId(request.resourceId())
                .setPartition(request.partition())
                .setLeaderEpoch(request.leaderEpoch())
                .build();
    }

    /** Changes whenever a request ends or gives up its room, so that balance may decide differently. */
    public synchronized long version() {
        return version;
    }

    public synchronized boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    public synchronized boolean isEmpty() {
        return bySlot.isEmpty();
    }

    /** A broker has started partitions, or has changed its pace otherwise. */
    synchronized void roomChanged() {
        hasNewRoom = true;
    }

    public synchronized boolean awaitsRoom() {
        return !awaitingRoom.isEmpty();
    }

    /** True if hand-overs wait for room, and there may be some now. */
    public synchronized boolean mayContinue() {
        return hasNewRoom && awaitsRoom();
    }

    /** Removes and returns the owners whose hand-overs wait for room, if there may be some now or {@code always}. */
    public synchronized List<Integer> takeAwaitingRoom(boolean always) {
        if (awaitingRoom.isEmpty() || !(hasNewRoom || always)) {
            return List.of();
        }
        List<Integer> owners = List.copyOf(awaitingRoom);
        awaitingRoom.clear();
        hasNewRoom = false;
        return owners;
    }

    /** See {@link io.muster.controller.placement.rules.RecentFailures#awaitingOwner}. */
    Set<Integer> waiting() {
        return Collections.unmodifiableSet(waiting);
    }

    /** The requests that have waited for so long that an operator should know, oldest first. One that its owner keeps offering waits for the log. */
    public synchronized List<Request> longWaiting(long nowNs) {
        return bySlot.values().stream()
                .filter(entry -> !entry.isAgreed && nowNs - entry.askedNs >= REPORTED_AFTER_NS)
                .filter(entry -> entry.offerEndNs < nowNs - RECENT_NS)
                .map(entry -> entry.request)
                .toList();
    }

    synchronized void forget(int broker) {
        sessions.remove(broker);
    }
}
