package io.muster.controller.decide.cluster;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.LeaseTermsRecord;
import io.muster.log.v1.Record;
import io.muster.log.v1.TimingRecord;
import io.muster.metadata.image.MetadataImage;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Records the controller's timings in the log: the lease terms, and the longest session timeout of which leases
 * may still run. Whoever does not know those leases, such as a restarted voter, waits for that bound. It is raised with the first longer
 * lease, and lowered only after the last one has ended. True if something was written.
 *
 * @param sessionTimeoutMs the controller's session timeout
 * @param terms the controller's lease terms
 * @param settled the {@link #version} under which no lease can outlast {@code sessionTimeoutMs}; empty if one may
 */
public record RecordTiming(long sessionTimeoutMs, LeaseTermsRecord terms, OptionalLong settled)
        implements Command<Boolean> {
    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        List<Record> records = new ArrayList<>();
        List<String> sentences = new ArrayList<>();
        long before = image.longestSessionTimeoutMs();
        if (changesBound(image)) {
            records.add(fact(boundMs()));
            sentences.add("Leases are now based on a session timeout of at most " + boundMs() + " ms"
                    + (before == 0 ? "" : " (before: " + before + " ms)"));
        }
        if (changesTerms(image)) {
            records.add(Record.newBuilder().setLeaseTerms(terms).build());
            sentences.add("The voters renew leases for " + terms.getLeaseMs() + " ms");
        }
        if (records.isEmpty()) {
            return Decision.nothing(false);
        }
        return Decision.of(CauseKind.TIMING, Decision.CONTROLLER, String.join(". ", sentences), records);
    }

    /** Whether the log must say something else. */
    public boolean isDue(MetadataImage image) {
        return changesBound(image) || changesTerms(image);
    }

    /** The offset of the last change of the settings or the lease terms. */
    public static long version(MetadataImage image) {
        return Math.max(image.settings().changedOffset(), image.leases().termsOffset());
    }

    private long boundMs() {
        return Math.max(sessionTimeoutMs, terms.getPromiseMs());
    }

    private boolean changesBound(MetadataImage image) {
        boolean isSettled = settled.equals(OptionalLong.of(version(image))) && !changesTerms(image);
        return boundMs() > image.longestSessionTimeoutMs()
                || (boundMs() < image.longestSessionTimeoutMs() && isSettled);
    }

    private boolean changesTerms(MetadataImage image) {
        return !terms.equals(image.leases().terms());
    }

    static Record fact(long sessionTimeoutMs) {
        return Record.newBuilder()
                .setTiming(TimingRecord.newBuilder().setSessionTimeoutMs(sessionTimeoutMs))
                .build();
    }
}
