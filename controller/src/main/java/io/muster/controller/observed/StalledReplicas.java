package io.muster.controller.observed;

import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.controller.placement.MovePriority;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.RecentFailures.Stall;
import io.muster.controller.placement.rules.ReplacementDelay;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.PartitionStatus.Service;
import io.muster.rpc.v1.ReplicaStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import org.jspecify.annotations.Nullable;

/** Watches the replicas that are not ready, and finds those that need another broker. Not thread-safe. */
final class StalledReplicas {
    private static final SafeLogger LOG = SafeLogger.of(StalledReplicas.class);
    private static final long DEFAULT_PREPARE_TIMEOUT_MS = Settings.DEFAULTS.get(BrokerKeys.PREPARE_TIMEOUT_MS);
    /** Further existing replicas are watched when these have recovered or been replaced. Targets of moves are always watched. */
    private static final int WATCHED_MAX = 20_000;
    /** A follower that keeps lagging has recovered once it has stayed ready for this long. */
    private static final long RECOVERY_NS = 60_000_000_000L;
    /** After so many consecutive losses, the return of a broker no longer cancels the replacement of its replicas. */
    private static final int CRASH_LOOP_LOSSES = 3;

    private final Map<ReplicaId, WatchedReplica> watched = new LinkedHashMap<>();
    private final CopyActivity activity = new CopyActivity();
    private final CopyDeadlines deadlines = new CopyDeadlines(activity);
    /** The replicas whose {@code prepare} has missed its timeout in this sample. */
    private final List<String> timedOut = new ArrayList<>();

    private final AvoidedBrokers avoided;

    StalledReplicas(AvoidedBrokers avoided) {
        this.avoided = avoided;
    }

    boolean isEmpty() {
        return watched.isEmpty();
    }

    /** Call it when a move starts: before the next sample, a short copy may end, or the lost source may return. */
    void watchTargets(PartitionState partition, BrokerIndex brokers, long nowNs) {
        int[] sources = partition.brokersIn(partition.removingMask());
        boolean replaces = Arrays.stream(sources).anyMatch(source -> brokers.isLost(partition, source));
        for (int id : partition.brokersIn(partition.addingMask() & ~partition.readyMask())) {
            watch(partition, id, nowNs).noteSource(replaces, nowNs);
        }
    }

    Map<Integer, List<Integer>> triedTargets() {
        return deadlines.triedTargets();
    }

    /** True if a move to the broker has shown neither progress nor failure yet. */
    boolean hasUnprovenCopy(int broker) {
        return watched.entrySet().stream()
                .anyMatch(entry -> entry.getKey().broker() == broker
                        && entry.getValue().isTarget
                        && entry.getValue().mayBeQueued());
    }

    void reportFailing(PartitionState partition, int broker, long nowNs) {
        WatchedReplica replica = partition.isAdding(broker)
                ? watch(partition, broker, nowNs)
                : watched.get(new ReplicaId(partition.slot(), broker));
        if (replica != null) {
            replica.reportFailing(nowNs);
        }
    }

    private WatchedReplica watch(PartitionState partition, int broker, long nowNs) {
        return watched.computeIfAbsent(
                new ReplicaId(partition.slot(), broker), id -> new WatchedReplica(partition, broker, nowNs));
    }

    Map<ReplicaId, Stall> sample(Observation observation, BrokerIndex brokers, ReplacementDelay delay, long nowNs) {
        MetadataImage image = observation.image();
        watched.entrySet().removeIf(entry -> hasEnded(image, entry.getKey(), entry.getValue(), nowNs));
        activity.prune(image);
        deadlines.prune(image);
        discover(image, brokers, nowNs);
        Map<ReplicaId, Stall> stalls = new LinkedHashMap<>();
        watched.forEach((id, replica) -> {
            PartitionState partition = image.partitionAt(id.slot());
            observe(observation, partition, id.broker(), replica, nowNs);
            long timeoutNs = prepareTimeoutMs(observation, partition, id.broker()) * 1_000_000;
            long delayNs = delay.of(partition.resource()).ms() * 1_000_000;
            Stall stall = replica.isTarget
                    ? judgeTarget(brokers, partition, id, replica, timeoutNs, nowNs)
                    : judgeExisting(brokers, id, replica, Math.max(delayNs, replica.isInCall() ? timeoutNs : 0), nowNs);
            if (stall != null) {
                stalls.put(id, stall);
            }
        });
        addStuckStandbys(observation, stalls);
        warnOfTimeouts();
        return stalls;
    }

    /** A broker declares its timeout with its first status. */
    private static long prepareTimeoutMs(Observation observation, PartitionState partition, int broker) {
        long nodeMs = observation.pace(broker).getPrepareTimeoutMs();
        return partition.resource().prepareTimeoutMs(nodeMs > 0 ? nodeMs : DEFAULT_PREPARE_TIMEOUT_MS);
    }

    private void warnOfTimeouts() {
        if (!timedOut.isEmpty()) {
            LOG.warn(
                    "The prepare of {}{} has made no progress within its timeout. If it is only slow, report progress, or raise {}"
                            + " or the resource's --prepare-timeout.",
                    timedOut.get(0),
                    timedOut.size() > 1 ? " and " + (timedOut.size() - 1) + " more" : "",
                    BrokerKeys.PREPARE_TIMEOUT_MS.name());
            timedOut.clear();
        }
    }

    /** A durable replica stays ready while a call hangs, because it has the data. */
    private static void addStuckStandbys(Observation observation, Map<ReplicaId, Stall> stalls) {
        for (Broker broker : observation.image().brokers()) {
            observation
                    .slots(observation.broker(broker.id()), ReplicaStatus.State.STUCK)
                    .forEach((int slot) -> {
                        PartitionState partition = observation.image().partitionAt(slot);
                        if (partition.isReady(broker.id()) && partition.leader() != broker.id()) {
                            stalls.putIfAbsent(new ReplicaId(slot, broker.id()), Stall.WAIT);
                        }
                    });
        }
    }

