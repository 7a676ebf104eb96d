package io.muster.it.matrix;

import io.muster.it.matrix.Experience.Reading;
import io.muster.rpc.v1.CanStopReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Records what the applications of a cluster experience from now on, and meanwhile asks the probes and {@code can-stop}. */
final class Recording implements AutoCloseable {
    private static final List<Measure> IN_LEDGERS = List.of(
            Measure.FAILED_REQUESTS,
            Measure.RELEASED_UNDER_ACTIONS,
            Measure.INTERRUPTED_ACTIONS,
            Measure.OVERLAPS,
            Measure.REPEATED_WORK);
    private static final List<Measure> OBJECTIONS = List.of(Measure.PROBE_AT_START, Measure.PROBE, Measure.CAN_STOP);
    private static final long SAMPLE_INTERVAL_MS = 1_000;
    /** A partition that is changing hands has no owner to read from. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    private record Count(Application application, Measure harm) {}

    private final Cluster cluster;
    private final long beganNs = System.nanoTime();
    private final Map<Count, Integer> before = new HashMap<>();
    private final List<Reading> readings = new ArrayList<>();
    private final Set<Node> admitted = ConcurrentHashMap.newKeySet();
    private final Map<Measure, Long> objectedMs = new ConcurrentHashMap<>();
    private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
    private final List<String> failures = new ArrayList<>();

    Recording(Cluster cluster) {
        this.cluster = cluster;
        for (Application application : cluster.applications) {
            for (Measure harm : IN_LEDGERS) {
                int count = application.ledger.harms(harm).size();
                before.put(new Count(application, harm), count);
            }
        }
        cluster.nodes().stream().filter(Node::passesProbe).forEach(admitted::add);
        var unused = sampler.scheduleAtFixedRate(this::sample, 0, SAMPLE_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private void sample() {
        try {
            List<Node> nodes = List.copyOf(cluster.nodes());
            nodes.stream().filter(Node::passesProbe).forEach(admitted::add);
            objects(Measure.PROBE_AT_START, !admitted.containsAll(nodes));
            objects(Measure.PROBE, nodes.stream().filter(admitted::contains).anyMatch(Recording::isRejected));
            List<CompletableFuture<Boolean>> answers =
                    nodes.stream().map(this::canStop).toList();
            objects(Measure.CAN_STOP, !answers.stream().allMatch(CompletableFuture::join));
        } catch (RuntimeException e) {
            cluster.failures.add("a probe has failed: " + e);
        }
    }

    private static boolean isRejected(Node node) {
        return !node.passesProbe() && !node.isStopping;
    }

    private CompletableFuture<Boolean> canStop(Node node) {
        return cluster.admin
                .canStop(node.id)
                .toCompletableFuture()
                .thenApply(CanStopReply::getCanStop)
                .exceptionally(e -> false)
                .completeOnTimeout(false, SAMPLE_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private void objects(Measure who, boolean isObjecting) {
        objectedMs.merge(who, isObjecting ? SAMPLE_INTERVAL_MS : 0, Long::sum);
    }

    /** The event ends when it has returned and all partitions are served. */
    void play(Runnable event, boolean awaitsEvenShares) {
        try {
            event.run();
        } catch (RuntimeException e) {
            failures.add(e.toString());
        }
        Predicate<Application> isDone = awaitsEvenShares ? cluster::isEven : Application::isServed;
        Map<Application, Long> doneMs = new HashMap<>();
        Cluster.within(Cluster.TIMEOUT, () -> {
            cluster.applications.stream().filter(isDone).forEach(each -> doneMs.putIfAbsent(each, elapsedMs()));
            return doneMs.size() == cluster.applications.size();
        });
        readings.add(new Reading(Experience.ALL, Measure.DURATION, elapsedMs(), ""));
        for (Application application : cluster.applications) {
            List<String> late = doneMs.containsKey(application)
                    ? List.of()
                    : List.of("the nodes lead " + cluster.leaderships(application));
            add(application.name, Measure.INCOMPLETE, late);
            if (awaitsEvenShares) { // one slow row must not hide the others
                long tookMs = doneMs.getOrDefault(application, elapsedMs());
                readings.add(new Reading(application.name, Measure.DURATION, tookMs, ""));
            }
        }
    }

    private long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
    }

    private void add(String row, Measure harm, List<String> instances) {
        String example = instances.isEmpty() ? "" : instances.get(0).replaceAll("\\s+", " ");
        readings.add(new Reading(row, harm, instances.size(), example));
    }

    Experience end() {
        for (Measure who : OBJECTIONS) {
            readings.add(new Reading(Experience.ALL, who, objectedMs.getOrDefault(who, 0L), ""));
        }
        failures.addAll(cluster.failures);
        add(Experience.ALL, Measure.INCOMPLETE, failures);
        for (Application application : cluster.applications) {
            for (Measure harm : IN_LEDGERS) {
                List<String> all = application.ledger.harms(harm);
                int earlier = before.getOrDefault(new Count(application, harm), 0);
                add(application.name, harm, all.subList(earlier, all.size()));
            }
        }
        Map<Application, Long> lost = new HashMap<>();
        Cluster.within(READ_TIMEOUT, () -> {
            cluster.applications.forEach(each -> lost.merge(each, each.lostWrites(), Math::min));
            return lost.values().stream().allMatch(writes -> writes == 0);
        });
        lost.forEach((each, writes) -> readings.add(new Reading(each.name, Measure.LOST_WRITES, writes, "")));
        return new Experience(List.copyOf(readings));
    }

    @Override
    public void close() {
        sampler.shutdownNow();
    }
}
