package io.muster.agent.core.replica;

import io.muster.agent.Follower;
import io.muster.agent.Partition;
import io.muster.agent.ReplicaView;
import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.readyset.ReadySetHandle;
import io.muster.agent.core.readyset.ReadyState;
import io.muster.agent.core.readyset.ViewDelivery;
import io.muster.client.follow.RouteBoard;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.routes.Routes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The replicas of replicated resources on this broker: makes their views and ready sets from the image, and times the lag checks. Not thread-safe. */
public final class ReplicatedReplicas {
    private static final long EMPTY_LOG_CHECK_NS = 2_000_000_000L;

    private record Check(long atNs, LocalReplica replica) {}

    private final OwnershipHandle.Host host;
    private final LongSupplier brokerEpoch;
    private final LongSupplier clock;
    private final Executor completions;
    private final Predicate<Partition> hasBeforeRelease;
    private final Set<LocalReplica> all = new LinkedHashSet<>();
    private final PriorityQueue<Check> checks = new PriorityQueue<>(Comparator.comparingLong(Check::atNs));

    /** The check of each replica that counts; others in the queue are outdated. */
    private final Map<LocalReplica, Check> scheduled = new HashMap<>();

    /**
     * @param brokerEpoch that of this process
     * @param completions runs the application's reactions to its stages, not on the agent's thread
     * @param hasBeforeRelease whether the application implements that method
     */
    public ReplicatedReplicas(
            OwnershipHandle.Host host,
            LongSupplier brokerEpoch,
            LongSupplier clock,
            Executor completions,
            Predicate<Partition> hasBeforeRelease) {
        this.hasBeforeRelease = hasBeforeRelease;
        this.host = host;
        this.brokerEpoch = brokerEpoch;
        this.clock = clock;
        this.completions = completions;
    }

    /** The replica has just followed the image, in which it has {@code state}; null if it is gone. */
    public void follow(LocalReplica replica, @Nullable PartitionState state) {
        Replication replication = replica.replication();
        if (replication == null) {
            return;
        }
        // To the replicas, a leader in beforeRelease still leads: its last writes need the followers' acknowledgements.
        boolean mayFlush = state != null && mayFlush(state) && hasBeforeRelease.test(replica.partition());
        if (!mayFlush || replica.target().releases()) {
            replication.outdateView();
        }
        replication.dispensable(state != null
                && state.leader() != PartitionState.NONE
                && !state.isBelowMinReady()
                && !state.isReady(host.nodeId()));
        replication.awaitsFirstWrite(
                state != null && !state.isWritten() && !replica.target().unconfirmed());
        if (replica.isAssigned()) {
            all.add(replica);
        } else {
            all.remove(replica);
        }
        if (state != null && replica.leadEpoch() != LocalReplica.NONE) {
            replication.lead(host.nodeId(), replica.leadEpoch(), ReadyState.of(host.image(), state), completions);
        } else if (!mayFlush || readySetOf(replica) == null) {
            replication.stopLeading();
        }
    }

    private boolean mayFlush(PartitionState state) {
        return state.isHandingOver()
                && host.image()
                        .broker(state.releasing())
                        .filter(broker -> !broker.isFenced())
                        .isPresent();
    }

    /** The replica's ownership was closed. */
    public void closed(LocalReplica replica) {
        Replication replication = replica.replication();
        if (replication != null && !replica.target().leads()) {
            replication.stopLeading();
        }
    }

    /** The partitions that have a replica on a broker whose process, state, workload or endpoints the batch has changed. */
    public List<PartitionState> indirectlyChanged(Applied applied) {
        if (all.isEmpty()) {
            return List.of();
        }

        Set<Integer> changed = new HashSet<>();
        for (ImageDelta.BrokerChange change : applied.delta().brokers()) {
            Broker was = change.before();
            Broker is = change.after();
            if (was != null
                    && is != null
                    && (was.epoch() != is.epoch()
                            || was.state() != is.state()
                            || !was.workload().equals(is.workload())
                            || !was.endpoints().equals(is.endpoints()))) {
                changed.add(is.id());
            }
        }
        return changed.isEmpty()
                ? List.of()
                : all.stream()
                        .flatMap(replica -> stateOf(replica, applied.after()).stream())
                        .filter(state -> Arrays.stream(state.replicas()).anyMatch(changed::contains))
                        .toList();
    }

    private static Optional<PartitionState> stateOf(LocalReplica replica, MetadataImage image) {
        return image.partition(
                replica.partition().resourceId(), replica.partition().number());
    }

