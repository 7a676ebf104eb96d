package io.muster.agent.core.report;

import io.muster.agent.Partition;
import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.resource.LoadSteps;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LoadReport;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Averages what the application says of the load of its partitions, and tells the controller when one has clearly changed. A report is
 * repeated in the next session, because the controller that received it may not have written it to the log. Partitions of which it says
 * nothing cost nothing. Not thread-safe, but for {@link #add}.
 */
public final class LoadMeter {
    private static final SafeLogger LOG = SafeLogger.of(LoadMeter.class);

    private final long intervalNs;
    /** Ownerships with a load that are not in {@link #averages} yet. */
    private final Queue<OwnershipHandle> added = new ConcurrentLinkedQueue<>();

    private final Map<OwnershipHandle, LoadAverage> averages = new LinkedHashMap<>();
    /** The names of the resources that the log has warned of. */
    private final Set<String> tooHeavy = new HashSet<>();

    private final Set<String> tooLight = new HashSet<>();
    private long nextNs;

    /** @param intervalMs how long loads are averaged, milliseconds */
    public LoadMeter(long intervalMs) {
        this.intervalNs = Nanos.ofMillis(intervalMs);
    }

    /** The application has said something of this one, for the first time. Any thread may call this. */
    public void add(OwnershipHandle ownership) {
        added.add(ownership);
    }

    /** A new session has begun. */
    public void repeatAll() {
        averages.values().forEach(LoadAverage::repeat);
    }

    /** Takes a sample, and adds what is to be told. */
    public void fill(Heartbeat.Builder heartbeat, long nowNs) {
        for (OwnershipHandle ownership = added.poll(); ownership != null; ownership = added.poll()) {
            averages.putIfAbsent(ownership, new LoadAverage(ownership.takeLoad(), intervalNs, nowNs));
        }
        Map<Integer, List<Partition>> changed = new TreeMap<>();
        Map<String, Double> heaviest = new TreeMap<>();
        int room = Reports.MAX_PER_HEARTBEAT;
        averages.keySet().removeIf(OwnershipHandle::refusesActions);
        for (Map.Entry<OwnershipHandle, LoadAverage> entry : averages.entrySet()) {
            Partition partition = entry.getKey().partition();
            LoadAverage average = entry.getValue();
            average.sample(entry.getKey().takeLoad());
            OptionalInt step = room > 0 ? average.takeReport(nowNs) : OptionalInt.empty();
            if (step.isPresent()) {
                room--;
                changed.computeIfAbsent(step.getAsInt(), each -> new ArrayList<>())
                        .add(partition);
            }
            heaviest.merge(partition.resource(), average.settled(), Math::max);
        }
        heaviest.forEach(this::warnIfClamped);
        nextNs = nowNs + intervalNs / LoadAverage.SAMPLES;
        changed.forEach((step, partitions) -> Reports.refs(
                partitions,
                refs -> heartbeat.addLoads(
                        LoadReport.newBuilder().setPartitions(refs).setLoad(step))));
    }

    /** Idle partitions beside busy ones are normal, so only the heaviest one shows a wrong unit. */
    private void warnIfClamped(String resource, double heaviest) {
        boolean isTooHeavy = heaviest > LoadSteps.MOST;
        boolean isTooLight = heaviest > 0 && heaviest < LoadSteps.LEAST;
        if ((isTooHeavy && tooHeavy.add(resource)) || (isTooLight && tooLight.add(resource))) {
            LOG.warn(
                    "The highest load that this broker reports for {} is {}, which is clamped to {}, so balancing cannot tell such"
                            + " partitions apart. Pass Ownership.reportLoad a ratio to a normal partition, not a raw rate.",
                    resource,
                    text(heaviest),
                    text(LoadSteps.nearest(heaviest)));
        }
    }

    private static String text(double hundredths) {
        // A huge report overflows to infinity.
        return BigDecimal.valueOf(Math.min(hundredths, Long.MAX_VALUE) / LoadSteps.NORMAL)
                .round(new MathContext(3))
                .stripTrailingZeros()
                .toPlainString();
    }

    public boolean isDue(long nowNs) {
        return nowNs >= nextNs;
    }
}
