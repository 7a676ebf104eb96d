package io.muster.controller.observed;

import io.muster.client.status.RolloutGates;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.Owners;
import io.muster.controller.placement.election.Dormancy;
import io.muster.controller.placement.rules.Handlers;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.BrokerPace;
import io.muster.rpc.v1.BrokerStatus;
import io.muster.rpc.v1.BrokerVitals;
import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.PartitionStatus;
import io.muster.rpc.v1.PartitionStatus.Service;
import io.muster.rpc.v1.PrepareProgress;
import io.muster.rpc.v1.ReplicaStatus;
import io.muster.rpc.v1.ReplicaStatus.State;
import io.muster.rpc.v1.RolloutStatus;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The committed image together with the brokers' reports. It defines <em>served</em>, <em>under-replicated</em> and <em>up</em> for every
 * reply, metric and check. It is cheap to create, and reads each broker's state once, on first use; only {@link #pace} is read each time. Thread-safe.
 */
public final class Observation implements Evidence {
    private static final long VITALS_EXPIRY_NS = 60_000_000_000L;

    private final MetadataImage image;
    private final ObservedStatus source;
    private final boolean hasIncompleteResources;
    private final RecentFailures recentFailures;
    private final long nowNs;
    private final long nowMs;
    private final Map<Integer, ObservedBroker> brokers = new ConcurrentHashMap<>();
    private @Nullable ServiceSets sets;
    private @Nullable Handlers handlers;
    private @Nullable ObservedJobs jobs;

    Observation(MetadataImage image, ObservedStatus source, long nowNs, long nowMs) {
        this.image = image;
        this.source = source;
        this.recentFailures = source.recentFailures().current();
        this.hasIncompleteResources = image.incompleteResources().iterator().hasNext();
        this.nowNs = nowNs;
        this.nowMs = nowMs;
    }

    public MetadataImage image() {
        return image;
    }

    /** The wall-clock time of the observation. */
    public long nowMs() {
        return nowMs;
    }

    ObservedBroker broker(int id) {
        ObservedBroker known = brokers.get(id);
        return known != null ? known : brokers.computeIfAbsent(id, unused -> source.broker(image, id, nowNs));
    }

    @Override
    public boolean isResponding(int id) {
        return broker(id).isHeard() && broker(id).hasSession();
    }

    @Override
    public boolean confirmsCopy(PartitionState partition, int id) {
        BrokerReport report = broker(id).report();
        return isResponding(id)
                && partition.resource().id() < report.offset()
                && !broker(id).deniesCopy(partition)
                && handlers().handles(image.broker(id).orElseThrow(), partition.resource());
    }

    private synchronized Handlers handlers() {
        if (handlers == null) {
            handlers = new Handlers(image);
        }
        return handlers;
    }

    @Override
    public RecentFailures recentFailures() {
        return recentFailures;
    }

    @Override
    public BrokerPace pace(int id) {
        return source.report(image, id).map(BrokerReport::pace).orElse(BrokerPace.getDefaultInstance());
    }

    @Override
    public int recentReleases(int id, long resourceId) {
        return broker(id).report().releases().recent(resourceId, nowNs);
    }

    @Override
    public long releasingMs(PartitionState partition) {
        ReplicaConditions.Detail detail = broker(partition.owner())
                .conditions()
                .of(partition.resource().id())
                .detail(partition.partition());
        return detail == null ? 0 : (nowNs - detail.sinceNs()) / 1_000_000;
    }

    /** True if the next ownership waits for the callbacks or guarded actions of an owner that is running and has its lease. After a lapse, that is the leader. */
    boolean waitsForOwner(PartitionState partition) {
        if (partition.owner() == PartitionState.NONE) {
            return false;
        }
        ObservedBroker owner = broker(partition.owner());
        return !owner.isFenced() && !owner.lacksLease() && owner.isReleasing(partition);
    }

    /** The partitions that have waited for such an owner for at least {@code ms}. */
    public List<PartitionState> waitingHandOvers(long ms) {
        RoaringBitmap releasing = new RoaringBitmap();
        image.brokers()
                .forEach(owner -> releasing.or(broker(owner.id()).conditions().slots(image, State.RELEASING::equals)));
        return releasing.stream()
                .filter(image::isUsed)
                .mapToObj(image::partitionAt)
                .filter(partition -> releasingMs(partition) >= ms && waitsForOwner(partition))
                .toList();
    }

