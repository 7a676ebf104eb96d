package io.muster.controller.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.muster.controller.decide.UncleanElections;
import io.muster.controller.duties.HandOverEnd;
import io.muster.controller.runtime.ControllerEvents;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.error.ErrorCode;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.CauseKind;
import io.muster.logging.FlightRecording;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * The controller's meters, all with the prefix {@code muster_}. Make it before the {@link ControllerRuntime}, which it hears as
 * its {@link ControllerEvents}; then {@link #watch} that. Thread-safe.
 */
public final class ControllerMetrics implements ControllerEvents {
    private static final Duration[] BUCKETS = {
        Duration.ofNanos(100_000),
        Duration.ofNanos(500_000),
        Duration.ofMillis(1),
        Duration.ofMillis(5),
        Duration.ofMillis(10),
        Duration.ofMillis(50),
        Duration.ofMillis(100),
        Duration.ofMillis(500),
        Duration.ofSeconds(1),
        Duration.ofSeconds(5)
    };

    private static final CauseKind[] FAILURES = {
        CauseKind.SESSION_TIMEOUT, CauseKind.PROOF_OF_DEATH, CauseKind.GRAY_FAILURE
    };

    private final MeterRegistry registry;
    private final Timer wait;
    private final Timer commit;
    private final Timer failover;
    private final Counter batches;
    private final Counter speculationsEnded;
    private final Counter uncleanElections;
    private final Map<HandOverEnd, Timer> handOvers = new EnumMap<>(HandOverEnd.class);
    private final ConcurrentHashMap<String, Timer> processing = new ConcurrentHashMap<>();

    public ControllerMetrics(MeterRegistry registry) {
        this.registry = registry;
        this.wait = timer("muster.event.queue.wait", "Time a command waits before it is decided");
        this.commit = timer("muster.commit", "Time from appending an entry to the log until it is applied");
        this.failover = timer(
                "muster.failover",
                "Time from the first sign of a broker's death (or its session closing) until the reassignment of its "
                        + "partitions is committed");
        for (HandOverEnd end : HandOverEnd.values()) {
            handOvers.put(
                    end,
                    Timer.builder("muster.handover")
                            .description(
                                    "Time from revoking a partition until its owner released it (released), its lease expired (lease_over), or"
                                            + " it was lost (lost); alert on lease_over: an application is not releasing its partitions")
                            .tag("outcome", lower(end))
                            .serviceLevelObjectives(BUCKETS)
                            .register(registry));
        }
        this.batches = Counter.builder("muster.batches")
                .description("Batches decided by this controller and applied")
                .register(registry);
        this.speculationsEnded = Counter.builder("muster.speculations.ended")
                .description("Appends with an unknown outcome that paused decisions until the log confirmed it")
                .register(registry);
        this.uncleanElections = Counter.builder("muster.unclean.elections")
                .description(
                        "Partitions that continued from a copy which may lack acknowledged writes; alert on it. From format level 7")
                .register(registry);
        for (CauseKind failure : FAILURES) {
            fencings(failure); // shown as 0 from the start: a counter that appears at 1 rises for nobody
        }
    }

    private Timer timer(String name, String description) {
        return Timer.builder(name)
                .description(description)
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
    }

    /** Adds the meters that are read from the controller. Call once. */
    public void watch(ControllerRuntime controller) {
        gauge("muster.controller.active", "1 while this node is the controller", controller, u -> u.isActive() ? 1 : 0);
        gauge(
                "muster.controller.epoch",
                "Epoch in which this node is the controller; 0 when it is not",
                controller,
                u -> {
                    return (double) u.epoch();
                });
        gauge("muster.event.queue.size", "Commands queued for a decision", controller, u -> {
            return u.queueSize();
        });
        gauge("muster.metadata.offset", "Next offset of this node's committed image", controller, u -> {
            return (double) u.image().nextOffset();
        });
        gauge(
                "muster.fencing.held",
                "1 during a fencing hold: too many brokers failed at once, so new copies wait until the others are stable",
                controller,
                u -> u.liveness().failures().hold().isActive() ? 1 : 0);
        gauge(
                "muster.fencing.held.brokers",
                "Brokers that look dead and are not fenced yet during a fencing hold",
                controller,
                u -> u.liveness().failures().hold().failing().size());
        gauge(
                "muster.brokers.unreachable",
                "Brokers with a session that the controller cannot reach at their advertised address; alert on it: "
                        + "detecting their death takes the full session timeout",
                controller,
                u -> u.liveness().unreachableAddresses());
        gauge(
                "muster.commit.wait.seconds",
                "How long the oldest uncommitted log entry has waited; 0 except on the controller",
                controller,
                u -> u.commitWaitNs(System.nanoTime()) / 1e9);
        gauge(
                "muster.lease.links.broken",
                "Pairs of a running broker and a running voter that its lease requests do not reach; 0 except on the controller",
                controller,
                u -> u.liveness().brokenLinks(System.nanoTime()).size());
        gauge(
                "muster.lease.reports.missing",
                "Running voters whose lease reports do not reach the controller; 0 except on the controller",
                controller,
                u -> u.runningVotersWithoutReport(System.nanoTime()).size());
        counter(
                "muster.heartbeats",
                "Heartbeats received",
                controller,
                u -> u.liveness().heartbeats());
        counter(
                "muster.lease.renewals",
                "Lease requests that this voter granted; below format level 6, only the controller grants them",
                controller,
                u -> u.liveness().leaseRenewals());
        counter(
                "muster.barriers",
                "Barriers appended to the log",
                controller,
                u -> u.liveness().barriers());
        for (BrokerState state :
                new BrokerState[] {BrokerState.FENCED, BrokerState.UNFENCED, BrokerState.STOPPING, BrokerState.FENCING
                }) {
            Gauge.builder(
                            "muster.brokers",
                            controller,
                            u -> u.image()
                                    .brokerStream()
                                    .filter(broker -> broker.state() == state)
                                    .count())
                    .tag("state", lower(state))
                    .description("Registered brokers by state")
                    .register(registry);
        }
        partitions(controller, "all", i -> i.partitionCount());
        partitions(controller, "leaderless", i -> i.sets().leaderlessCount() - i.pausedLeaderlessCount());
        partitions(controller, "paused", MetadataImage::pausedLeaderlessCount);
        partitions(controller, "unsettled", i -> i.sets().unsettledCount());
        partitions(controller, "not_preferred", i -> i.sets().notPreferredCount());
        partitions(controller, "not_ready", i -> i.sets().notReadyCount());
        ScrapedCounts observed = new ScrapedCounts(controller, registry.config().clock());
        partitions(controller, "unserved", i -> observed.of(i).getUnserved());
        partitions(controller, "unknown", i -> observed.of(i).getUnknown());
        partitions(controller, "failing", i -> observed.of(i).getFailing());
        partitions(controller, "stuck", i -> observed.of(i).getStuck());
        partitions(controller, "under_replicated", i -> observed.of(i).getUnderReplicated());
        partitions(controller, "below_min_ready", i -> i.sets().belowMinReadyCount());
        partitions(controller, "parked", i -> i.parkedCount());
        partitions(controller, "suspected", i -> i.suspectCount());
        counter(
                "muster.unserved.partition.seconds",
                "Time that partitions were unserved, summed over partitions; sum it over all voters",
                controller,
                u -> u.unservedTime().partitionSeconds());
        gauge(
                "muster.brokers.up",
                "Unfenced brokers that have sent this controller a heartbeat within the lease duration",
                controller,
                u -> u.observe(u.image()).brokersUp());
        gauge(
                "muster.brokers.departed",
                "Fenced brokers that have stopped gracefully and will be forgotten; no partition waits for their data",
                controller,
                u -> u.observe(u.image()).brokersDeparted());
        gauge(
                "muster.brokers.refused",
                "Brokers whose registration this controller has rejected within the last minute",
                controller,
                u -> u.observed().refusedBrokers(System.nanoTime()).size());
        gauge(
                "muster.metadata.size.bytes",
                "Estimated heap that resources and brokers take on each voter",
                controller,
                u -> (double) u.image().sizeBytes());
        gauge(
                "muster.metadata.quota.bytes",
                "Size beyond which metadata growth is rejected; it follows from the smallest voter's heap",
                controller,
                u -> (double) u.quota().bytes());
        gauge("muster.resources", "Resources", controller, u -> u.image().resourceCount());
    }

    private void partitions(ControllerRuntime controller, String state, ToDoubleFunction<MetadataImage> count) {
        Gauge.builder("muster.partitions", controller, u -> count.applyAsDouble(u.image()))
                .tag("state", state)
                .description(
                        "Partitions: all; leaderless; leaderless because their resource is paused; in a hand-over or move; not on "
                                + "the preferred leader; with an unready replica; under-replicated; with too few ready replicas for a write;"
                                + " parked, because successive owners failed or died leading them (alert on it: they are unserved until "
                                + "'muster partitions release'); suspected of causing such failures, including parked ones;"
                                + " unserved; not known to be served; with a failing replica; with a stuck replica. Only the controller has the brokers' reports")
                .register(registry);
    }

    private void gauge(
            String name, String description, ControllerRuntime controller, ToDoubleFunction<ControllerRuntime> value) {
        Gauge.builder(name, controller, value).description(description).register(registry);
    }

    private void counter(
            String name, String description, ControllerRuntime controller, ToDoubleFunction<ControllerRuntime> value) {
        FunctionCounter.builder(name, controller, value)
                .description(description)
                .register(registry);
    }

    @Override
    public void onDecided(String command, long waitNs, long processingNs) {
        wait.record(waitNs, TimeUnit.NANOSECONDS);
        if (FlightRecording.isUsed()) {
            FlightEvents.DecisionEvent.record(command, waitNs, processingNs);
        }
        processing
                .computeIfAbsent(
                        command,
                        c -> Timer.builder("muster.event.queue.processing")
                                .description("Time to decide a command and build its batch")
                                .tag("command", c)
                                .register(registry))
                .record(processingNs, TimeUnit.NANOSECONDS);
    }

    @Override
    public void onFailed(String command, ErrorCode code) {
        Counter.builder("muster.commands.failed")
                .description("Commands that were rejected or failed")
                .tag("command", command)
                .tag("code", lower(code))
                .register(registry)
                .increment();
    }

    @Override
    public void onCommitted(int count, long tookNs) {
        batches.increment(count);
        if (FlightRecording.isUsed()) {
            FlightEvents.CommitEvent.record(count, tookNs);
        }
        commit.record(tookNs, TimeUnit.NANOSECONDS);
    }

    @Override
    public void onApplied(Applied applied) {
        uncleanElections.increment(UncleanElections.ofWritten(applied).size());
    }

    @Override
    public void onSpeculationEnded() {
        speculationsEnded.increment();
    }

    @Override
    public void onFenced(CauseKind kind, long sinceNs) {
        fencings(kind).increment();
        long tookNs = registry.config().clock().monotonicTime() - sinceNs;
        failover.record(Math.max(0, tookNs), TimeUnit.NANOSECONDS);
        if (FlightRecording.isUsed()) {
            FlightEvents.FencingEvent.record(lower(kind), tookNs);
        }
    }

    private Counter fencings(CauseKind kind) {
        return Counter.builder("muster.fencings")
                .description(
                        "Brokers that the controller fenced because they had failed: session_timeout, proof_of_death, or"
                                + " gray_failure (unhealthy, behind with the log, or not finishing hand-overs)")
                .tag("reason", lower(kind))
                .register(registry);
    }

    @Override
    public void onHandOver(HandOverEnd end, long tookNs) {
        Objects.requireNonNull(handOvers.get(end)).record(tookNs, TimeUnit.NANOSECONDS);
        if (FlightRecording.isUsed()) {
            FlightEvents.HandOverEvent.record(lower(end), tookNs);
        }
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
