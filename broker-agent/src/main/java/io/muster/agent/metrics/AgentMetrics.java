package io.muster.agent.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.muster.agent.Ownership;
import io.muster.agent.core.port.AgentListener;
import io.muster.agent.core.port.AgentState;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.JobFigures;
import io.muster.agent.core.port.ReleaseOutcome;
import io.muster.agent.shell.AgentStatus;
import io.muster.agent.work.CallbackListener;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Meters of one agent: give it to the agent as both of its listeners, then {@link #bind} the agent's status. Thread-safe. */
public final class AgentMetrics implements AgentListener, CallbackListener {
    private static final Duration[] BUCKETS = {
        Duration.ofMillis(1),
        Duration.ofMillis(5),
        Duration.ofMillis(25),
        Duration.ofMillis(100),
        Duration.ofMillis(500),
        Duration.ofSeconds(2),
        Duration.ofSeconds(10)
    };

    private final MeterRegistry registry;
    private final JobMeters jobs;
    private final Timer confirmations;
    private final Counter renewals;
    private final Counter refusals;
    private final Counter suspensions;
    private final Counter lapses;
    private final Counter lapsedPartitions;
    private final Counter grants;
    private final Counter overlaps;
    private final Map<ReleaseOutcome, Timer> releases = new EnumMap<>(ReleaseOutcome.class);
    private final Map<CallbackKind, Timer> calls = new EnumMap<>(CallbackKind.class);
    private final Map<CallbackKind, Timer> failedCalls = new EnumMap<>(CallbackKind.class);
    private final Map<CallbackKind, Timer> waits = new EnumMap<>(CallbackKind.class);

    public AgentMetrics(MeterRegistry registry) {
        this.registry = registry;
        jobs = new JobMeters(registry);
        confirmations = timer(
                        "muster.agent.heartbeat.confirmation",
                        "Time from sending a lease request to its confirmation by a majority of the voters. Near the lease duration minus the heartbeat interval, "
                                + "this broker is about to lose its partitions.")
                .register(registry);
        renewals = Counter.builder("muster.agent.lease.renewals")
                .description("Renewals of the lease. A broker without renewals loses its partitions.")
                .register(registry);
        refusals = Counter.builder("muster.agent.lease.refusals")
                .description(
                        "Answers that left this broker without a lease: it is fenced, has not applied a revocation in time,"
                                + " or does not reach a majority of the voters in time.")
                .register(registry);
        suspensions = Counter.builder("muster.agent.lease.suspensions")
                .description(
                        "Times the lease expired and the grace period started. Partitions are not served during the grace period.")
                .register(registry);
        lapses = Counter.builder("muster.agent.lease.lapses")
                .description(
                        "Times the lease and the grace period expired while this broker owned partitions. Each is an outage of those"
                                + " partitions.")
                .register(registry);
        lapsedPartitions = Counter.builder("muster.agent.lease.lapsed.partitions")
                .description("Partitions that were released because the lease expired.")
                .register(registry);
        grants = Counter.builder("muster.agent.ownerships.granted")
                .description("Ownerships acquired by this broker.")
                .register(registry);
        overlaps = Counter.builder("muster.ownership.overlap")
                .description(
                        "Times a leased partition was granted to another broker while this one still owned it under a valid lease."
                                + " Must be 0: any other value is a bug in Muster.")
                .register(registry);
        for (ReleaseOutcome outcome : ReleaseOutcome.values()) {
            releases.put(
                    outcome,
                    timer(
                                    "muster.agent.handover",
                                    "Time from closing an ownership's guard to its release, during which the partition is unserved. "
                                            + "handed_over: while the lease was valid; lapsed: after it expired; left: this node stopped without a "
                                            + "revocation.")
                            .tag("outcome", outcome.name().toLowerCase(Locale.ROOT))
                            .register(registry));
        }
        for (CallbackKind kind : CallbackKind.values()) {
            String name = kind.name().toLowerCase(Locale.ROOT);
            calls.put(kind, callback(registry, name, "returned"));
            failedCalls.put(kind, callback(registry, name, "threw"));
            waits.put(
                    kind,
                    timer("muster.agent.callback.wait", "Time that application callbacks waited for a thread.")
                            .tag("callback", name)
                            .register(registry));
        }
    }

    private static Timer callback(MeterRegistry registry, String kind, String outcome) {
        return timer("muster.agent.callback", "Duration of application callbacks, by outcome.")
                .tag("callback", kind)
                .tag("outcome", outcome)
                .register(registry);
    }

    private static Timer.Builder timer(String name, String description) {
        return Timer.builder(name).description(description).serviceLevelObjectives(BUCKETS);
    }

    /** Registers the gauges. */
    public void bind(Supplier<AgentStatus> status, Supplier<Number> failingJobs, Supplier<Number> oldestActionSeconds) {
        Gauge.builder("muster.agent.oldest.action", oldestActionSeconds)
                .description("Age of the oldest running guarded action; 0 if there is none.")
                .baseUnit("seconds")
                .register(registry);
        Gauge.builder("muster.agent.jobs.failing", failingJobs)
                .description(
                        "Led partitions whose periodic job is failing: after one failed run, or three if it is due again within a minute.")
                .register(registry);
        Gauge.builder("muster.agent.oldest.pending.save", () -> status.get().oldestPendingSaveNs() / 1e9)
                .description("Age of the oldest save of a checkpoint that has no result yet; 0 if there is none.")
                .baseUnit("seconds")
                .register(registry);
        // This counter refers to the supplier weakly; the gauges keep it alive.
        FunctionCounter.builder("muster.agent.saves.rejected", status, s ->
                        (double) s.get().rejectedSaves())
                .description("Saves of checkpoints that were rejected because of a full quota.")
                .register(registry);
        for (AgentState state : AgentState.values()) {
            Gauge.builder("muster.agent.state", () -> status.get().state() == state ? 1 : 0)
                    .description("1 for the agent's current state, 0 for the others.")
                    .tag("state", state.name().toLowerCase(Locale.ROOT))
                    .register(registry);
        }
        Gauge.builder("muster.agent.lease.left", () -> status.get().leaseLeftMs(System.nanoTime()) / 1000.0)
                .description("Time until the lease expires.")
                .baseUnit("seconds")
                .register(registry);
        gauge(
                status,
                "broker.epoch",
                "Epoch of the latest registration; -1 before the first.",
                AgentStatus::brokerEpoch);
        gauge(status, "partitions.owned", "Partitions led under an open ownership.", AgentStatus::owned);
        gauge(status, "partitions.replicas", "Partitions with a replica on this broker.", AgentStatus::replicas);
        gauge(
                status,
                "partitions.failing",
                "Partitions waiting for a retry after a failed callback.",
                AgentStatus::partitionsFailing);
        gauge(
                status,
                "partitions.waiting",
                "Partitions whose callback threw RetryLater. Those that this broker should lead have no leader until a "
                        + "retry succeeds.",
                AgentStatus::partitionsWaiting);
        gauge(
                status,
                "feed.offset",
                "The local image contains every batch below this offset.",
                AgentStatus::appliedOffset);
        gauge(
                status,
                "feed.lag",
                "Committed batches not yet applied to the local image, as of the last heartbeat.",
                s -> Math.max(0, s.committedOffset() - s.appliedOffset()));
        gauge(
                status,
                "address.unreachable",
                "1 while the controller cannot reach this broker at its advertised address. If the broker dies, failover "
                        + "waits for the session timeout.",
                s -> s.addressProblem().isEmpty() ? 0 : 1);
        gauge(
                status,
                "rollout.gate.failed",
                "1 while a failure keeps this broker's rollout gate closed; 0 while the gate is open or only waits.",
                s -> s.hasRolloutFailed() ? 1 : 0);
        gauge(status, "callbacks.running", "Application callbacks in progress.", AgentStatus::callbacksRunning);
        gauge(
                status,
                "callbacks.hung",
                "Application callbacks in progress for more than ten seconds.",
                AgentStatus::callbacksHung);
        gauge(
                status,
                "callbacks.delayed",
                "Application callbacks queued behind one that has waited more than two seconds for a thread.",
                AgentStatus::callbacksDelayed);
    }

    private void gauge(
            Supplier<AgentStatus> status, String name, String description, ToDoubleFunction<AgentStatus> value) {
        Gauge.builder("muster.agent." + name, () -> value.applyAsDouble(status.get()))
                .description(description)
                .register(registry);
    }

    @Override
    public void stateChanged(AgentState from, AgentState to, String because) {
        Counter.builder("muster.agent.state.changes")
                .description("State changes of the agent, by the state entered.")
                .tag("to", to.name().toLowerCase(Locale.ROOT))
                .register(registry)
                .increment();
    }

    @Override
    public void leaseRenewed(long roundTripNs, long leaseLeftNs) {
        confirmations.record(roundTripNs, TimeUnit.NANOSECONDS);
        (leaseLeftNs > 0 ? renewals : refusals).increment();
    }

    @Override
    public void leaseSuspended() {
        suspensions.increment();
    }

    @Override
    public void leaseLapsed(int owned) {
        lapses.increment();
        lapsedPartitions.increment(owned);
    }

    @Override
    public void granted(Ownership ownership) {
        grants.increment();
    }

    @Override
    public void jobsBegan(String resource, Supplier<JobFigures> figures) {
        jobs.add(resource, figures);
    }

    @Override
    public void jobsEnded(String resource) {
        jobs.remove(resource);
    }

    @Override
    public void overlapped(Ownership ownership, int otherBroker, long otherEpoch) {
        overlaps.increment();
    }

    @Override
    public void released(Ownership ownership, ReleaseOutcome outcome, long sinceClosedNs) {
        timerOf(releases, outcome).record(sinceClosedNs, TimeUnit.NANOSECONDS);
    }

    @Override
    public void returned(CallbackKind kind, long waitedNs, long ranNs, boolean failed) {
        timerOf(waits, kind).record(waitedNs, TimeUnit.NANOSECONDS);
        timerOf(failed ? failedCalls : calls, kind).record(ranNs, TimeUnit.NANOSECONDS);
    }

    private static <K> Timer timerOf(Map<K, Timer> timers, K key) {
        return Objects.requireNonNull(timers.get(key));
    }
}
