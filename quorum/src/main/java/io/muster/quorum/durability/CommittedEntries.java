package io.muster.quorum.durability;

import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Compares the entries that a leader names with those that this voter has committed. A leader of this voter's term, or of a later one, has
 * all of them, unless Raft's guarantees were broken. Ratis would only refuse that leader's entries, forever. Stateless.
 */
final class CommittedEntries {
    private CommittedEntries() {}

    /** The leader's first entry that contradicts a committed one. */
    static Optional<TermIndex> contradictedBy(AppendEntriesRequestProto append, RaftServer.Division division) {
        Stream<TermIndex> previous =
                append.hasPreviousLog() ? Stream.of(TermIndex.valueOf(append.getPreviousLog())) : Stream.empty();
        return contradictedBy(
                append.getLeaderTerm(),
                Stream.concat(previous, append.getEntriesList().stream().map(TermIndex::valueOf)),
                division);
    }

    static Optional<TermIndex> contradictedBy(InstallSnapshotRequestProto chunk, RaftServer.Division division) {
        return contradictedBy(
                chunk.getLeaderTerm(),
                Stream.of(TermIndex.valueOf(chunk.getSnapshotChunk().getTermIndex())),
                division);
    }

    private static Optional<TermIndex> contradictedBy(
            long leaderTerm, Stream<TermIndex> entries, RaftServer.Division division) {
        RaftLog log = division.getRaftLog();
        TermIndex last = division.getStateMachine().getLastAppliedTermIndex();
        // Read second: a deposed leader may lack what was committed later.
        if (last == null
                || last.getIndex() < 0
                || leaderTerm < division.getInfo().getCurrentTerm()) {
            return Optional.empty();
        }
        return entries.filter(entry -> contradicts(entry, last, log)).findFirst();
    }

    /** Terms never decrease in a log, so the last committed entry also speaks for purged and for later ones. */
    private static boolean contradicts(TermIndex entry, TermIndex last, RaftLog log) {
        if (entry.getIndex() > last.getIndex()) {
            return entry.getTerm() < last.getTerm();
        }
        if (entry.getIndex() == last.getIndex()) {
            return entry.getTerm() != last.getTerm();
        }
        // Beneath an installed snapshot, the log may still have entries that were never committed.
        TermIndex own = entry.getIndex() > log.getSnapshotIndex() ? log.getTermIndex(entry.getIndex()) : null;
        return own == null ? entry.getTerm() > last.getTerm() : entry.getTerm() != own.getTerm();
    }
}
