package io.muster.agent.core;

import io.muster.agent.Partition;
import io.muster.metadata.image.resource.LoadSteps;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LoadReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Averages what the application says of the load of its partitions, and tells the controller when one has clearly changed. A report is
 * repeated in the next session, because the controller that received it may not have written it to the log. Partitions of which it says
 * nothing cost nothing. Not thread-safe, but for {@link #add}.
 */
final class LoadMeter {
    /** Samples in one interval. */
    private static final int SAMPLES = 8;
    /** The weight of the newest sample. */
    private static final double NEWEST = 0.25;

    private final long intervalNs;
    /** Ownerships with a load that are not in {@link #averages} yet. */
    private final Queue<OwnershipHandle> added = new ConcurrentLinkedQueue<>();

    private final Map<OwnershipHandle, Average> averages = new LinkedHashMap<>();
    private long nextNs;

    /** Of one ownership. */
    private static final class Average {
        private double load;
        /** When the controller may be told next. */
        private long tellNs;
        /** What the controller was told in this session; 0 if nothing. */
        private int told;

        /** An owner that has just begun is not yet as busy as it will be, so the controller is told later. */
        Average(double load, long tellNs) {
            this.load = load;
            this.tellNs = tellNs;
        }
    }

    /** @param intervalMs how long loads are averaged, milliseconds */
    LoadMeter(long intervalMs) {
        this.intervalNs = Nanos.ofMillis(intervalMs);
    }

    /** The application has said something of this one, for the first time. Any thread may call this. */
    void add(OwnershipHandle ownership) {
        added.add(ownership);
    }

    /** A new session has begun. */
    void repeatAll() {
        averages.values().forEach(average -> average.told = 0);
    }

    /** Takes a sample, and adds what is to be told. */
    void fill(Heartbeat.Builder heartbeat, long nowNs) {
        for (OwnershipHandle ownership = added.poll(); ownership != null; ownership = added.poll()) {
            averages.putIfAbsent(ownership, new Average(ownership.load(), nowNs + intervalNs));
        }
        Map<Integer, List<Partition>> changed = new TreeMap<>();
        int room = Reports.MAX_PER_HEARTBEAT;
        averages.keySet().removeIf(OwnershipHandle::isClosed);
        for (Map.Entry<OwnershipHandle, Average> entry : averages.entrySet()) {
            OwnershipHandle ownership = entry.getKey();
            Average average = entry.getValue();
            average.load += NEWEST * (ownership.load() - average.load);
            int present = average.told == 0 ? LoadSteps.NORMAL : average.told;
            int step = LoadSteps.next(present, average.load * LoadSteps.NORMAL);
            if (step != average.told && nowNs >= average.tellNs && room > 0) {
                room--;
                average.told = step;
                average.tellNs = nowNs + intervalNs;
                changed.computeIfAbsent(step, each -> new ArrayList<>()).add(ownership.partition());
            }
        }
        nextNs = nowNs + intervalNs / SAMPLES;
        changed.forEach((step, partitions) -> Reports.refs(
                partitions,
                refs -> heartbeat.addLoads(
                        LoadReport.newBuilder().setPartitions(refs).setLoad(step))));
    }

    boolean isDue(long nowNs) {
        return nowNs >= nextNs;
    }
}
