package io.muster.controller.observed;

import io.muster.controller.liveness.BrokerLiveness;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.RefusedBroker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reports that brokers have sent in one term of this controller. A new term starts empty, and each session fills it again. RPC threads
 * publish immutable reports, so a heartbeat never waits for a reader. Thread-safe.
 */
public final class ObservedStatus {
    private static final long SAMPLE_INTERVAL_NS = 1_000_000_000L;
    private static final long SAMPLE_INTERVAL_NS_MAX = 10_000_000_000L;

    /** By broker id and time. */
    private final BiFunction<Integer, Long, BrokerLiveness> liveness;

    private final LongSupplier leaseNs;
    private final Runnable wakeLoop;
    private final DepartedBrokers departed;
    private final long startNs;
    /** Null while this voter is a follower. */
    private final @Nullable RecentGrants grants;

    private final Map<Integer, BrokerReport> reports = new ConcurrentHashMap<>();
    /** By broker: how long it had been without a lease when this term began; 0 once that is counted. */
    private final Map<Integer, Long> outagesNs = new ConcurrentHashMap<>();

    private final RefusedBrokers refused = new RefusedBrokers();
    private final OptionalHandOvers optionalHandOvers = new OptionalHandOvers();
    private final OwnerRequests ownerRequests = new OwnerRequests(optionalHandOvers::isOrdered);
    private final FailureTracker recentFailures = new FailureTracker(ownerRequests.waiting());
    private final ServiceHistory history = new ServiceHistory();
    private final ReportedJobs jobs;
    private final JobOrders jobOrders = new JobOrders();
    private final RolloutJudge rollouts;
    private volatile long sampledNs;
    private volatile long intervalNs = SAMPLE_INTERVAL_NS;

    private ObservedStatus(
            BiFunction<Integer, Long, BrokerLiveness> liveness,
            LongSupplier leaseNs,
            Runnable wakeLoop,
            DepartedBrokers departed,
            @Nullable RecentGrants grants,
            long termOffset,
            long nowNs) {
        this.rollouts = new RolloutJudge(termOffset, reports);
        this.jobs = new ReportedJobs(termOffset);
        this.departed = departed;
        this.liveness = liveness;
        this.leaseNs = leaseNs;
        this.wakeLoop = wakeLoop;
        this.grants = grants;
        this.startNs = nowNs;
        this.sampledNs = nowNs;
    }

    /** For a follower, which hears no broker and finds none silent. */
    public static ObservedStatus none(BiFunction<Integer, Long, BrokerLiveness> liveness, DepartedBrokers departed) {
        return new ObservedStatus(liveness, () -> 0, () -> {}, departed, null, 0, 0);
    }

    /** For a term that begins with {@code image}. */
    public static ObservedStatus begin(
            BiFunction<Integer, Long, BrokerLiveness> liveness,
            LongSupplier leaseNs,
            Runnable wakeLoop,
            DepartedBrokers departed,
            MetadataImage image,
            long nowNs) {
        return new ObservedStatus(
                liveness, leaseNs, wakeLoop, departed, new RecentGrants(image.nextOffset()), image.nextOffset(), nowNs);
    }

    /** A heartbeat of the broker's current session has arrived. */
    public void publish(int broker, BrokerReport report) {
        BrokerReport before = reports.put(broker, report);
        if (before == null || !before.pace().equals(report.pace())) {
            ownerRequests.roomChanged();
            wakeLoop.run();
        }
        if (before != null && before.brokerEpoch() != report.brokerEpoch()) {
            rollouts.replaced(broker, before);
        }
        recentFailures.reportNeverServed(broker, report.retries());
        report.leaseLostNs().ifPresent(lostNs -> outagesNs.putIfAbsent(broker, Math.max(0, startNs - lostNs)));
    }

    /** The broker's leaderships that are no longer starting, as it has last reported them; 0 while any of its replicas fails. */
    public int settledLeaders(int broker) {
        BrokerReport report = reports.get(broker);
        return report == null || report.conditions().hasFailing()
                ? 0
                : report.pace().getSettledLeaders();
    }

    public FailureTracker recentFailures() {
        return recentFailures;
    }

    public long termAgeNs(long nowNs) {
        return nowNs - startNs;
    }

    public OptionalHandOvers optionalHandOvers() {
        return optionalHandOvers;
    }

    public OwnerRequests ownerRequests() {
        return ownerRequests;
    }

    public ReportedJobs jobs() {
        return jobs;
    }

