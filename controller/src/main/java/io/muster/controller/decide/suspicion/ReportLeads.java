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
import io.muster.text.OneLine;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A broker fails to lead partitions: each goes to another, or is parked when it was so with its last owners too; one that no
 * other could lead stays, for the fault may be the broker's. And it leads others well that were suspected. A report of another
 * leader epoch than the present one changes nothing. True if something changed.
 *
 * @param id the broker
 * @param epoch its epoch
 * @param failed what it fails to lead, after a few tries
 * @param led suspected partitions that it leads well
 * @param parking when a partition is parked
 */
public record ReportLeads(int id, long epoch, List<LeadReport> failed, List<LeadReport> led, Parking parking)
        implements Command<Boolean> {
    /** Most characters of a reason that are kept. */
    static final int MAX_REASON_CHARS = 200;

    public ReportLeads {
        failed = List.copyOf(failed);
        led = List.copyOf(led);
    }

    @Override
    public String name() {
        return "report-leads";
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
        for (LeadReport report : failed) {
            PartitionState state = meant(transitions, report);
            if (state == null || !transitions.anotherCanLead(state)) {
                continue;
            }
            String reason = "Broker " + id + " failed to lead it: " + brief(report.getReason());
            switch (suspicions.strike(state, id, report.getLeaderEpoch(), false, reason)) {
                case NONE -> {}
                case NOT_RECORDED -> {
                    // A leader whose replication link breaks gives up all its partitions, however many they are.
                    if (state.resource().isReplicated()) {
                        transitions.revoke(state, PartitionState.NONE);
                    }
                }
                case SUSPECTED -> transitions.revoke(state, PartitionState.NONE);
                case PARKED -> transitions.park(state);
            }
        }
        if (suspicions.isEmpty() && transitions.isEmpty()) {
            return Decision.nothing(false);
        }
        List<Record> records = new ArrayList<>(transitions.records());
        records.addAll(suspicions.records());
        String head = failed.isEmpty()
                ? "Broker " + id + " leads " + Sentences.count(led.size(), "suspected partition") + " without failure"
                : "Broker " + id + " failed to lead " + Sentences.count(failed.size(), "partition");
        String sentence = Sentences.join(Sentences.join(head, suspicions.summary()), transitions.summary());
        return new Decision<>(
                Decision.cause(CauseKind.LEAD_FAILED, Decision.actor(id), sentence), records, offset -> true);
    }

    private @Nullable PartitionState meant(PartitionTransitions transitions, LeadReport report) {
        PartitionState state = transitions.partition(report.getResourceId(), report.getPartition());
        return state != null && state.leader() == id && state.leaderEpoch() == report.getLeaderEpoch() ? state : null;
    }

    static String brief(String reason) {
        String line = OneLine.of(reason.lines().findFirst().orElse("no reason given"));
        return line.length() > MAX_REASON_CHARS ? line.substring(0, MAX_REASON_CHARS) + "…" : line;
    }
}
