package io.muster.controller.decide.cluster;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.LeaseTermsRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.record.LogCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Brings the log of an earlier release to the oldest format level at which this version runs, with lease terms, in one batch. Every other
 * decision assumes both. True if it was written.
 *
 * <p>Registrations are no obstacle: after a full stop, they all name the old release. The bound of the session timeout is never lowered,
 * because brokers may still hold leases from the old controller.
 *
 * <p>The controller accepts no session and runs no duty until this has committed. The replay itself reads every level and never migrates, so
 * {@code log verify} can compare it with old snapshots.
 */
public record RaiseLevel(long sessionTimeoutMs, LeaseTermsRecord terms) implements Command<Boolean> {
    /** The refusal of sessions and changes until it is committed. */
    public static final String PENDING =
            "The controller has not upgraded the metadata log of an earlier release yet; retry later."
                    + " If this lasts, 'muster health' names the voter that it waits for.";

    /** Below it, the log records a broker's own drain as an operator's. */
    private static final int OWN_DRAIN_LEVEL = 5;

    /** The finalize of an earlier release wrote the lease terms in a later batch, so a log of any level can lack them. */
    public static boolean isNeeded(MetadataImage image) {
        return image.nextOffset() > 0
                && (image.formatLevel() < LogCodec.OLDEST_RUNNING_LEVEL
                        || !image.leases().areRenewedByMajority());
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        if (!isNeeded(image)) {
            return Decision.nothing(false);
        }
        List<Record> records = new ArrayList<>();
        int level = Math.max(image.formatLevel(), LogCodec.OLDEST_RUNNING_LEVEL);
        if (level > image.formatLevel()) {
            records.add(FinalizeLevel.record(level));
        }
        records.addAll(new RecordTiming(sessionTimeoutMs, terms, OptionalLong.empty())
                .decide(image, context)
                .records());
        String sentence = "The log of an earlier release was upgraded: the format level is " + level + " (was "
                + image.formatLevel() + ")";
        return Decision.of(CauseKind.OPERATOR, Decision.CONTROLLER, Sentences.join(sentence, cordons(image)), records);
    }

    private static String cordons(MetadataImage image) {
        List<Integer> cordoned =
                image.brokerStream().filter(Broker::isCordoned).map(Broker::id).toList();
        return cordoned.isEmpty() || image.formatLevel() >= OWN_DRAIN_LEVEL
                ? ""
                : "the cordon of " + Sentences.brokers(cordoned)
                        + " counts as an operator's, even if a broker drained itself ('muster brokers uncordon' removes it)";
    }
}
