package io.muster.node.status;

import io.muster.rpc.v1.Timeline;
import io.muster.rpc.v1.TimelineSample;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The newest hour of samples, for the console's charts. Samples of the same interval merge to their worst values. Thread-safe. */
public final class TimelineBuffer {
    public static final long INTERVAL_MS = 10_000;

    private static final long RETENTION_MS = 3_600_000;

    private final NavigableMap<Long, TimelineSample> samples = new TreeMap<>();

    /** Also drops the samples outside the hour before {@code nowMs}, such as those of a clock that was ahead. */
    public synchronized void add(TimelineSample sample, long nowMs) {
        long timeMs = Math.round((double) sample.getTimeMs() / INTERVAL_MS) * INTERVAL_MS;
        samples.merge(timeMs, sample.toBuilder().setTimeMs(timeMs).build(), TimelineBuffer::worst);
        samples.headMap(nowMs - RETENTION_MS, true).clear();
        samples.tailMap(nowMs + INTERVAL_MS, false).clear();
    }

    public synchronized Timeline read() {
        return Timeline.newBuilder().addAllSamples(samples.values()).build();
    }

    private static TimelineSample worst(TimelineSample first, TimelineSample second) {
        TimelineSample.Builder merged = first.toBuilder();
        second.getAllFields().forEach((field, value) -> {
            if (((Number) value).doubleValue() >= ((Number) first.getField(field)).doubleValue()) {
                merged.setField(field, value);
            }
        });
        if (first.hasBrokersUp() && second.hasBrokersUp()) { // only the controller subtracts silent brokers
            merged.setBrokersUp(Math.min(first.getBrokersUp(), second.getBrokersUp()));
        }
        return merged.build();
    }
}
