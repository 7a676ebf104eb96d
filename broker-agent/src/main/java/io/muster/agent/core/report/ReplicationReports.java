package io.muster.agent.core.report;

import io.muster.agent.core.lease.Standing;
import io.muster.agent.core.readyset.ReadyProposals;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.Replication;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.ReadyChange;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** What heartbeats report about replicated partitions: a leader's proposals and first writes, and positions for an unclean election. Not thread-safe. */
final class ReplicationReports {
    /** No further changes are added to a heartbeat beyond this; their reasons are the application's and may be long. */
    private static final int CHANGE_BYTES_MAX = 1 << 19;

    private static final int CHANGES_AT_ONCE = 100;
    private static final int POSITIONS_MAX = 10_000;

    private final ReportList proposals = new ReportList();
    private final ReportList positions = new ReportList();
    private final ReportList written = new ReportList();

    void update(LocalReplica replica, Standing standing) {
        Replication replication = replica.replication();
        if (replication == null) {
            return;
        }
        ReadyProposals wanted = replication.proposals();
        if (wanted != null && wanted.takeChanged()) {
            proposals.update(replica, false); // so that it counts as unsent
        }
        proposals.update(replica, standing.mayLead() && wanted != null && wanted.hasProposal());
        positions.update(replica, standing.registered() && replica.isAssigned() && replication.position() != null);
        written.update(replica, standing.registered() && owesFirstWrite(replica));
    }

    private static boolean owesFirstWrite(LocalReplica replica) {
        return Objects.requireNonNull(replica.replication())
                .owesFirstWrite(replica.target().leaderEpoch());
    }

    boolean hasUnsent() {
        return proposals.hasUnsent() || positions.hasUnsent() || written.hasUnsent();
    }

    void repeatAll() {
        proposals.repeatAll();
        positions.repeatAll();
        written.repeatAll();
    }

    void fill(Heartbeat.Builder heartbeat, long nowNs) {
        int bytes = 0;
        do {
            for (LocalReplica replica : proposals.take(CHANGES_AT_ONCE, nowNs)) {
                ReadyProposals wanted =
                        Objects.requireNonNull(replica.replication()).proposals();
                ReadyChange change = wanted == null ? null : wanted.propose();
                if (change != null) {
                    heartbeat.addReadyChanges(change);
                    bytes += change.getSerializedSize();
                }
            }
        } while (proposals.hasUnsent() && bytes < CHANGE_BYTES_MAX);
        Map<Long, PartitionRefs.Builder> byResource = new LinkedHashMap<>();
        for (LocalReplica replica : written.take(POSITIONS_MAX, nowNs)) {
            if (owesFirstWrite(replica)) { // the list may be behind the image
                Reports.add(replica.partition(), byResource)
                        .addLeaderEpochs(replica.target().leaderEpoch());
            }
        }
        byResource.values().forEach(heartbeat::addWritten);
        for (LocalReplica replica : positions.take(POSITIONS_MAX, nowNs)) {
            ReplicaPosition position =
                    Objects.requireNonNull(replica.replication()).position();
            if (position != null) {
                heartbeat.addPositions(position);
            }
        }
    }
}
