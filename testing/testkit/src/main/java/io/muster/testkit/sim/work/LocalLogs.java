package io.muster.testkit.sim.work;

import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.ReplicaView;
import io.muster.agent.ReplicationTracker;
import io.muster.agent.Workload;
import io.muster.testkit.invariant.InvariantBroken;
import io.muster.testkit.sim.work.PartitionLog.Write;
import io.muster.testkit.sim.work.ReplicaFaults.Defect;
import io.muster.testkit.sim.world.SimNetwork;
import io.muster.testkit.sim.world.SimProcess;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/** A correct replicated log in one broker process. Followers fetch, and some fetches arrive again much later. Not thread-safe. */
public final class LocalLogs implements Workload {
    public static final Duration MAX_LAG = Duration.ofSeconds(2);
    private static final long MS = 1_000_000;
    private static final long POLL_NS = 250 * MS;
    /** Every third period has no writes, so that an outdated position still looks current. */
    private static final int POLLS_PER_PERIOD = 40;

    /** A lagging follower fetches in one of three periods of this length. */
    private static final int POLLS_PER_LAG_PERIOD = 8;

    /** One ownership. */
    private final class Term {
        private final Ownership ownership;
        private final List<Write> log;
        private final ReplicationTracker tracker;
        private long acknowledged;

        Term(Ownership ownership) {
            this.ownership = ownership;
            this.log = log(ownership.partition());
            this.tracker = bugs.tracker(ownership, log.size());
        }

        void write() {
            if (ownership.isValid()) {
                cluster.of(ownership.partition()).append(machine(), ownership.epoch());
                tracker.appended(log.size());
                acknowledge();
            }
        }

        void acknowledge() {
            long end = tracker.highWatermark();
            if (end > acknowledged && ownership.isValid()) {
                acknowledged = end;
                cluster.acknowledge(ownership, machine(), (int) end);
            }
        }
    }

    /** A follower's request, which names the end of its log. */
    private record Fetch(ReplicaView view, int end, long lastEpoch) {}

    private final SimLogs cluster;
    private final SimProcess process;
    private final Predicate<Partition> isHandled;
    private final SimNetwork network;
    private final ReplicaFaults faults;
    private final WorkBugs bugs;
    private final SplittableRandom random;
    private final Set<Partition> opened = new HashSet<>();
    private final Map<Partition, ReplicaView> views = new LinkedHashMap<>();
    private final Map<Partition, Term> terms = new LinkedHashMap<>();
    private boolean polling;
    private long polls;

    /** @param isHandled false for a partition that this process has no code for, and so does not copy */
    LocalLogs(
            SimLogs cluster,
            SimProcess process,
            Predicate<Partition> isHandled,
            SimNetwork network,
            ReplicaFaults faults,
            WorkBugs bugs,
            SplittableRandom random) {
        this.cluster = cluster;
        this.process = process;
        this.isHandled = isHandled;
        this.network = network;
        this.faults = faults;
        this.bugs = bugs;
        this.random = random;
    }

    int machine() {
        return process.node();
    }

    boolean isReplicated(Partition partition) {
        return cluster.find(partition) != null;
    }

    private List<Write> log(Partition partition) {
        if (!opened.contains(partition)) {
            throw new InvariantBroken(20, "broker " + machine() + " uses " + partition + " before its prepare");
        }
        return cluster.of(partition).open(machine());
    }

    /** Appends to a partition that this process leads. */
    public void write(Partition partition) {
        Objects.requireNonNull(terms.get(partition)).write();
    }

    private void poll() {
        views.values().stream().filter(view -> isHandled.test(view.partition())).forEach(this::fetch);
        if (!bugs.scriptsReplication()) {
            boolean isIdle = polls++ / POLLS_PER_PERIOD % 3 == 2;
            for (Term term : terms.values()) {
                // The first write causes a log entry, so it must not wait until the cluster is expected to be quiet.
                if (term.ownership.readySet().hasMinimum() && (!isIdle || term.log.isEmpty())) {
                    term.write();
                }
            }
        }
        process.after(POLL_NS, this::poll);
    }

