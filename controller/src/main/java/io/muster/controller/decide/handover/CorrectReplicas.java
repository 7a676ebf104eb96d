package io.muster.controller.decide.handover;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.copies.LastCopy;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.CopyReport;
import java.util.ArrayList;
import java.util.List;

/**
 * Corrects the metadata by what a broker stores. A replica whose data is missing leaves the ready and eligible sets. A copy of a
 * replicated partition that a restore has forgotten becomes a replica again, so that it reports its position. True if something changed.
 *
 * @param id the broker
 * @param epoch its epoch
 * @param reports those that do not fit into this batch, or must wait, are submitted again with the next heartbeat
 */
public record CorrectReplicas(int id, long epoch, List<CopyReport> reports) implements Command<Boolean> {
    private static final int NAMED = 5;

    public CorrectReplicas {
        reports = List.copyOf(reports);
    }

    /** True if the report of this broker contradicts the image. */
    public static boolean isNeeded(MetadataImage image, int id, CopyReport report) {
        PartitionState state =
                image.partition(report.getResourceId(), report.getPartition()).orElse(null);
        if (state == null) {
            return false;
        }
        if (report.getAwaitsCorrection()) {
            // An unfenced broker may have been elected since it sent the report.
            return state.expectsFiles(id)
                    && (report.getLeaderEpoch() == state.leaderEpoch()
                            || image.broker(id).filter(Broker::isFenced).isPresent());
        }
        return report.getPresence() == CopyReport.Presence.STORED
                && state.resource().isReplicated()
                && !state.hasReplica(id)
                && state.replicaCount() < PartitionState.MAX_REPLICAS
                && LastCopy.needsChoice(image, state);
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        KnownBrokers.current(image, id, epoch);
        PartitionTransitions transitions = new PartitionTransitions(image, context);
        List<String> missing = new ArrayList<>();
        List<String> found = new ArrayList<>();
        for (CopyReport report : reports) {
            PartitionState state = transitions.partition(report.getResourceId(), report.getPartition());
            if (state == null || transitions.isFull() || !isNeeded(image, id, report)) {
                continue;
            }
            if (!report.getAwaitsCorrection()) {
                transitions.lostCopies().found(state, id);
                found.add(state.name());
            } else {
                transitions.lostCopies().lacksFiles(state, id);
                missing.add(state.name());
            }
        }
        if (transitions.isEmpty()) {
            return Decision.nothing(false);
        }
        String sentence = Sentences.join(
                clause("is not ready, because it has no files of", missing),
                clause("is a replica again, because it stores", found));
        return Decision.of(
                CauseKind.READY_CHANGE, Decision.actor(id), Sentences.begin(sentence), transitions.records());
    }

    private String clause(String predicate, List<String> names) {
        return names.isEmpty() ? "" : "broker " + id + " " + predicate + " " + Sentences.first(NAMED, names);
    }
}