    private boolean hasEnded(MetadataImage image, ReplicaId id, WatchedReplica replica, long nowNs) {
        if (!image.isUsed(id.slot()) || image.partitionAt(id.slot()).resource().id() != replica.resourceId) {
            return true;
        }
        PartitionState partition = image.partitionAt(id.slot());
        if (!partition.hasReplica(id.broker())) {
            if (replica.isTarget && replica.isOverdue) {
                deadlines.redirected(id, replica.hasTimedOut);
            }
            return true;
        }
        if (!partition.isReady(id.broker())) {
            return replica.isTarget != partition.isAdding(id.broker())
                    || (!replica.isTarget && !Blocker.runs(image, id.broker()));
        }
        if (replica.isTarget) {
            deadlines.completed(id);
        } else if (replica.keepsLagging()) {
            return replica.unobservedForNs(nowNs) >= RECOVERY_NS || partition.leader() == id.broker();
        }
        boolean isOwner = partition.leader() == id.broker() || partition.releasing() == id.broker();
        if (replica.canAdvance || !isOwner) { // otherwise an unclean election has made it ready, without a copy
            activity.completed(id.broker(), replica, nowNs);
        }
        return true;
    }

    private void discover(MetadataImage image, BrokerIndex brokers, long nowNs) {
        image.sets().unsettled().forEachRemaining((int slot) -> watchTargets(image.partitionAt(slot), brokers, nowNs));
        PrimitiveIterator.OfInt slots = image.sets().notReady();
        while (slots.hasNext() && watched.size() < WATCHED_MAX) {
            PartitionState partition = image.partitionAt(slots.nextInt());
            for (int i = 0; i < partition.replicaCount() && partition.leader() != PartitionState.NONE; i++) {
                if (!partition.isReady(partition.replica(i)) && brokers.isLiveId(partition.replica(i))) {
                    watch(partition, partition.replica(i), nowNs);
                }
            }
        }
    }

    private void observe(
            Observation observation, PartitionState partition, int broker, WatchedReplica replica, long nowNs) {
        boolean needsLeader = !replica.isTarget || partition.resource().isDurable();
        replica.canAdvance =
                observation.image().broker(broker).filter(observation::isUp).isPresent()
                        && (!needsLeader || observation.service(partition) == Service.SERVED);
        if (!replica.canAdvance) {
            replica.excuse(nowNs);
        } else if (!partition.isReady(broker) && replica.observe(observation, partition, broker, nowNs)) {
            activity.advanced(broker, nowNs);
        }
    }

    private @Nullable Stall judgeTarget(
            BrokerIndex brokers,
            PartitionState partition,
            ReplicaId id,
            WatchedReplica target,
            long timeoutNs,
            long nowNs) {
        int[] sources = partition.brokersIn(partition.removingMask());
        boolean blocks = MovePriority.of(partition, brokers) != MovePriority.BALANCE;
        if (target.isReplacement()
                && !blocks
                && Arrays.stream(sources).allMatch(source -> isBack(brokers, partition, source))) {
            return Stall.CANCEL;
        }
        if (!target.canAdvance) {
            boolean isLong = target.unobservedForNs(nowNs) >= CopyDeadlines.STALLED_NS;
            if (isLong && blocks && !brokers.isLiveId(id.broker())) {
                return Stall.REDIRECT;
            }
            return isLong || target.isReportedFailing(nowNs) ? Stall.WAIT : null;
        }
        CopyDeadlines.Outcome outcome = deadlines.judge(id, target, blocks, timeoutNs, nowNs);
        if (outcome == CopyDeadlines.Outcome.IN_TIME) {
            return target.isReportedFailing(nowNs) ? Stall.WAIT : null;
        }
        boolean isTimeout = outcome == CopyDeadlines.Outcome.TIMED_OUT;
        if ((isTimeout || outcome == CopyDeadlines.Outcome.LATE) && !target.hasTimedOut) {
            target.hasTimedOut = true;
            timedOut.add(partition.name() + " on broker " + id.broker());
        }
        if (outcome == CopyDeadlines.Outcome.LATE) {
            return Stall.WAIT;
        }
        boolean isFaulty = outcome == CopyDeadlines.Outcome.FAULTY || (isTimeout && deadlines.redirects(id) == 0);
        markOverdue(brokers, id, target, isFaulty, nowNs);
        return Stall.REDIRECT;
    }

    private static boolean isBack(BrokerIndex brokers, PartitionState partition, int id) {
        return partition.isReady(id)
                && brokers.isLiveId(id)
                && brokers.broker(brokers.indexOf(id)).losses().count() < CRASH_LOOP_LOSSES;
    }

    /** The replica keeps trying while it is being replaced, so a wrong verdict costs a partial copy at most. */
    private @Nullable Stall judgeExisting(
            BrokerIndex brokers, ReplicaId id, WatchedReplica replica, long delayNs, long nowNs) {
        long idleNs = activity.idleForNs(id.broker(), replica, nowNs);
        if (!replica.isOverdue && idleNs < Math.max(CopyDeadlines.STALLED_NS, delayNs)) {
            return null;
        }
        markOverdue(brokers, id, replica, true, nowNs);
        return Stall.REPLACE;
    }

    private void markOverdue(BrokerIndex brokers, ReplicaId id, WatchedReplica replica, boolean isFaulty, long nowNs) {
        if (isFaulty && !replica.isOverdue) {
            avoided.avoid(brokers.broker(brokers.indexOf(id.broker())), false, nowNs);
        }
        replica.isOverdue = true;
    }
}