    public JobOrders jobOrders() {
        return jobOrders;
    }

    public RefusedBrokers refusals() {
        return refused;
    }

    public List<RefusedBroker> refusedBrokers(long nowNs) {
        return refused.current(nowNs);
    }

    public RolloutJudge rollouts() {
        return rollouts;
    }

    DepartedBrokers departed() {
        return departed;
    }

    public void onApplied(Applied applied) {
        if (grants != null) {
            grants.add(applied);
        }
        applied.delta().removed().forEach(jobs::forget);
        for (ImageDelta.BrokerChange change : applied.delta().brokers()) {
            Broker before = change.before();
            if (before != null && change.after() == null) {
                reports.remove(before.id());
                outagesNs.remove(before.id());
                ownerRequests.forget(before.id());
                rollouts.forget(before.id());
            }
        }
    }

    public Observation observe(MetadataImage image, long nowNs, long nowMs) {
        return new Observation(image, this, nowNs, nowMs);
    }

    public List<ServiceHistory.Trouble> troubles(Observation observation) {
        return history.troubles(observation.sets(), observation.nowMs());
    }

    /** Takes a sample if one is due. For the decision loop's thread, so slow samples are spaced to take a tenth of its time. */
    public void sample(Supplier<MetadataImage> image, UnservedTime unserved, LongSupplier nanoClock, long nowMs) {
        long nowNs = nanoClock.getAsLong();
        if (grants == null || nowNs - nextSampleNs() < 0) {
            return;
        }
        long elapsedNs = nowNs - sampledNs;
        sampledNs = nowNs;
        grants.prune(() -> observe(image.get(), nowNs, nowMs));
        Observation observation = observe(image.get(), nowNs, nowMs);
        history.add(observation.sets(), nowMs);
        // After a pause this voter may be deposed without knowing it, and the state during the pause is unknown.
        unserved.add(observation.sets().unserved.getCardinality(), Math.min(elapsedNs, 2 * intervalNs));
        outagesNs.forEach((broker, outageNs) -> {
            if (outageNs > 0) {
                unserved.add(leasedPartitions(observation.image(), broker), outageNs);
                outagesNs.put(broker, 0L);
            }
        });
        intervalNs = Math.clamp(10 * (nanoClock.getAsLong() - nowNs), SAMPLE_INTERVAL_NS, SAMPLE_INTERVAL_NS_MAX);
    }

    /** The partitions that the broker has led since before this term, and that need a lease. */
    private int leasedPartitions(MetadataImage image, int broker) {
        return (int) image.work(broker)
                .replicaSlots()
                .mapToObj(image::partitionAt)
                .filter(partition ->
                        partition.leader() == broker && !partition.resource().servesWithoutQuorum())
                .filter(partition -> grants != null && grants.isOfEarlierTerm(partition))
                .count();
    }

    /** {@link Long#MAX_VALUE} on a follower. */
    public long nextSampleNs() {
        return grants == null ? Long.MAX_VALUE : sampledNs + intervalNs;
    }

    @Nullable
    RecentGrants grants() {
        return grants;
    }

    /** The report of the broker's registered process. */
    Optional<BrokerReport> report(MetadataImage image, int id) {
        return report(image.broker(id).orElse(null));
    }

    private Optional<BrokerReport> report(@Nullable Broker registered) {
        return grants == null || registered == null
                ? Optional.empty()
                : Optional.ofNullable(reports.get(registered.id()))
                        .filter(report -> report.brokerEpoch() == registered.epoch());
    }

    ObservedBroker broker(MetadataImage image, int id, long nowNs) {
        Broker registered = image.broker(id).orElse(null);
        Optional<BrokerReport> reported = report(registered);
        boolean hasReported = reported.isPresent();
        BrokerReport report = reported.orElseGet(() -> BrokerReport.empty(-1, startNs));
        BrokerLiveness life = liveness.apply(id, nowNs);
        long silenceNs =
                Math.min(nowNs - report.heardNs(), nowNs - life.skippedNs().orElse(report.heardNs()));
        boolean isSilent = grants != null && silenceNs > leaseNs.getAsLong();
        boolean isFenced = registered == null || !registered.isLive();
        return new ObservedBroker(
                id,
                report,
                isFenced,
                hasReported && !isSilent && (!isFenced || life.hasSession()),
                isSilent,
                life.hasSession(),
                grants == null || (life.leaseLeftMs() > 0 && (!isSilent || life.isLeaseConfirmed())),
                new ConditionsCursor());
    }
}