    @Override
    public boolean hasTurnEnded(PartitionState handedOver) {
        return source.optionalHandOvers().progressOf(handedOver).getEndsTurn();
    }

    @Override
    public long actionLimitMs(PartitionState partition) {
        return Math.max(
                partition.resource().releaseTimeoutMs(0),
                source.optionalHandOvers().shutdownTimeoutMs(partition.leader()));
    }

    /** The age of the oldest guarded action on the partition's owner; 0 if it is within the cluster's release timeout, or unknown. */
    public long oldestActionMs(PartitionState partition) {
        return source.recentFailures().oldestActionMs(partition);
    }

    @Override
    public Owners owners() {
        return source.ownerRequests().at(nowNs);
    }

    @Override
    public List<NeverServed> neverServed(int id) {
        return broker(id).isHeard() ? broker(id).report().neverServed() : List.of();
    }

    List<NeverServed> retries(int id) {
        return broker(id).isHeard() ? broker(id).report().retries() : List.of();
    }

    @Override
    public Optional<RolloutStatus> failedGate(int id) {
        return Optional.ofNullable(broker(id).report().vitals())
                .map(BrokerVitals::getRollout)
                .filter(gate -> broker(id).isHeard() && RolloutGates.hasFailed(gate));
    }

    /** The controller's answer to {@link #neverServed} and to the broker's rollout gate, as fields of a renewal. */
    public LeaseRenewal verdicts(int id) {
        return source.rollouts().verdicts(this, id);
    }

    public boolean isUp(Broker broker) {
        return broker.isUnfenced() && broker(broker.id()).isHeard();
    }

    public int brokersUp() {
        return (int) image.brokerStream().filter(this::isUp).count();
    }

    /** See {@link DepartedBrokers}. */
    public boolean hasDeparted(Broker broker) {
        return source.departed().contains(image, broker);
    }

    public int brokersDeparted() {
        return (int) image.brokerStream().filter(this::hasDeparted).count();
    }

    public Service service(PartitionState partition) {
        if (partition.resource().isPaused() || (hasIncompleteResources && isBeingDeleted(partition))) {
            return Service.PAUSED;
        }
        if (partition.leader() == PartitionState.NONE) {
            return Dormancy.isDormant(image, partition) ? Service.PAUSED : Service.UNSERVED;
        }
        return switch (broker(partition.leader()).state(partition)) {
            case SERVING -> Service.SERVED;
            case UNKNOWN -> Service.UNKNOWN;
            default -> Service.UNSERVED;
        };
    }

    private boolean isBeingDeleted(PartitionState partition) {
        return image.resource(partition.resource().id())
                .map(Resource::isShrinking)
                .orElse(true);
    }

    /** Unlike {@link #confirmsCopy}, this trusts the log until a broker has had time to report, so a controller failover raises no alarm. */
    public boolean isUnderReplicated(PartitionState partition) {
        int copies = 0;
        for (int i = 0; i < partition.replicaCount(); i++) {
            ObservedBroker broker = broker(partition.replica(i));
            if (partition.isReady(broker.id())
                    && !broker.isFenced()
                    && !broker.isSilent()
                    && !broker.deniesCopy(partition)) {
                copies++;
            }
        }
        return copies < partition.resource().replicationFactor() && !Dormancy.isDormant(image, partition);
    }

    /** The partitions that need attention. The cost depends on their number, not on the size of the cluster. */
    public synchronized ServiceSets sets() {
        if (sets == null) {
            sets = new ServiceSets(this, source.grants());
        }
        return sets;
    }

    public synchronized ObservedJobs jobs() {
        if (jobs == null) {
            jobs = new ObservedJobs(this, source.jobs());
        }
        return jobs;
    }

