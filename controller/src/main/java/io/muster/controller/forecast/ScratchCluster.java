package io.muster.controller.forecast;

import io.muster.config.ClusterKeys;
import io.muster.config.ControllerKeys;
import io.muster.config.Settings;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.FencingHold;
import io.muster.controller.decide.FencingLimits;
import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.handover.ChangeReadySets;
import io.muster.controller.decide.handover.ExpiredLease;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.handover.ReportReady;
import io.muster.controller.decide.handover.ReportReleased;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.placement.AllocationLimits;
import io.muster.controller.placement.CopyReports;
import io.muster.controller.placement.Evidence;
import io.muster.log.v1.Batch;
import io.muster.log.v1.Cause;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.ReadyChange;
import io.muster.rpc.v1.Released;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A copy of an image on which commands are decided as the controller decides them. Its brokers do at once what they are asked, and as
 * many partitions as there are may be on the way together. Not thread-safe.
 */
final class ScratchCluster {
    private static final int ALL = Integer.MAX_VALUE;

    private final Settings node;
    private final DecisionContext real;
    private MetadataImage image;
    private long clockMs;
    private FencingHold hold = FencingHold.NONE;

    /** @param node what the controller's own node is configured with; the settings of the cluster win over it */
    ScratchCluster(MetadataImage image, DecisionContext real, Settings node) {
        this.real = real;
        this.image = image;
        this.clockMs = real.clockMs();
        this.node = node;
    }

    /** What is in force now. */
    Settings settings() {
        return ClusterKeys.over(node, image.settings().values());
    }

    MetadataImage image() {
        return image;
    }

    long clockMs() {
        return clockMs;
    }

    /** Sets the clock; the image never shows an earlier time than before. */
    void setClock(long ms) {
        clockMs = ms;
    }

    /** Lets time pass. */
    void advance(long ms) {
        clockMs += ms;
    }

    /** These brokers fall silent together, and are fenced. Returns the hold that this causes; later decisions are made after its end. */
    FencingHold lose(Set<Integer> ids) {
        List<Broker> brokers =
                ids.stream().flatMap(id -> image.broker(id).stream()).toList();
        Set<Integer> silent = brokers.stream()
                .filter(broker -> !broker.isFenced())
                .map(Broker::id)
                .collect(Collectors.toSet());
        FencingHold caused = FencingHold.of(image, FencingLimits.of(settings()), silent, silent, clockMs);
        hold = caused;
        for (Broker broker : brokers) {
            decide(new FenceBroker(broker.id(), broker.epoch(), CauseKind.SESSION_TIMEOUT, "it is lost"));
        }
        hold = FencingHold.NONE;
        return caused;
    }

    /** The real rules, quota and avoided brokers. All other failures end, and moves have no limit. */
    DecisionContext context() {
        return new DecisionContext(
                clockMs,
                ALL,
                real.rules(),
                Evidence.assuming(real.evidence().recentFailures().avoidedOnly()),
                CopyReports.ASSUMED,
                hold,
                new AllocationLimits(ALL, ALL, AllocationLimits.of(settings()).replacementDelay()),
                real.quota());
    }

    /** Decides a command, all of it. */
    <R> R decide(Command<R> command) {
        Command<R> next = command;
        while (true) {
            Decision<R> decision = next.decide(image, context());
            R reply = decision.reply().apply(image.nextOffset());
            if (!decision.isEmpty()) {
                apply(decision.cause(), decision.records());
            }
            if (decision.rest() == null) {
                return reply;
            }
            next = decision.rest();
        }
    }

    /** Takes facts as they are. */
    void apply(Cause cause, List<Record> records) {
        image = image.apply(Batch.newBuilder()
                        .setControllerEpoch(image.controllerEpoch())
                        .setBaseOffset(image.nextOffset())
                        .setTimestampMs(image.timestampMs())
                        .setClockMs(clockMs)
                        .setCause(cause)
                        .addAllRecords(records)
                        .build())
                .after();
    }

    /**
     * One round of balance: how many partitions changed.
     *
     * @param replacementDelayMs how long a broker may be away before its replicas are replaced
     */
    int balance(long replacementDelayMs) {
        return decide(new Balance(ALL, replacementDelayMs));
    }

