package io.muster.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Follower;
import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.ReplicaView;
import io.muster.agent.ReplicationTracker;
import io.muster.agent.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;

/** A broker whose partitions are replicated logs, in one simulated process. Followers fetch; some fetches arrive again much later. */
@NullUnmarked
final class SimulatedLog implements Workload {
    static final Duration MAX_LAG = Duration.ofSeconds(2);

    private static final long POLL_MS = 250;

    /** One ownership. Without a tracker, the test changes the ready set. */
    final class Term {
        final Ownership ownership;
        final Map<Integer, Follower> followers = new HashMap<>();
        final Map<Integer, Integer> positions = new HashMap<>();

        /** For planted bugs: replicas that are taken to have every write. */
        final Set<Integer> excused = new HashSet<>();

        /** For a planted bug. */
        boolean ignoresMinimum;

        int acknowledged;

        private final List<SimulatedLogs.Entry> log;
        private final ReplicationTracker tracker;

        Term(Ownership ownership) {
            this.ownership = ownership;
            this.log = disk.logs.get(ownership.partition());
            this.tracker = world.isAutomatic ? ownership.readySet().track(0, log.size(), MAX_LAG) : null;
        }

        int end() {
            return log.size();
        }

        void write() {
            if (ownership.isValid()) {
                log.add(new SimulatedLogs.Entry(ownership.epoch(), ++world.writes));
                if (tracker != null) {
                    tracker.appended(log.size());
                }
                acknowledge();
            }
        }

        void fetched(Follower follower, int position) {
            if (tracker != null) {
                tracker.replicated(follower, position);
            } else {
                followers.put(follower.nodeId(), follower);
                positions.put(follower.nodeId(), position);
            }
            acknowledge();
        }

        private void acknowledge() {
            int upTo = tracker != null ? (int) tracker.highWatermark() : mayAcknowledgeAll() ? log.size() : 0;
            if (upTo > acknowledged && ownership.isValid()) {
                acknowledged = upTo;
                world.acknowledge(ownership.partition(), upTo - 1, log.get(upTo - 1), ownership.epoch());
            }
        }

        private boolean mayAcknowledgeAll() {
            Set<Integer> haveIt = new HashSet<>(excused);
            haveIt.add(ownership.nodeId());
            positions.keySet().stream()
                    .filter(id -> positions.get(id) == log.size())
                    .forEach(haveIt::add);
            return ownership.readySet().mayAcknowledge(haveIt)
                    || (ignoresMinimum
                            && haveIt.containsAll(ownership.readySet().required()));
        }
    }

    final Map<Partition, Term> terms = new LinkedHashMap<>();

    private final SimulatedLogs world;
    private final RehearsedBroker broker;
    private final SimulatedLogs.Disk disk;
    private final Random random;
    private final Map<Partition, ReplicaView> views = new LinkedHashMap<>();
    private final Set<Partition> opened = new HashSet<>();

    SimulatedLog(SimulatedLogs world, RehearsedBroker broker, SimulatedLogs.Disk disk, Random random) {
        this.world = world;
        this.broker = broker;
        this.disk = disk;
        this.random = random;
        var unused =
                broker.scheduler().scheduleWithFixedDelay(loud(this::work), POLL_MS, POLL_MS, TimeUnit.MILLISECONDS);
    }

    /** The scheduler would hide an exception of the tracker in a future. */
    private static Runnable loud(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                throw new AssertionError(e);
            }
        };
    }

    /** There are idle periods, in which an outdated position still looks current. */
    private void work() {
        views.values().forEach(this::fetch);
        if (world.isAutomatic
                && Math.floorMod(
                                TimeUnit.NANOSECONDS.toSeconds(
                                                broker.nanoClock().getAsLong())
                                        / 10,
                                3)
                        != 0) {
            terms.values().stream()
                    .filter(term -> term.ownership.readySet().hasMinimum())
                    .forEach(Term::write);
        }
    }

    @Override
    public void prepare(Partition partition) {
        disk.logs.putIfAbsent(partition, new ArrayList<>());
        opened.add(partition);
    }

    @Override
    public void replicasChanged(ReplicaView view) {
        assertThat(opened).contains(view.partition());
        world.servers.put(view.self().nodeId(), this);
        views.put(view.partition(), view);
    }

    @Override
    public void lead(Ownership ownership) {
        Partition partition = ownership.partition();
        assertThat(views.get(partition).leaderEpoch())
                .as("the view precedes lead")
                .isGreaterThanOrEqualTo(ownership.epoch());
        if (ownership.isValid()) {
            world.checkComplete(
                    partition, disk.logs.get(partition), ownership.epoch(), () -> "the new leader " + ownership);
        }
        terms.put(partition, new Term(ownership));
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        terms.remove(ownership.partition());
    }

    @Override
    public LogPosition position(Partition partition) {
        List<SimulatedLogs.Entry> log = disk.logs.get(partition);
        return new LogPosition(lastEpoch(log), log.size());
    }

    @Override
    public void drop(Partition partition) {
        world.orphansDropped += opened.remove(partition) ? 0 : 1;
        views.remove(partition);
        disk.logs.remove(partition);
    }

    private static long lastEpoch(List<SimulatedLogs.Entry> log) {
        return log.isEmpty() ? 0 : log.get(log.size() - 1).epoch();
    }

    private void fetch(ReplicaView view) {
        SimulatedLog leader = view.leaderToFollow()
                .map(known -> world.servers.get(known.nodeId()))
                .orElse(null);
        if (leader == null) {
            return;
        }
        List<SimulatedLogs.Entry> log = disk.logs.get(view.partition());
        int position = log.size();
        long lastEpoch = lastEpoch(log);
        Runnable request = () -> leader.answer(this, view, position, lastEpoch);
        send(leader, 1 + random.nextInt(10), request);
        if (world.isAutomatic && random.nextInt(30) == 0) {
            send(leader, random.nextInt(15_000), request);
        }
    }

    private void send(SimulatedLog to, long delayMs, Runnable message) {
        if (broker.reaches(to.broker.nodeId())) {
            var unused = to.broker.scheduler().schedule(loud(message), delayMs, TimeUnit.MILLISECONDS);
        }
    }

    private void answer(SimulatedLog follower, ReplicaView view, int position, long lastEpoch) {
        Term term = terms.get(view.partition());
        if (term == null || term.ownership.epoch() != view.leaderEpoch()) {
            return;
        }
        boolean agrees = position <= term.end() && lastEpoch(term.log.subList(0, position)) == lastEpoch;
        if (agrees) {
            term.fetched(view.self(), position);
        }
        if (!agrees || position < term.end()) {
            List<SimulatedLogs.Entry> more = agrees ? List.copyOf(term.log.subList(position, term.end())) : List.of();
            send(follower, 1, () -> follower.take(view, position, lastEpoch, more));
        }
    }

    /** No entries means that the last one differs from the leader's. */
    private void take(ReplicaView asked, int position, long lastEpoch, List<SimulatedLogs.Entry> more) {
        ReplicaView view = views.get(asked.partition());
        List<SimulatedLogs.Entry> log = disk.logs.get(asked.partition());
        if (view == null
                || view.leaderEpoch() != asked.leaderEpoch()
                || log.size() != position
                || lastEpoch(log) != lastEpoch) {
            return;
        }
        if (more.isEmpty()) {
            log.remove(position - 1);
        }
        log.addAll(more);
        fetch(view);
    }
}
