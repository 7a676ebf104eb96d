package io.muster.it.store;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.RetryLater;
import io.muster.agent.Workload;
import io.muster.it.history.DataEvent;
import io.muster.rpc.v1.PartitionInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * One broker of the store. A write is acknowledged when every replica that Muster may elect has it: the ready set, and the followers that
 * have copied from this leader and may become ready at any moment. No other replica gets it, and a new leader does not compare its copy
 * with others. So a write is lost if Muster elects a stale replica or drops the wrong one. Thread-safe.
 */
public final class ReplicatedStore implements Workload {
    /** The store keeps data for the resources whose names begin with this, and ignores all others. */
    public static final String PREFIX = "data-";

    private static final Duration RETRY = Duration.ofMillis(250);
    private static final Duration COPY_TIME = Duration.ofMillis(100);
    private static final Duration SLOW_COPY_TIME = Duration.ofSeconds(2);

    private final int me;
    private final StoreFiles files;
    private final Function<Partition, Optional<PartitionInfo>> controller;
    private final Set<Ownership> led = ConcurrentHashMap.newKeySet();

    /** {@code controller} describes a partition with a strict read, and returns empty if no controller answers. */
    public ReplicatedStore(int me, StoreFiles files, Function<Partition, Optional<PartitionInfo>> controller) {
        this.me = me;
        this.files = files;
        this.controller = controller;
    }

    private static boolean hasData(Partition partition) {
        return partition.resource().startsWith(PREFIX);
    }

    @Override
    public void prepare(Partition partition) throws IOException, InterruptedException, RetryLater {
        if (!hasData(partition)) {
            return;
        }
        if (files.fault(me) == PrepareFault.FAILS) {
            throw new IOException("injected fault: the disk is not mounted");
        }
        PartitionInfo info = controller.apply(partition).orElseThrow(() -> new RetryLater(RETRY, "no controller"));
        if (!files.locked(() -> catchUp(files.register(partition), info))) {
            throw new RetryLater(RETRY, "no leader to copy from");
        }
        // The delay follows the copy, so that the leader may change before Muster learns that this replica is ready.
        Thread.sleep((files.fault(me) == PrepareFault.SLOW ? SLOW_COPY_TIME : COPY_TIME).toMillis());
        while (files.fault(me) == PrepareFault.HANGS) {
            Thread.sleep(RETRY.toMillis());
        }
    }

    /** Returns false if there is no leader to copy from. */
    private boolean catchUp(String partition, PartitionInfo info) throws IOException {
        if (info.getReadyList().contains(me) || info.getLeaderEpoch() == 0) {
            files.createIfAbsent(partition, me);
            return true;
        }
        Term term = files.term(partition);
        if (term.epoch() != info.getLeaderEpoch()
                || term.leader() != info.getLeader()
                || !files.exists(partition, term.leader())) {
            return false;
        }
        files.copyFromLeader(partition, term, me);
        Map<Integer, Long> joined = new HashMap<>(term.joinedNanos());
        joined.put(me, System.nanoTime());
        files.setTerm(partition, term.withJoined(joined));
        return true;
    }

    @Override
    public void lead(Ownership ownership) {
        if (hasData(ownership.partition()) && files.locked(() -> beginTerm(ownership))) {
            led.add(ownership);
        }
    }

    private boolean beginTerm(Ownership ownership) throws IOException {
        if (!ownership.isValid()) {
            return false;
        }
        String partition = ownership.partition().toString();
        files.recordLeader(partition, me, ownership.epoch());
        // After its lease has lapsed, a broker may lead again at the same epoch. Its followers remain.
        if (files.term(partition).epoch() != ownership.epoch()) {
            files.setTerm(partition, new Term(ownership.epoch(), me, Map.of()));
        }
        return true;
    }

    /** Tries one write to each partition that this broker leads. For one thread at a time. */
    public void writeToAll() {
        for (Ownership ownership : led) {
            long askedNanos = System.nanoTime();
            controller
                    .apply(ownership.partition())
                    .filter(info -> info.getLeaderEpoch() == ownership.epoch())
                    .ifPresent(info -> files.locked(() -> write(ownership, info.getReadyList(), askedNanos)));
        }
    }

    /** Returns true if the write was acknowledged. The next leader needs the lock to begin, so it cannot miss this write. */
    private boolean write(Ownership ownership, List<Integer> ready, long askedNanos) throws IOException {
        String partition = ownership.partition().toString();
        if (!ownership.isValid() || !ready.stream().allMatch(broker -> files.exists(partition, broker))) {
            return false;
        }
        Term term = files.term(partition);
        Map<Integer, Long> joined = new HashMap<>(term.joinedNanos());
        // A ready set that was read before a follower copied may show its previous membership.
        joined.entrySet().removeIf(follower -> ready.contains(follower.getKey()) && follower.getValue() < askedNanos);
        joined.keySet().removeIf(broker -> !files.exists(partition, broker));
        if (!joined.equals(term.joinedNanos())) {
            files.setTerm(partition, term.withJoined(joined));
        }
        Set<Integer> electable = new TreeSet<>(ready);
        electable.addAll(joined.keySet());
        files.write(partition, me, electable);
        return true;
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        led.remove(ownership);
    }

    @Override
    public void drop(Partition partition) {
        if (hasData(partition)) {
            files.locked(() -> files.delete(DataEvent.Kind.DROPPED, partition.toString(), me));
        }
    }
}
