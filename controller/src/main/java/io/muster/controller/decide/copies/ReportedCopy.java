package io.muster.controller.decide.copies;

import io.muster.controller.decide.CopyReports;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CopyReport.Presence;
import io.muster.rpc.v1.LastSeenState;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.Comparator;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** The reports of one broker about one partition; a missing one is the default instance. */
public record ReportedCopy(int broker, CopyReport report, ReplicaPosition end) {
    static final Comparator<ReportedCopy> BY_POSITION =
            Comparator.comparing(ReportedCopy::end, Candidates.OLDEST_FIRST);
    static final Comparator<ReportedCopy> BY_LOST_LOG = Comparator.comparing(
            copy -> copy.report().getLastSeen(),
            Comparator.comparing(LastSeenState::getComplete).thenComparingLong(LastSeenState::getOffset));

    /** Finds the reports about a partition by broker id. */
    public static IntFunction<ReportedCopy> finder(CopyReports reports, PartitionState state) {
        Map<Integer, CopyReport> copies = reports.copies(state);
        Map<Integer, ReplicaPosition> positions = reports.positions(state).stream()
                .collect(Collectors.toMap(ReplicaPosition::getBrokerId, position -> position));
        return id -> new ReportedCopy(
                id,
                copies.getOrDefault(id, CopyReport.getDefaultInstance()),
                positions.getOrDefault(id, ReplicaPosition.getDefaultInstance()));
    }

    /** True if the replica has been opened, even if its application does not implement positions. */
    boolean hasAnswered() {
        return !end.equals(ReplicaPosition.getDefaultInstance());
    }

    public boolean hasEntries() {
        return end.getPosition() > 0;
    }

    boolean isComparableTo(ReportedCopy other) {
        return (end.hasPosition() && other.end.hasPosition()) || (report.hasLastSeen() && other.report.hasLastSeen());
    }

    boolean isNewerThan(ReportedCopy other) {
        return end.hasPosition() && other.end.hasPosition()
                ? BY_POSITION.compare(this, other) > 0
                : report.hasLastSeen() && other.report.hasLastSeen() && BY_LOST_LOG.compare(this, other) > 0;
    }

    boolean isEmpty(PartitionState state) {
        return end.hasPosition()
                ? end.getPosition() == 0
                : !mayHaveData() && report.getLeaderEpoch() == state.leaderEpoch();
    }

    boolean hasData() {
        return report.getPresence() == Presence.STORED || hasEntries();
    }

    public boolean mayHaveData() {
        return hasEntries() || (report.getPresence() != Presence.ABSENT && report.getPresence() != Presence.MISSING);
    }

    String describe() {
        return "broker " + broker + " (" + facts() + ")";
    }

    private String facts() {
        if (!mayHaveData()) {
            return "no data";
        }
        if (end.hasPosition()) {
            return Candidates.describe(end);
        }
        if (report.hasLastSeen()) {
            return (report.getLastSeen().getComplete() ? "ready" : "not ready") + " at offset "
                    + report.getLastSeen().getOffset();
        }
        return report.getPresence() == Presence.STORED ? "stored, age unknown" : "unknown";
    }
}
