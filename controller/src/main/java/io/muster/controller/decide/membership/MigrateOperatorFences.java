package io.muster.controller.decide.membership;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Duty;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import java.util.List;

/**
 * Converts the operator fences of commit 2e2b2144, which stored them as a prefix of the broker's reason, to {@link Duty#HELD}. True if
 * there were any. A new controller runs it before any registration, which would replace the reason.
 *
 * <p>This is a decision and not part of the replay, so that logs in which 67b1080a has since unfenced such a broker still apply.
 */
public record MigrateOperatorFences() implements Command<Boolean> {
    /** Part of that stored format: never reword it. */
    private static final String STORED_PREFIX = "Held by an operator: ";

    /** True if the image has such a fence. */
    public static boolean isNeeded(MetadataImage image) {
        return !records(image).isEmpty();
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        List<Record> records = records(image);
        if (records.isEmpty()) {
            return Decision.nothing(false);
        }
        return Decision.of(
                CauseKind.OPERATOR,
                Decision.CONTROLLER,
                "Operator fences from before the upgrade remain in effect",
                records);
    }

    private static List<Record> records(MetadataImage image) {
        return image.brokerStream()
                .filter(broker -> broker.isFenced()
                        && !broker.isFencedByOperator()
                        && broker.reason().startsWith(STORED_PREFIX))
                .map(broker -> StateRecords.of(broker, broker.state(), broker.reason(), Duty.HELD, broker.losses()))
                .toList();
    }
}
