package io.muster.controller.decide.cluster;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.FencingLiftRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.LiftFencingHoldRequest;
import io.muster.text.Lengths;
import java.time.Duration;
import java.util.List;

/**
 * An operator lifts the fencing hold: until the time is up, this controller and its successors treat a mass failure like any other.
 *
 * @param request for how long
 */
public record LiftHold(LiftFencingHoldRequest request) implements AdminCommand<ChangeReply> {
    /** The longest lift: a day. A switch that stays off is forgotten. */
    public static final long MAX_MS = 86_400_000;

    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        long forMs = request.getDurationMs();
        if (forMs < 0 || forMs > MAX_MS) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The fencing hold cannot be lifted for " + forMs + " ms; choose 0 to " + MAX_MS + ".");
        }
        boolean lifted = context.clockMs() < image.fencingLiftedUntilMs();
        if (forMs == 0 && !lifted) {
            return OperatorDecision.nothing("The fencing hold is not lifted");
        }
        String why = Sentences.clause(request.getReason());
        String sentence = (forMs == 0
                        ? "The fencing hold applies again: if too many brokers fail at once, new copies wait"
                        : "The fencing hold is lifted for " + Lengths.words(Duration.ofMillis(forMs))
                                + ": all brokers that look dead are fenced, and copies and unclean elections do not wait")
                + Sentences.because(why);
        Record record = Record.newBuilder()
                .setFencingLift(FencingLiftRecord.newBuilder().setUntilMs(forMs == 0 ? 0 : context.clockMs() + forMs))
                .build();
        return OperatorDecision.of(sentence, List.of(record));
    }
}
