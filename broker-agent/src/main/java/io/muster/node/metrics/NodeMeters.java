package io.muster.node.metrics;

import com.sun.management.OperatingSystemMXBean;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.muster.node.http.MetricsPage;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The meter registry of one node, with the JVM and the build in it. Thread-safe. */
public final class NodeMeters implements AutoCloseable {
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";
    private static final String OPEN_METRICS = "application/openmetrics-text; version=1.0.0; charset=utf-8";

    private final PrometheusMeterRegistry scraped = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    /** Null until {@link #showJvm}. */
    private @Nullable JvmGcMetrics garbageCollection;

    private boolean isClosed;
    /** Null if the program that embeds this node has none. */
    private final @Nullable MeterRegistry host;
    /** For the meters of Muster: in {@link #scraped}, and in {@link #host} if there is one. */
    private final MeterRegistry registry;

    /**
     * @param version of the software
     * @param nodeId of this node
     * @param roles as in the config file
     * @param host gets the meters of Muster too, and not those of the JVM, which it has itself; null for none
     */
    public NodeMeters(String version, int nodeId, String roles, @Nullable MeterRegistry host) {
        this.host = host;
        this.registry = host == null ? scraped : new CompositeMeterRegistry(Clock.SYSTEM, List.of(scraped, host));
        scraped.config()
                .meterFilter(MeterFilter.denyNameStartsWith("process.cpu.time"))
                .meterFilter(promtoolNames());
        Gauge.builder("muster.info", () -> 1)
                .description("Version, node id and roles of this node, as labels; the value is always 1")
                .tags("version", version, "node_id", Integer.toString(nodeId), "roles", roles)
                .register(registry);
    }

    /** Adds the meters of the JVM, which load some hundred classes. The first scrape does that at the latest. */
    public synchronized void showJvm() {
        if (garbageCollection != null || isClosed) {
            return;
        }
        new JvmMemoryMetrics().bindTo(scraped);
        new JvmThreadMetrics().bindTo(scraped);
        new ClassLoaderMetrics().bindTo(scraped);
        new ProcessorMetrics().bindTo(scraped);
        new FileDescriptorMetrics().bindTo(scraped);
        new UptimeMetrics().bindTo(scraped);
        garbageCollection = new JvmGcMetrics();
        garbageCollection.bindTo(scraped);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
            FunctionCounter.builder("process.cpu.seconds", system, s -> s.getProcessCpuTime() / 1e9)
                    .description("Processor time that this process has used")
                    .register(scraped);
        }
    }

    /** Renames meters of libraries that promtool rejects: labels in camelCase, and a gauge that ends in "count". */
    static MeterFilter promtoolNames() {
        return new MeterFilter() {
            @Override
            public Meter.Id map(Meter.Id id) {
                Meter.Id named = id.getName().equals("system.cpu.count") ? id.withName("system.cpus") : id;
                return named.replaceTags(Tags.of(id.getTags().stream()
                        .map(tag -> Tag.of(snakeCase(tag.getKey()), tag.getValue()))
                        .toList()));
            }
        };
    }

    static String snakeCase(String name) {
        return name.replaceAll("([a-z0-9])([A-Z])", "$1_$2").toLowerCase(Locale.ROOT);
    }

    /** The registry for the meters of all parts of this node. */
    public MeterRegistry registry() {
        return registry;
    }

    /** Answers a scrape in the Prometheus text format, or OpenMetrics if the client asks for it. */
    public MetricsPage page() {
        return new MetricsPage() {
            @Override
            public String contentType(String accept) {
                return accept.contains("application/openmetrics-text") ? OPEN_METRICS : PROMETHEUS_TEXT;
            }

            @Override
            public void write(OutputStream out, String contentType) throws IOException {
                showJvm();
                scraped.scrape(out, contentType);
            }
        };
    }

    /** All meters in the Prometheus text format. */
    public String text() {
        showJvm();
        return scraped.scrape();
    }

    /** The longest time that a timer has recorded in the last two minutes; 0 if this node has no such timer. */
    public double recentMaxMs(String name) {
        Timer timer = scraped.find(name).timer();
        return timer == null ? 0 : timer.max(TimeUnit.MILLISECONDS);
    }

    /** Supplies the mean of a timer since the previous call, in milliseconds; empty if it has recorded nothing. Not thread-safe. */
    public Supplier<OptionalDouble> intervalMeanMs(String name) {
        return new Supplier<>() {
            private long count;
            private double totalMs;

            @Override
            public OptionalDouble get() {
                Timer timer = scraped.find(name).timer();
                long added = timer == null ? 0 : timer.count() - count;
                if (timer == null || added == 0) {
                    return OptionalDouble.empty();
                }
                double addedMs = timer.totalTime(TimeUnit.MILLISECONDS) - totalMs;
                count += added;
                totalMs += addedMs;
                return OptionalDouble.of(addedMs / added);
            }
        };
    }

    /** Adds gauges for the file system that holds {@code directory}. */
    public void showDisk(Path directory) {
        Gauge.builder("muster.disk.free.bytes", directory.toFile()::getUsableSpace)
                .description("Free space of the file system with log.dir")
                .register(registry);
        Gauge.builder("muster.disk.size.bytes", directory.toFile()::getTotalSpace)
                .description("Size of the file system with log.dir")
                .register(registry);
    }

    /** Adds a gauge for the offset that this node has applied. */
    public void showOffset(LongSupplier lastApplied) {
        Gauge.builder("muster.metadata.last.applied.offset", lastApplied, LongSupplier::getAsLong)
                .description("Offset of the last batch that this node has applied; -1 before the first")
                .strongReference(true)
                .register(registry);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (garbageCollection != null) {
            garbageCollection.close();
        }
        if (host != null && registry instanceof CompositeMeterRegistry both) {
            both.remove(host); // what is measured from now on is nobody's
            both.getMeters().forEach(meter -> host.removeByPreFilterId(meter.getId()));
        }
        scraped.close();
    }
}
