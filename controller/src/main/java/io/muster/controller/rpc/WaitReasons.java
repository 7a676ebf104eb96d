package io.muster.controller.rpc;

import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.BrokerStanding;
import io.muster.controller.placement.rules.Handlers;
import io.muster.controller.placement.rules.PlacementRules;
import io.muster.controller.placement.rules.Question;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.WaitsFor;
import java.util.Arrays;

/** Derives from the image why a partition has no leader. Stateless. */
final class WaitReasons {
    private WaitReasons() {}

    static void describe(MetadataImage image, PartitionState state, PartitionInfo.Builder info) {
        if (state.leader() != PartitionState.NONE) {
            return;
        }
        if (state.isHandingOver()) {
            boolean isFenced =
                    image.broker(state.releasing()).filter(Broker::isLive).isEmpty();
            info.setWaitsFor(isFenced ? WaitsFor.END_OF_LEASE : WaitsFor.RELEASE_OF_OWNER)
                    .addWaitsForBrokers(state.releasing());
        } else if (state.resource().isPaused()) {
            info.setWaitsFor(state.resource().isShrinking() ? WaitsFor.DELETION : WaitsFor.RESUMPTION);
        } else if (image.isParked(state.slot())) {
            info.setWaitsFor(WaitsFor.RELEASE_BY_OPERATOR);
        } else if (state.resource().isDurable()) {
            boolean hasReadyReplica = state.readyCount() > 0;
            WaitsFor withoutReady =
                    Blocker.of(image, state) == Blocker.NONE ? WaitsFor.READY_REPORT : WaitsFor.UNCLEAN_ELECTION;
            info.setWaitsFor(hasReadyReplica ? WaitsFor.READY_REPLICA : withoutReady);
            Arrays.stream(hasReadyReplica ? state.readyBrokers() : state.replicas())
                    .sorted()
                    .forEach(info::addWaitsForBrokers);
            Arrays.stream(state.brokersIn(state.missingMask())).sorted().forEach(info::addMissingFiles);
        } else if (!anyBrokerMayHost(image, state)) {
            info.setWaitsFor(WaitsFor.NEW_HOST);
        } else {
            info.setWaitsFor(WaitsFor.PLACEMENT);
            Arrays.stream(state.replicas()).sorted().forEach(info::addWaitsForBrokers);
        }
    }

    private static boolean anyBrokerMayHost(MetadataImage image, PartitionState state) {
        Handlers handlers = new Handlers(image);
        return image.brokerStream()
                .map(broker -> BrokerStanding.of(image, handlers, broker, state.resource()))
                .anyMatch(standing -> PlacementRules.STANDARD.allow(Question.RECEIVE, standing)
                        && PlacementRules.STANDARD.allow(Question.LEAD, standing));
    }
}
