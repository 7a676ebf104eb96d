package io.muster.controller.forecast;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.handover.ChangeReadySets;
import io.muster.controller.decide.handover.ExpiredLease;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.handover.ReportReady;
import io.muster.controller.decide.handover.ReportReleased;
import io.muster.controller.placement.rules.Handlers;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.ReadyChange;
import io.muster.rpc.v1.Released;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Brokers that do at once what the image asks of them, for forecasts and benchmarks. {@code decide} applies a command to the image. */
public record InstantBrokers(Supplier<MetadataImage> image, Consumer<Command<?>> decide) {
    /** Returns true if the image has changed. */
    public boolean work() {
        long before = image.get().nextOffset();
        release();
        makeReady();
        admit();
        return image.get().nextOffset() > before;
    }

    /** Live brokers release what was taken from them; the leases of the others run out. */
    private void release() {
        for (Broker broker : image.get().brokers()) {
            int id = broker.id();
            if (image.get().work(id).releasingCount() == 0) {
                continue;
            }
            if (broker.isFenced()) {
                decide.accept(new LeaseOver(ExpiredLease.of(broker, image.get()), "it was not renewed"));
            } else {
                List<Released> released = new ArrayList<>();
                image.get()
                        .work(id)
                        .releasing()
                        .forEachRemaining((int slot) ->
                                released.add(ReportReleased.of(image.get().partitionAt(slot))));
                decide.accept(new ReportReleased(id, broker.epoch(), released));
            }
        }
    }

    /** The leaders of replicated partitions admit their live followers. */
    private void admit() {
        Map<Integer, List<ReadyChange>> byLeader = new TreeMap<>();
        image.get().sets().notReady().forEachRemaining((int slot) -> {
            PartitionState state = image.get().partitionAt(slot);
            if (state.resource().isReplicated() && state.leader() != PartitionState.NONE) {
                admission(state)
                        .ifPresent(change -> byLeader.computeIfAbsent(state.leader(), id -> new ArrayList<>())
                                .add(change));
            }
        });
        byLeader.forEach((id, changes) -> decide.accept(
                new ChangeReadySets(id, image.get().broker(id).orElseThrow().epoch(), changes)));
    }

    private Optional<ReadyChange> admission(PartitionState state) {
        ReadyChange.Builder change = ReadyChange.newBuilder()
                .setResourceId(state.resource().id())
                .setPartition(state.partition())
                .setLeaderEpoch(state.leaderEpoch())
                .setVersion(state.version());
        for (int id : state.brokersIn(~state.readyMask())) {
            image.get()
                    .broker(id)
                    .filter(broker -> broker.isUnfenced() && Handlers.handles(image.get(), id, state.resource()))
                    .ifPresent(broker ->
                            change.addAdmittedBuilder().setBrokerId(id).setBrokerEpoch(broker.epoch()));
        }
        return change.getAdmittedCount() == 0 ? Optional.empty() : Optional.of(change.build());
    }

    /** Live brokers make their replicas ready. */
    private void makeReady() {
        Map<Integer, List<PartitionRefs>> ready = new TreeMap<>();
        image.get().sets().notReady().forEachRemaining((int slot) -> {
            PartitionState state = image.get().partitionAt(slot);
            for (int id : state.brokersIn(~state.readyMask())) {
                ready.computeIfAbsent(id, unused -> new ArrayList<>())
                        .add(PartitionRefs.newBuilder()
                                .setResourceId(state.resource().id())
                                .addPartitions(state.partition())
                                .build());
            }
        });
        ready.forEach((id, refs) -> image.get()
                .broker(id)
                .filter(Broker::isUnfenced)
                .ifPresent(broker -> decide.accept(new ReportReady(id, broker.epoch(), refs, List.of()))));
    }
}