    @Override
    public void prepare(Partition partition) {
        cluster.of(partition).open(machine());
        opened.add(partition);
        if (!polling) {
            polling = true;
            process.after(POLL_NS, this::poll);
        }
    }

    @Override
    public void replicasChanged(ReplicaView view) {
        cluster.serve(view.self().nodeId(), this);
        views.put(view.partition(), view);
    }

    @Override
    public void lead(Ownership ownership) {
        ReplicaView view = views.get(ownership.partition());
        if (view == null || view.leaderEpoch() < ownership.epoch()) {
            throw new InvariantBroken(20, ownership + " is led before its view has arrived");
        }
        if (ownership.isValid()) {
            cluster.checkLeader(ownership, machine());
        }
        terms.put(ownership.partition(), new Term(ownership));
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        terms.remove(ownership.partition());
    }

    @Override
    public LogPosition position(Partition partition) {
        List<Write> log = log(partition);
        return new LogPosition(epochBefore(log, log.size()), log.size());
    }

    @Override
    public void drop(Partition partition) {
        close(partition);
        cluster.of(partition).drop(machine());
    }

    /** Stops all reads and writes of the log until the next {@code prepare}. */
    void close(Partition partition) {
        opened.remove(partition);
        views.remove(partition);
        terms.remove(partition);
    }

    private static long epochBefore(List<Write> log, int end) {
        return end == 0 ? 0 : log.get(end - 1).epoch;
    }

    private void fetch(ReplicaView view) {
        List<Write> log = log(view.partition());
        LocalLogs leader = view.leaderToFollow()
                .map(known -> cluster.server(known.nodeId()))
                .orElse(null);
        if (leader == null || (polls / POLLS_PER_LAG_PERIOD % 3 != 0 && faults.hits(machine(), Defect.LAGGING))) {
            return;
        }
        Fetch fetch = new Fetch(view, log.size(), epochBefore(log, log.size()));
        send(leader, 1 + random.nextInt(10), () -> leader.answer(this, fetch));
        if (!bugs.scriptsReplication() && random.nextInt(30) == 0) {
            send(leader, random.nextInt(15_000), () -> leader.answer(this, fetch));
        }
    }

    private void send(LocalLogs to, long delayMs, Runnable message) {
        if (network.connected(machine(), to.machine())
                && !faults.hits(machine(), Defect.BROKEN_LINK)
                && !faults.hits(to.machine(), Defect.BROKEN_LINK)) {
            to.process.after(delayMs * MS, message);
        }
    }

    private void answer(LocalLogs follower, Fetch fetch) {
        Term term = terms.get(fetch.view().partition());
        if (term == null || term.ownership.epoch() != fetch.view().leaderEpoch()) {
            return;
        }
        int end = term.log.size();
        if (fetch.end() > end || epochBefore(term.log, fetch.end()) != fetch.lastEpoch()) {
            send(follower, 1, () -> follower.receive(fetch, Math.min(end, fetch.end() - 1), List.of()));
            return;
        }
        term.tracker.replicated(fetch.view().self(), fetch.end());
        term.acknowledge();
        if (fetch.end() < end) {
            List<Write> more = List.copyOf(term.log.subList(fetch.end(), end));
            send(follower, 1, () -> follower.receive(fetch, fetch.end(), more));
        }
    }

    /** Truncates the log to {@code from} and appends, unless the log or its leader has changed since the fetch. */
    private void receive(Fetch fetch, int from, List<Write> more) {
        ReplicaView view = views.get(fetch.view().partition());
        if (view == null || view.leaderEpoch() != fetch.view().leaderEpoch()) {
            return;
        }
        List<Write> log = log(view.partition());
        if (log.size() == fetch.end() && epochBefore(log, log.size()) == fetch.lastEpoch()) {
            if (from < log.size()) {
                cluster.of(view.partition()).truncate(machine(), from);
            }
            cluster.of(view.partition()).copy(machine(), more);
            fetch(view);
        }
    }
}
