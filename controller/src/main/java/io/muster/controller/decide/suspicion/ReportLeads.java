package io.muster.controller.decide.suspicion;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.LeadReport;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A broker cannot serve some partitions, and each goes to another broker when its backoff allows. It also leads suspected partitions without
 * failure. A report for another leader epoch changes nothing. True if something changed.
 *
 * @param id the broker
 * @param epoch its epoch
 * @param failed what it fails to lead, after a few tries
 * @param led suspected partitions that it leads well
 * @param parking when a partition is parked
 */
public record ReportLeads(int id, long epoch, List<LeadReport> failed, List<LeadReport> led, Parking parking)
        implements Command<Boolean> {
    public ReportLeads {
        failed = List.copyOf(failed);
        led = List.copyOf(led);
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        KnownBrokers.current(image, id, epoch);
        PartitionTransitions transitions = new PartitionTransitions(image, context.inOnePiece());
        Suspicions suspicions = new Suspicions(image, parking, context.clockMs());
        for (LeadReport report : led) {
            PartitionState state = meant(transitions, report);
            if (state != null) {
                suspicions.led(state, report.getLeaderEpoch());
            }
        }
        String head =
                "Broker " + id + " leads " + Sentences.count(led.size(), "suspected partition") + " without failure";
        int moved = 0;
        for (LeadReport report : failed) {
            PartitionState state = meant(transitions, report);
            if (state != null && transitions.elections().mayRetryElsewhere(state)) {
                transitions.grants().revoke(state, PartitionState.NONE);
                head = "Broker " + id + " failed to lead " + Sentences.some(List.of(state.name()), ++moved) + ": "
                        + Sentences.clause(Sentences.brief(report.getReason()));
            }
        }
        if (suspicions.isEmpty() && transitions.isEmpty()) {
            return Decision.nothing(false);
        }
        List<Record> records = new ArrayList<>(transitions.records());
        records.addAll(suspicions.records());
        String sentence = Sentences.join(Sentences.join(head, suspicions.summary()), transitions.summary());
        return Decision.of(CauseKind.LEAD_FAILED, Decision.actor(id), sentence, records);
    }

    private @Nullable PartitionState meant(PartitionTransitions transitions, LeadReport report) {
        PartitionState state = transitions.partition(report.getResourceId(), report.getPartition());
        return state != null && state.leader() == id && state.leaderEpoch() == report.getLeaderEpoch() ? state : null;
    }
}
