package io.muster.controller.decide.cluster;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.ClusterRecord;
import io.muster.log.v1.LeaseTermsRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.LogCodec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the cluster's identity and format level as the first batch of its log: a new cluster has all that this version can do. Empty if the log has one already; true if it was written.
 *
 * @param clusterId the id that the controller's own storage was formatted with
 * @param sessionTimeoutMs what the first leases rest on (see {@link RecordTiming}); 0 to say nothing of it
 * @param formatLevel the level at which the log starts
 * @param terms the first lease terms; null to leave them to {@link RaiseLevel}
 */
public record Bootstrap(
        String clusterId,
        long sessionTimeoutMs,
        int formatLevel,
        @Nullable LeaseTermsRecord terms) implements Command<Boolean> {
    /** At the newest level, without lease terms. */
    public Bootstrap(String clusterId, long sessionTimeoutMs) {
        this(clusterId, sessionTimeoutMs, LogCodec.NEWEST_LEVEL, null);
    }

    /** Without a word on what leases rest on. */
    public Bootstrap(String clusterId) {
        this(clusterId, 0);
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        if (image.nextOffset() == 0) {
            List<Record> records = new ArrayList<>();
            records.add(Record.newBuilder()
                    .setCluster(ClusterRecord.newBuilder().setClusterId(clusterId))
                    .build());
            records.add(FinalizeLevel.record(formatLevel));
            if (sessionTimeoutMs != 0) {
                records.add(RecordTiming.fact(sessionTimeoutMs));
            }
            if (terms != null) {
                records.add(Record.newBuilder().setLeaseTerms(terms).build());
            }
            return Decision.of(
                    CauseKind.BOOTSTRAP, Decision.CONTROLLER, "Cluster " + clusterId + " was created", records);
        }
        if (!image.clusterId().equals(clusterId)) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "This storage was formatted for cluster " + clusterId + " but its log belongs to cluster "
                            + image.clusterId() + "; check which directory this node was given.");
        }
        return Decision.nothing(false);
    }
}