    public BrokerStatus status(Broker registered) {
        ObservedBroker broker = broker(registered.id());
        BrokerStatus.Builder status = BrokerStatus.newBuilder()
                .setUp(isUp(registered))
                .setDeparted(hasDeparted(registered))
                .setSilent(broker.isSilent() && !broker.isFenced())
                .setFailingReplicas(slots(broker, State.FAILING).getCardinality())
                .setStuckReplicas(slots(broker, State.STUCK).getCardinality());
        Optional.ofNullable(broker.report().vitals())
                .filter(vitals -> nowNs - broker.report().heardNs() < VITALS_EXPIRY_NS)
                .ifPresent(status::setVitals);
        return status.build();
    }

    /** The slots that the broker reports in this state and that the image still assigns to it. */
    RoaringBitmap slots(ObservedBroker broker, State state) {
        RoaringBitmap slots = broker.conditions().slots(image, state::equals);
        if (!slots.isEmpty()) {
            RoaringBitmap assigned = new RoaringBitmap();
            image.work(broker.id()).addSlotsTo(assigned);
            slots.and(assigned);
        }
        return slots;
    }

    public PartitionStatus status(PartitionState partition) {
        PartitionStatus.Builder status = PartitionStatus.newBuilder()
                .setService(service(partition))
                .setUnderReplicated(isUnderReplicated(partition));
        for (int id : partition.replicas()) {
            status.addReplicas(status(partition, broker(id)));
        }
        if (partition.isHandingOver() && !partition.hasReplica(partition.releasing())) {
            status.addReplicas(status(partition, broker(partition.releasing())));
        }
        return status.build();
    }

    private ReplicaStatus status(PartitionState partition, ObservedBroker broker) {
        ReplicaStatus.Builder status =
                ReplicaStatus.newBuilder().setBrokerId(broker.id()).setState(broker.state(partition));
        ReplicaConditions.Detail detail =
                broker.conditions().of(partition.resource().id()).detail(partition.partition());
        if (detail != null) {
            status.setSinceMs(wallMs(detail.sinceNs())).setError(detail.error());
        } else if (broker.isSilent() && !broker.isFenced()) {
            status.setSinceMs(wallMs(broker.report().heardNs()))
                    .setError("the controller receives no heartbeats from the broker");
        } else if (broker.isFenced() && !broker.isHeard()) {
            status.setError(
                    partition.releasing() == broker.id()
                            ? "the broker is fenced, and the next owner waits for the end of its lease"
                            : "the broker is fenced");
        } else if (status.getState() == State.SUSPENDED) {
            broker.report().leaseLostNs().ifPresent(lostNs -> status.setSinceMs(wallMs(lostNs)));
        }
        if (status.getState() == State.SUSPENDED && status.getError().isEmpty()) {
            status.setError("the broker has no valid lease");
        }
        if (status.getState() == State.PREPARING || status.getState() == State.STUCK) {
            broker.progress()
                    .prepare(partition, broker.id())
                    .ifPresent(each -> status.setPreparedPercent((int) (100 * share(each))));
            broker(partition.leader())
                    .progress()
                    .lag(partition, broker.id())
                    .ifPresent(lag -> status.setLag(lag.getLag()));
        }
        return status.build();
    }

    private long wallMs(long timeNs) {
        return nowMs - (nowNs - timeNs) / 1_000_000;
    }

    /** The replicas of a partition that are being prepared and report their progress, by broker id. */
    public List<PrepareProgress> preparing(PartitionState partition) {
        return Arrays.stream(partition.replicas())
                .sorted()
                .boxed()
                .flatMap(id -> broker(id).progress().prepare(partition, id).stream())
                .toList();
    }

    /** The completed shares, from 0 to 1, of the replicas of the wanted partitions that report their progress. */
    public DoubleSummaryStatistics preparedShares(Predicate<PartitionState> wanted) {
        DoubleSummaryStatistics shares = new DoubleSummaryStatistics();
        for (Broker broker : image.brokers()) {
            ReplicaProgress progress = broker(broker.id()).progress();
            for (ReplicaProgress.Key key : progress.prepares().keySet()) {
                image.partition(key.resourceId(), key.partition())
                        .filter(wanted)
                        .flatMap(partition -> progress.prepare(partition, broker.id()))
                        .ifPresent(each -> shares.accept(share(each)));
            }
        }
        return shares;
    }

    private static double share(PrepareProgress progress) {
        return (double) progress.getDone() / progress.getTotal();
    }
}