    /** One round of what controller and brokers do unasked; false if nothing changes any more. */
    boolean goOn() {
        boolean changed = release();
        changed |= makeReady();
        changed |= admit();
        changed |= balance(settings().get(ControllerKeys.REPLACEMENT_DELAY_MS)) > 0;
        return decide(new AdvanceOperations()) > 0 || changed;
    }

    /** Live brokers release what was taken from them; the leases of the others run out. */
    private boolean release() {
        boolean changed = false;
        for (Broker broker : image.brokers()) {
            int id = broker.id();
            if (image.work(id).releasingCount() == 0) {
                continue;
            }
            if (broker.isFenced()) {
                changed |= decide(new LeaseOver(ExpiredLease.of(broker, image), "it was not renewed"));
            } else {
                changed |= decide(new ReportReleased(id, broker.epoch(), releasedBy(id)));
            }
        }
        return changed;
    }

    private List<Released> releasedBy(int id) {
        List<Released> released = new ArrayList<>();
        PrimitiveIterator.OfInt slots = image.work(id).releasing();
        while (slots.hasNext()) {
            PartitionState state = image.partitionAt(slots.nextInt());
            released.add(Released.newBuilder()
                    .setResourceId(state.resource().id())
                    .setPartition(state.partition())
                    .setLeaderEpoch(state.leaderEpoch())
                    .build());
        }
        return released;
    }

    /** The leaders of replicated partitions admit their live followers. */
    private boolean admit() {
        Map<Integer, List<ReadyChange>> byLeader = new TreeMap<>();
        image.sets().notReady().forEachRemaining((int slot) -> {
            PartitionState state = image.partitionAt(slot);
            if (state.resource().isReplicated() && state.leader() != PartitionState.NONE) {
                admission(state)
                        .ifPresent(change -> byLeader.computeIfAbsent(state.leader(), id -> new ArrayList<>())
                                .add(change));
            }
        });
        long before = image.nextOffset();
        byLeader.forEach((id, changes) ->
                decide(new ChangeReadySets(id, image.broker(id).orElseThrow().epoch(), changes)));
        return image.nextOffset() > before;
    }

    private Optional<ReadyChange> admission(PartitionState state) {
        ReadyChange.Builder change = ReadyChange.newBuilder()
                .setResourceId(state.resource().id())
                .setPartition(state.partition())
                .setLeaderEpoch(state.leaderEpoch())
                .setVersion(state.version());
        for (int id : state.brokersIn(~state.readyMask())) {
            image.broker(id)
                    .filter(Broker::isUnfenced)
                    .ifPresent(broker ->
                            change.addAdmittedBuilder().setBrokerId(id).setBrokerEpoch(broker.epoch()));
        }
        return change.getAdmittedCount() == 0 ? Optional.empty() : Optional.of(change.build());
    }

    /** Live brokers make their replicas ready. */
    private boolean makeReady() {
        Map<Integer, Map<Long, PartitionRefs.Builder>> ready = new HashMap<>();
        PrimitiveIterator.OfInt slots = image.sets().notReady();
        while (slots.hasNext()) {
            PartitionState state = image.partitionAt(slots.nextInt());
            for (int i = 0; i < state.replicaCount(); i++) {
                int id = state.replica(i);
                if (!state.isReady(id)) {
                    long resource = state.resource().id();
                    ready.computeIfAbsent(id, unused -> new HashMap<>())
                            .computeIfAbsent(
                                    resource,
                                    unused -> PartitionRefs.newBuilder().setResourceId(resource))
                            .addPartitions(state.partition());
                }
            }
        }
        boolean changed = false;
        for (Map.Entry<Integer, Map<Long, PartitionRefs.Builder>> entry : ready.entrySet()) {
            Broker broker = image.broker(entry.getKey()).orElse(null);
            if (broker != null && broker.isUnfenced()) {
                List<PartitionRefs> refs = entry.getValue().values().stream()
                        .map(PartitionRefs.Builder::build)
                        .toList();
                changed |= decide(new ReportReady(broker.id(), broker.epoch(), refs, List.of()));
            }
        }
        return changed;
    }
}
