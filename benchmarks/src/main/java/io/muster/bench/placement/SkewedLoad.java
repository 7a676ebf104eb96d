package io.muster.bench.placement;

import io.muster.agent.core.report.LoadAverage;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.LoadReport;
import io.muster.rpc.v1.PartitionRefs;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Partitions with Zipf-distributed, noisy loads, which their owners average and report in virtual time. Deterministic; not thread-safe. */
final class SkewedLoad {
    private static final int BROKERS = 10;
    private static final int PARTITIONS = 300;
    private static final double ZIPF_EXPONENT = 0.8;
    /** The standard deviation of the logarithm of a sample. */
    private static final double NOISE = 0.2;
    /** The default of {@code broker.load.interval.ms}. */
    private static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private static final int SHIFT_EVERY_MINUTES = 5;
    private static final int HOTTEST = 10;

    enum Phase {
        START("first ten minutes", 10),
        STEADY("a steady hour", 60),
        WAVE("all traffic doubles and halves", 120),
        SHIFTS("a hot spot shifts 12 times", 60);

        final String title;
        final int samples;

        Phase(String title, int minutes) {
            this.title = title;
            this.samples = minutes * LoadAverage.SAMPLES;
        }
    }

    /**
     * @param moves changes of a partition's leader
     * @param copies replicas that brokers have gained
     * @param fullest the true load that the fullest broker leads, relative to the mean and averaged over the phase
     */
    record Result(long moves, long copies, double fullest) {}

    private final Random random;
    private final MeasuredCluster cluster;
    private final Resource resource;
    /** By partition; the mean is 1. */
    private final List<Double> loads = new ArrayList<>();

    private final int[] leaders = new int[PARTITIONS];
    private final Map<Integer, LoadAverage> averages = new TreeMap<>();
    private long nowNs;
    private long moves;

    private SkewedLoad(int replicas, long seed) {
        random = new Random(seed);
        double[] ranks = IntStream.rangeClosed(1, PARTITIONS)
                .mapToDouble(rank -> StrictMath.pow(rank, -ZIPF_EXPONENT))
                .toArray();
        double mean = Arrays.stream(ranks).average().orElseThrow();
        Arrays.stream(ranks).forEach(load -> loads.add(load / mean));
        Collections.shuffle(loads, random);
        cluster = new MeasuredCluster(
                MeasuredCluster.ofBrokers(BROKERS, Layout.THREE), PlacementFigures.CONCURRENT_MOVES);
        cluster.create("work", PARTITIONS, replicas, StateKind.STATE_NONE);
        resource = cluster.image().resource("work").orElseThrow();
        settle();
    }

    static Map<Phase, Result> play(int replicas, long seed) {
        SkewedLoad run = new SkewedLoad(replicas, seed);
        Map<Phase, Result> results = new EnumMap<>(Phase.class);
        for (Phase phase : Phase.values()) {
            results.put(phase, run.play(phase));
        }
        return results;
    }

    private Result play(Phase phase) {
        long movesBefore = moves;
        long copiesBefore = cluster.copies();
        double fullest = 0;
        for (int i = 0; i < phase.samples; i++) {
            if (phase == Phase.SHIFTS && i % (SHIFT_EVERY_MINUTES * LoadAverage.SAMPLES) == 0) {
                shiftHotSpot();
            }
            sample(phase == Phase.WAVE ? StrictMath.pow(2, StrictMath.sin(2 * Math.PI * (i + 1) / phase.samples)) : 1);
            fullest += fullest() / phase.samples;
        }
        return new Result(moves - movesBefore, cluster.copies() - copiesBefore, fullest);
    }

    private void shiftHotSpot() {
        double hot = loads.stream().sorted(Comparator.reverseOrder()).toList().get(random.nextInt(HOTTEST));
        Collections.swap(loads, loads.indexOf(hot), random.nextInt(PARTITIONS));
    }

    private void sample(double traffic) {
        nowNs += INTERVAL_NS / LoadAverage.SAMPLES;
        Map<Integer, List<LoadReport>> reports = new TreeMap<>();
        for (int p = 0; p < PARTITIONS; p++) {
            double measured = traffic * loads.get(p) * StrictMath.exp(NOISE * random.nextGaussian());
            LoadAverage average = averages.computeIfAbsent(p, each -> new LoadAverage(measured, INTERVAL_NS, nowNs));
            average.sample(measured);
            int partition = p;
            average.takeReport(nowNs)
                    .ifPresent(step -> reports.computeIfAbsent(leaders[partition], id -> new ArrayList<>())
                            .add(report(partition, step)));
        }
        long offset = cluster.image().nextOffset();
        reports.forEach(cluster::report);
        if (cluster.image().nextOffset() > offset) {
            settle();
        }
    }

    private LoadReport report(int partition, int step) {
        return LoadReport.newBuilder()
                .setLoad(step)
                .setPartitions(
                        PartitionRefs.newBuilder().setResourceId(resource.id()).addPartitions(partition))
                .build();
    }

    /** A new owner begins a new average. */
    private void settle() {
        cluster.settle();
        for (int p = 0; p < PARTITIONS; p++) {
            int leader = cluster.image().partitionAt(resource.slotOf(p)).leader();
            if (leader != leaders[p]) {
                leaders[p] = leader;
                averages.remove(p);
                moves++;
            }
        }
    }

    private double fullest() {
        double[] led = new double[BROKERS];
        for (int p = 0; p < PARTITIONS; p++) {
            led[leaders[p] - 1] += loads.get(p);
        }
        return Arrays.stream(led).max().orElseThrow() * BROKERS / PARTITIONS;
    }
}