    /** False if the image is one batch ahead of the replica, and that batch removes it. */
    public boolean hasView(LocalReplica replica) {
        return stateOf(replica, host.image())
                .filter(state -> state.hasReplica(host.nodeId()))
                .isPresent();
    }

    /** Only if {@link #hasView}. */
    public ViewDelivery viewOf(LocalReplica replica) {
        MetadataImage image = host.image();
        PartitionState state = stateOf(replica, image).orElseThrow();
        Routes routes = RouteBoard.routesOf(image);
        String resource = state.resource().name();
        ReplicaView view = new ReplicaView(
                replica.partition(),
                new Follower(host.nodeId(), brokerEpoch.getAsLong(), state.leaderEpoch(), state.version()),
                routes.leaderOf(resource, state.partition()).orElse(null),
                routes.replicasOf(resource, state.partition()),
                state.minReady());
        // An unclean stop explains an empty log only if the application lists its file.
        boolean mustHaveEntries = state.isComplete(host.nodeId())
                || (state.expectsFiles(host.nodeId())
                        && !Objects.requireNonNull(replica.copy()).isStored());
        boolean expectsData = state.isWritten()
                && mustHaveEntries
                && Objects.requireNonNull(replica.replication()).isAsOpened();
        return new ViewDelivery(view, mayNeedUncleanElection(image, state), expectsData);
    }

    private static boolean mayNeedUncleanElection(MetadataImage image, PartitionState state) {
        return state.leader() == PartitionState.NONE
                && (Generation.isUnconfirmed(state, image.nextOffset())
                        || Arrays.stream(state.readyBrokers())
                                .noneMatch(id -> image.broker(id)
                                        .filter(broker -> canRun(broker, state))
                                        .isPresent()));
    }

    private static boolean canRun(Broker broker, PartitionState state) {
        return !broker.isFenced()
                && !broker.workload().equals(HandledResources.NONE)
                && !broker.workload().excludes(state.resource().name());
    }

    /** Gives a new ownership its ready set, if its resource is replicated. */
    public void own(LocalReplica replica, OwnershipHandle ownership) {
        Replication replication = replica.replication();
        if (replication != null) {
            ownership.keep(replication.readySetOf(ownership, clock, () -> host.changed(ownership)));
        }
    }

    /** Schedules the lag check that the replica's tracker asks for, or the next check of an empty log. */
    public void schedule(LocalReplica replica, long nowNs) {
        ReadySetHandle readySet = readySetOf(replica);
        long atNs = readySet != null
                ? readySet.nextCheckNs()
                : awaitsEntries(replica) ? nowNs + EMPTY_LOG_CHECK_NS : Nanos.NEVER;
        Check last = atNs == Nanos.NEVER ? null : scheduled.get(replica);
        if (atNs != Nanos.NEVER && (last == null || atNs < last.atNs())) {
            Check check = new Check(atNs, replica);
            scheduled.put(replica, check);
            checks.add(check);
        }
    }

    /** The partition waits for a log that was empty. Its application may still be loading it. */
    private static boolean awaitsEntries(LocalReplica replica) {
        Replication replication = replica.replication();
        LocalCopy copy = replica.copy();
        return replication != null && copy != null && copy.awaitsFiles() && replication.reportsEmptyLog();
    }

    public static @Nullable ReadySetHandle readySetOf(LocalReplica replica) {
        OwnershipHandle ownership = replica.ownership();
        return ownership == null || ownership.refusesActions() ? null : ownership.keptReadySet();
    }

    /** When {@link #tick} has something to do; {@link Nanos#NEVER} for never. */
    public long nextNs() {
        Check first = checks.peek();
        return first == null ? Nanos.NEVER : first.atNs();
    }

    /** Makes the checks that are due, and returns their replicas, which may have proposals or owe a view now. */
    public List<LocalReplica> tick(long nowNs) {
        List<LocalReplica> checked = new ArrayList<>();
        while (nextNs() <= nowNs) {
            Check check = checks.remove();
            ReadySetHandle readySet = readySetOf(check.replica());
            if (!scheduled.remove(check.replica(), check)) {
                continue;
            }
            if (readySet != null) {
                readySet.check(nowNs);
                checked.add(check.replica());
            } else if (awaitsEntries(check.replica())) {
                Objects.requireNonNull(check.replica().replication()).outdateView();
                checked.add(check.replica());
            }
        }
        return checked;
    }
}
