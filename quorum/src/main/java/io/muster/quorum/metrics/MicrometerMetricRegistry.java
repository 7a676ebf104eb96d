package io.muster.quorum.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;

/**
 * The metrics of one Ratis component as Micrometer meters. Each has the tags {@code voter} and {@code group} (the
 * cluster), if Ratis provides them, and {@code peer} if it concerns another voter. A process may host several voters.
 * Thread-safe.
 */
final class MicrometerMetricRegistry implements RatisMetricRegistry {
    /** Counters for every gRPC method. They are many and of no use to an operator. */
    private static final String DROPPED_COMPONENT = "_message_metrics";

    private final MetricRegistryInfo info;

    private final boolean dropped;
    private final Tags own;
    private final Map<String, Meter> meters = new ConcurrentHashMap<>();
    private final Map<String, LongCounter> counters = new ConcurrentHashMap<>();
    private MeterRegistry target;

    MicrometerMetricRegistry(MetricRegistryInfo info, MeterRegistry target) {
        this.info = info;
        this.target = target;
        this.dropped = info.getMetricsComponentName().endsWith(DROPPED_COMPONENT);
        this.own = MeterOwner.of(info).tags();
    }

    @Override
    public synchronized Timekeeper timer(String name) {
        Timer timer = (Timer) meters.computeIfAbsent(name, key -> {
            MeterName meter = name(key);
            return Timer.builder(meter.name())
                    .description(describe(key))
                    .tags(tags(meter))
                    .register(target);
        });
        return () -> {
            long start = System.nanoTime();
            return () -> {
                long took = System.nanoTime() - start;
                timer.record(took, TimeUnit.NANOSECONDS);
                return took;
            };
        };
    }

    @Override
    public synchronized LongCounter counter(String name) {
        return counters.computeIfAbsent(name, key -> {
            var counter = new Count();
            if (!dropped) {
                MeterName meter = name(key);
                meters.put(
                        key,
                        FunctionCounter.builder(meter.name(), counter.added, AtomicLong::doubleValue)
                                .description(describe(key))
                                .tags(tags(meter))
                                .register(target));
            }
            return counter;
        });
    }

    @Override
    public synchronized <T> void gauge(String name, Supplier<Supplier<T>> gauge) {
        Supplier<T> value = gauge.get();
        MeterName meter = name(name).asGauge();
        remove(name);
        meters.put(
                name,
                Gauge.builder(meter.name(), () -> number(value.get(), meter.factor()))
                        .description(describe(name))
                        .tags(tags(meter))
                        .register(target));
    }

    @Override
    public synchronized boolean remove(String name) {
        counters.remove(name);
        Meter meter = meters.remove(name);
        if (meter == null) {
            return false;
        }
        target.remove(meter);
        meter.close();
        return true;
    }

    @Override
    public MetricRegistryInfo getMetricRegistryInfo() {
        return info;
    }

    /** Ratis may still count afterwards, such as the timeout of a request that was on its way. That is not published. */
    synchronized void close() {
        for (String name : meters.keySet()) {
            remove(name);
        }
        counters.clear();
        target = new CompositeMeterRegistry();
    }

    private MeterName name(String ratisName) {
        return MeterName.of(info.getApplicationName(), info.getMetricsComponentName(), ratisName);
    }

    private Tags tags(MeterName meter) {
        return meter.peer().isEmpty() ? own : own.and("peer", meter.peer());
    }

    private String describe(String ratisName) {
        String component = info.getMetricsDescription();
        return (component.endsWith(".") ? component.substring(0, component.length() - 1) : component) + ": "
                + MeterName.of("", "", ratisName).name().replace('_', ' ') + ".";
    }

    private static double number(Object value, double factor) {
        return value instanceof Number number ? number.doubleValue() * factor : Double.NaN;
    }

    /**
     * A counter that Ratis may also decrease. Only the increases are published, because a Prometheus counter never
     * falls.
     */
    private static final class Count implements LongCounter {
        private final AtomicLong added = new AtomicLong();
        private final AtomicLong taken = new AtomicLong();

        @Override
        public void inc(long n) {
            added.addAndGet(n);
        }

        @Override
        public void dec(long n) {
            taken.addAndGet(n);
        }

        @Override
        public long getCount() {
            return added.get() - taken.get();
        }
    }
}
