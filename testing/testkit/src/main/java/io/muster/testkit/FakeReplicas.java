package io.muster.testkit;

import io.muster.agent.Follower;
import io.muster.agent.ReadySet;
import io.muster.agent.ReplicaView;
import io.muster.agent.core.readyset.ReadyProposals;
import io.muster.agent.core.readyset.ReadySetHandle;
import io.muster.agent.core.readyset.ReadyState;
import io.muster.log.v1.BrokerState;
import io.muster.routes.Leader;
import io.muster.routes.Member;
import io.muster.routes.Replica;
import io.muster.rpc.v1.ReadyChange;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The cluster around a {@linkplain FakeOwnership#replicate replicated FakeOwnership}. Its ready set and tracker are the real ones. The test
 * decides when time passes and when the controller commits.
 *
 * <pre>{@code
 * FakeReplicas replicas = ownership.replicate(2, 2, 3);
 * log.lead(ownership);
 * log.append("message");
 * log.fetched(replicas.follower(2), 1);
 * replicas.advance(Duration.ofSeconds(10)); // broker 3 has lagged
 * replicas.commit();
 * assertThat(replicas.ready()).containsExactly(1, 2);
 * }</pre>
 *
 * <p>Call it from the test thread only; the workload may use any thread.
 */
public final class FakeReplicas {
    private final FakeOwnership ownership;
    private final int minReady;
    private final Map<Integer, Long> brokerEpochs = new TreeMap<>();
    private final Set<Integer> ready = new TreeSet<>();
    private final Set<Integer> eligible = new TreeSet<>();
    private final AtomicLong clockNs = new AtomicLong();
    private final ReadyProposals proposals;
    private final ReadySetHandle readySet;
    private long version;

    FakeReplicas(FakeOwnership ownership, int minReady, int[] followers) {
        this.ownership = ownership;
        this.minReady = minReady;
        this.version = ownership.epoch();
        ready.add(ownership.nodeId());
        Arrays.stream(followers).forEach(ready::add);
        if (ready.size() != followers.length + 1 || minReady < 1 || minReady > ready.size()) {
            throw new IllegalArgumentException("List each follower once, excluding the leader, node "
                    + ownership.nodeId() + ", and a minimum from 1 to the number of replicas.");
        }
        ready.forEach(id -> brokerEpochs.put(id, 1L));
        this.proposals = new ReadyProposals(
                ownership.partition(), ownership.nodeId(), ownership.epoch(), state(), Runnable::run);
        this.readySet = new ReadySetHandle(ownership, ownership::giveUp, proposals, clockNs::get, () -> {});
    }

    private ReadyState state() {
        return new ReadyState(
                version,
                minReady,
                List.copyOf(brokerEpochs.keySet()),
                List.copyOf(ready),
                List.copyOf(eligible),
                List.of(),
                Map.copyOf(brokerEpochs));
    }

    /** The identity that a follower currently sends with its position. */
    public Follower follower(int nodeId) {
        Long brokerEpoch = brokerEpochs.get(nodeId);
        if (brokerEpoch == null) {
            throw new IllegalArgumentException("The replicas are " + brokerEpochs.keySet() + ", not " + nodeId + ".");
        }
        return new Follower(nodeId, brokerEpoch, ownership.epoch(), version);
    }

    /** The view that {@code replicasChanged} would currently receive on a replica. The members have no endpoints. */
    public ReplicaView view(int nodeId) {
        List<Replica> replicas = brokerEpochs.keySet().stream()
                .map(id -> new Replica(
                        new Member(id, BrokerState.UNFENCED, Map.of(), "localhost", id, ""), ready.contains(id)))
                .toList();
        Leader leader = new Leader(ownership.nodeId(), ownership.epoch(), Map.of(), "localhost", ownership.nodeId());
        return new ReplicaView(ownership.partition(), follower(nodeId), leader, replicas, minReady);
    }

    /** The committed ready set, sorted by node id. */
    public List<Integer> ready() {
        return List.copyOf(ready);
    }

    /** Commits the admissions and evictions that the leader has proposed. Returns false if there are none. */
    public boolean commit() {
        ReadyChange change = proposals.propose();
        if (change == null) {
            return false;
        }
        List<Integer> wasReady = ready();
        change.getAdmittedList().forEach(follower -> ready.add(follower.getBrokerId()));
        change.getEvictedList().forEach(follower -> ready.remove(follower.getBrokerId()));
        changed(wasReady);
        return true;
    }

    /** A follower restarts: it leaves the ready set, and its earlier reports are outdated. */
    public void restart(int nodeId) {
        if (nodeId == ownership.nodeId()) {
            throw new IllegalArgumentException("Node " + nodeId + " is the leader; end its ownership instead.");
        }
        brokerEpochs.put(nodeId, follower(nodeId).brokerEpoch() + 1);
        List<Integer> wasReady = ready();
        ready.remove(nodeId);
        changed(wasReady);
    }

    private void changed(List<Integer> wasReady) {
        eligible.addAll(wasReady);
        eligible.removeIf(id -> ready.contains(id) || ready.size() >= minReady);
        version++;
        proposals.update(state());
    }

    /** Advances the tracker's clock; it then proposes to evict lagging followers. */
    public void advance(Duration time) {
        long endNs = clockNs.get() + time.toNanos();
        while (readySet.nextCheckNs() <= endNs) {
            readySet.check(clockNs.accumulateAndGet(readySet.nextCheckNs(), Math::max));
        }
        clockNs.set(endNs);
    }

    ReadySet readySet() {
        return readySet;
    }

    int count() {
        return brokerEpochs.size();
    }

    void end() {
        readySet.end();
        proposals.end(() -> ReadySetHandle.released(ownership));
    }
}
