package io.muster.quorum.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.engine.RatisProcess;
import io.muster.quorum.wire.RatisIds;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/**
 * Hands Ratis's metrics to Micrometer. Ratis has one of these for the whole process, which may host several voters, so each voter says
 * where its own meters go. All other metrics go to the application's provider, if it has one. Thread-safe.
 * Public because a service loader creates it.
 */
public final class MicrometerMetricRegistries extends MetricRegistries {
    private final Map<MetricRegistryInfo, MicrometerMetricRegistry> registries = new ConcurrentHashMap<>();
    private final Deque<Publication> publications = new ArrayDeque<>();
    private final @Nullable MetricRegistries application;

    public MicrometerMetricRegistries() {
        this(ServiceLoader.load(MetricRegistries.class, MetricRegistries.class.getClassLoader()).stream()
                .filter(provider -> provider.type() != MicrometerMetricRegistries.class)
                .findFirst()
                .map(ServiceLoader.Provider::get)
                .orElse(null));
    }

    /** @param application the provider that Ratis would use without Muster */
    MicrometerMetricRegistries(@Nullable MetricRegistries application) {
        this.application = application;
    }

    private Stream<MetricRegistries> application() {
        return Stream.ofNullable(application);
    }

    /** The meters of one voter in a registry. */
    public final class Publication implements AutoCloseable {
        private final MeterOwner voter;
        private final MeterRegistry target;

        private Publication(MeterOwner voter, MeterRegistry target) {
            this.voter = voter;
            this.target = target;
        }

        /** Removes the meters, including those that Ratis leaves behind. */
        @Override
        public void close() {
            synchronized (MicrometerMetricRegistries.this) {
                if (publications.remove(this)) {
                    removeAll(voter);
                }
            }
        }
    }

    /**
     * Sends the meters of a voter to {@code target}. Call it before the voter's log starts.
     *
     * @return publishes nothing if the embedding program has given Ratis another library for its metrics
     */
    public static Publication publish(String raftId, StorageDirectory storage, MeterRegistry target) {
        var all = new AtomicReference<MetricRegistries>();
        RatisProcess.withOwnClassLoader(() -> all.set(MetricRegistries.global()));
        return (all.get() instanceof MicrometerMetricRegistries ours ? ours : new MicrometerMetricRegistries())
                .publish(new MeterOwner(raftId, RatisIds.groupId(storage).toString()), target);
    }

    synchronized Publication publish(MeterOwner voter, MeterRegistry target) {
        removeAll(voter); // what an earlier run made while it closed
        publications.push(new Publication(voter, target));
        return publications.getFirst();
    }

    private void removeAll(MeterOwner voter) {
        Set.copyOf(registries.keySet()).stream()
                .filter(info -> MeterOwner.of(info).isPartOf(voter))
                .forEach(this::remove);
    }

    private Optional<MeterRegistry> targetOf(MeterOwner owner) {
        return publications.stream()
                .filter(publication -> owner.isPartOf(publication.voter))
                .map(publication -> publication.target)
                .findFirst();
    }

    @Override
    public void clear() {
        for (MetricRegistryInfo info : Set.copyOf(registries.keySet())) {
            remove(info);
        }
        application().forEach(MetricRegistries::clear);
    }

    @Override
    public synchronized RatisMetricRegistry create(MetricRegistryInfo info) {
        Optional<MeterRegistry> target = targetOf(MeterOwner.of(info));
        if (target.isEmpty() && application != null) {
            return application.create(info);
        }
        // An empty composite records nothing.
        return registries.computeIfAbsent(
                info, missing -> new MicrometerMetricRegistry(missing, target.orElseGet(CompositeMeterRegistry::new)));
    }

    @Override
    public boolean remove(MetricRegistryInfo info) {
        MicrometerMetricRegistry removed = registries.remove(info);
        if (removed == null) {
            return application != null && application.remove(info);
        }
        removed.close();
        return true;
    }

    @Override
    public Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
        RatisMetricRegistry own = registries.get(info);
        return own == null && application != null ? application.get(info) : Optional.ofNullable(own);
    }

    @Override
    public Set<MetricRegistryInfo> getMetricRegistryInfos() {
        return getMetricRegistries().stream()
                .map(RatisMetricRegistry::getMetricRegistryInfo)
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public Collection<RatisMetricRegistry> getMetricRegistries() {
        return Stream.concat(
                        registries.values().stream(),
                        application().flatMap(provider -> provider.getMetricRegistries().stream()))
                .toList();
    }

    /** Reporters see only the application's metrics; Micrometer reports those of the voters. */
    @Override
    public void addReporterRegistration(
            Consumer<RatisMetricRegistry> registration, Consumer<RatisMetricRegistry> stop) {
        application().forEach(provider -> provider.addReporterRegistration(registration, stop));
    }

    @Override
    public void enableJmxReporter() {
        application().forEach(MetricRegistries::enableJmxReporter);
    }

    @Override
    public void enableConsoleReporter(TimeDuration rate) {
        application().forEach(provider -> provider.enableConsoleReporter(rate));
    }
}
