package io.muster.controller.decide.handover;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.Sentences;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.PartitionRefs;
import java.util.List;

/**
 * A leader has acknowledged the first write of replicated partitions, so an empty replica is no longer a complete one. A report of an earlier
 * leader epoch is ignored, because an unclean election may have given that write up. True if something changed.
 *
 * @param id the broker
 * @param epoch its epoch
 * @param written with their leader epochs
 */
public record ReportWritten(int id, long epoch, List<PartitionRefs> written) implements Command<Boolean> {

    public ReportWritten {
        written = List.copyOf(written);
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        KnownBrokers.current(image, id, epoch);

        PartitionTransitions transitions = new PartitionTransitions(image, context);
        boolean done = ReportReady.forEach(written, transitions, (state, leaderEpoch) -> {
            if (state.leaderEpoch() == leaderEpoch && !Generation.isUnconfirmed(state, image.nextOffset())) {
                transitions.putUnprotected(state.edit().written(true).build());
            }
        });
        String head =
                "Broker " + id + " acknowledged the first write of " + Sentences.count(transitions.size(), "partition");
        return transitions
                .decision(CauseKind.READY_CHANGE, Decision.actor(id), head)
                .withRest(!done, this);
    }
}
