package io.muster.controller.decide.balance;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BalancePauseRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.PauseBalanceRequest;
import io.muster.text.Lengths;
import java.time.Duration;
import java.util.List;

/**
 * An operator pauses balance for a while, or lets it go on. What is on the way arrives; lost replicas are replaced, and operations go on.
 *
 * @param request for how long
 */
public record PauseBalance(PauseBalanceRequest request) implements AdminCommand<ChangeReply> {
    /** The longest pause, milliseconds. A switch that stays off is forgotten. */
    public static final long MAX_MS = 30L * 24 * 3600 * 1000;

    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        long forMs = request.getDurationMs();
        if (forMs < 0 || forMs > MAX_MS) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "Balance cannot be paused for " + forMs + " ms; choose more than 0 and at most 30 days.");
        }
        if (forMs == 0 && context.clockMs() >= image.balancePausedUntilMs()) {
            return OperatorDecision.nothing("Balance is not paused");
        }
        String why = Sentences.clause(request.getReason());
        String sentence = (forMs == 0
                        ? "Balance was resumed"
                        : "Balance is paused for " + Lengths.words(Duration.ofMillis(forMs)))
                + Sentences.because(why);
        return OperatorDecision.of(
                sentence,
                List.of(Record.newBuilder()
                        .setBalancePause(
                                BalancePauseRecord.newBuilder().setUntilMs(forMs == 0 ? 0 : context.clockMs() + forMs))
                        .build()));
    }
}
