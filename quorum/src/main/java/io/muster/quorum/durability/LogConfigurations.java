package io.muster.quorum.durability;

import io.muster.quorum.wire.QuorumMembers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Keeps a follower's configuration equal to the newest one in its log. Ratis 3.3 forgets the configurations in an append that truncates
 * the log, and those after a repeated append or after the configuration of a snapshot. The voter would then count an outdated majority,
 * and write the outdated configuration again if it is elected. Used by one thread at a time.
 */
final class LogConfigurations {
    private final RatisInternals ratis;
    private final RaftServer.Division division;
    private final QuorumMembers members;

    LogConfigurations(RatisInternals ratis, QuorumMembers members) {
        this.ratis = ratis;
        this.division = ratis.division();
        this.members = members;
    }

    /** Only the last chunk of a snapshot keeps its configuration, unless a newer one is applied. */
    Object withoutStaleConfiguration(Object message) {
        if (message instanceof InstallSnapshotRequestProto install) {
            long applied = members.committed().map(LogEntryProto::getIndex).orElse(-1L);
            boolean isSuperseded =
                    install.getLastRaftConfigurationLogEntryProto().getIndex() < applied
                            && applied <= division.getRaftLog().getLastCommittedIndex();
            if (isSuperseded || !install.getSnapshotChunk().getDone()) {
                return withoutConfiguration(install);
            }
        }
        return message;
    }

    /**
     * What Ratis is given. It would store the configuration of a snapshot even if it rejects the sender or skips the installation. It would also
     * use the temporary file of its updater thread for that, and a collision stops the voter.
     */
    static Object withoutConfiguration(Object message) {
        return message instanceof InstallSnapshotRequestProto install
                ? install.toBuilder().clearLastRaftConfigurationLogEntryProto().build()
                : message;
    }

    /** The configuration of a snapshot takes effect. The caller has stored it, and holds the division's monitor. */
    void adopt(LogEntryProto entry) {
        ratis.replaceConfigurations(entry);
        division.getStateMachine()
                .event()
                .notifyConfigurationChanged(entry.getTerm(), entry.getIndex(), entry.getConfigurationEntry());
    }

    /** The index from which a snapshot chunk or a non-empty append can make Ratis forget configurations; empty if there are none. */
    OptionalLong firstAffectedBy(Object message) {
        if (message instanceof InstallSnapshotRequestProto install) {
            return install.hasLastRaftConfigurationLogEntryProto()
                    ? OptionalLong.of(
                            install.getLastRaftConfigurationLogEntryProto().getIndex())
                    : OptionalLong.empty();
        }
        List<LogEntryProto> entries = ((AppendEntriesRequestProto) message).getEntriesList();
        long first = entries.get(0).getIndex();
        return first <= division.getRaftConf().getLogEntryIndex()
                        || entries.stream().anyMatch(LogEntryProto::hasConfigurationEntry)
                ? OptionalLong.of(first)
                : OptionalLong.empty();
    }

    /** The configurations among the entries of a message. */
    static Stream<RaftConfiguration> in(Object message) {
        return message instanceof AppendEntriesRequestProto append
                ? append.getEntriesList().stream()
                        .filter(LogEntryProto::hasConfigurationEntry)
                        .map(LogProtoUtils::toRaftConfiguration)
                : Stream.empty();
    }

    /** The caller holds the division's monitor. */
    void restoreFrom(long first) {
        if (!division.getInfo().isAlive()) {
            return;
        }
        RaftLog log = division.getRaftLog();
        long from = Math.max(first, Math.max(log.getStartIndex(), log.getSnapshotIndex() + 1));
        long end = log.getNextIndex();
        if (from < end) {
            for (LogEntryHeader header : log.getEntries(from, end)) {
                if (header.getLogEntryBodyCase() == LogEntryProto.LogEntryBodyCase.CONFIGURATIONENTRY) {
                    restore(log, header.getIndex());
                }
            }
        }
        // It may be in a snapshot by now, or have come with a snapshot and be ahead of the log.
        members.committed()
                .filter(entry -> entry.getIndex() >= end || (entry.getIndex() >= first && entry.getIndex() < from))
                .ifPresent(ratis::addConfiguration);
    }

    private void restore(RaftLog log, long index) {
        try {
            Optional.ofNullable(log.get(index)).ifPresent(ratis::addConfiguration);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the configuration at Raft index " + index, e);
        }
    }
}
