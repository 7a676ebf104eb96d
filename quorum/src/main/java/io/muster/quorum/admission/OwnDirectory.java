package io.muster.quorum.admission;

import io.muster.config.Voter;
import io.muster.error.MusterException;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.storage.JoinedLog;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.quorum.NewestVoters;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.admission.StartingVoter.Stage;
import io.muster.quorum.durability.StartChecks;
import io.muster.quorum.files.RaftFiles;
import io.muster.quorum.files.RatisLogReader;
import io.muster.quorum.files.RatisLogReader.Item;
import io.muster.quorum.files.ReplacedFiles;
import io.muster.quorum.files.VoterMilestones;
import io.muster.quorum.recovery.SurvivingLog;
import io.muster.quorum.wire.RatisIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.ProtoUtils;

/** Reads a {@link StartingVoter} from a storage directory. Thread-safe. */
final class OwnDirectory {
    private final StorageDirectory storage;
    private final VoterMilestones milestones;
    private final String clusterName;
    private final List<Voter> listed;
    private final String run = UUID.randomUUID().toString();
    /** By Raft id, because a directory that rejoins takes a new one. */
    private final Map<String, Long> memberSince = new ConcurrentHashMap<>();

    /** Releases before 0.3.0 store the id only in the log itself. */
    private volatile long idInLog;

    private final boolean recordsTruncations;

    OwnDirectory(StorageDirectory storage, VoterMilestones milestones, String clusterName, List<Voter> listed) {
        this.storage = storage;
        this.milestones = milestones;
        this.clusterName = clusterName;
        this.listed = List.copyOf(listed);
        this.idInLog = milestones.wasBootstrapped() && milestones.logId().isEmpty() ? readLogId(storage) : 0;
        this.recordsTruncations = StartChecks.recordsTruncations(storage);
    }

    /** Makes the voter's files blank, and returns where the old ones are. */
    Path moveAside() throws IOException {
        Path aside = ReplacedFiles.moveAside(storage);
        idInLog = 0;
        return aside;
    }

    private static long readLogId(StorageDirectory storage) {
        try {
            return SurvivingLog.logId(storage).orElse(0);
        } catch (MusterException damaged) {
            return 0; // the start of the log reports it
        }
    }

    /** True if the log on this disk has reached the format level. Reads it up to that point. */
    boolean hasFormatLevel(int level) {
        boolean[] isReached = {false};
        try {
            RatisLogReader.readLogWhile(storage.raftDirectory(), item -> {
                isReached[0] =
                        (item instanceof Item.Entry entry && entry.entry().getFormatLevel() >= level)
                                || (item instanceof Item.Snapshot snapshot
                                        && snapshot.image().formatLevel() >= level);
                return !isReached[0];
            });
        } catch (MusterException damaged) {
            return false; // the start of the log reports it
        }
        return isReached[0];
    }

    /** The voters on this disk, or else the listed ones. */
    List<Voter> voters() {
        List<VoterSeat> stored = seats(StartChecks.lastConfiguration(storage));
        return stored.isEmpty() ? listed : StartDecision.addresses(stored);
    }

    StartingVoter read(String raftId, VoterPosition reached, List<Voter> voters) {
        LogEntryProto stored = StartChecks.lastConfiguration(storage);
        Stage stage = milestones.hasJoined() ? Stage.JOINED : milestones.wasAdmitted() ? Stage.ANNOUNCING : Stage.NEW;
        // A new voter replays configurations from before its addition, which prove no removal.
        if ((VoterSeat.isInitial(raftId) && stage == Stage.JOINED) || RatisIds.isNamed(raftId, stored)) {
            memberSince.merge(raftId, stored.getIndex(), Math::max);
        }
        var log = new PeerLog.Log(
                !milestones.wasBootstrapped() && RaftFiles.isBlank(storage.raftDirectory()),
                idInLog != 0 ? idInLog : milestones.logId().orElse(0),
                storage.generation(),
                stored.getConfigurationEntry().getOldPeersCount() == 0 ? seats(stored) : List.of(),
                stored.hasConfigurationEntry() ? stored.getIndex() : -1,
                NewestVoters.UNKNOWN);
        StorageIdentity identity = storage.identity();
        var claim = new VoterClaim(
                identity.nodeId(),
                identity.clusterId(),
                identity.directoryId(),
                storage.startNumber(),
                run,
                reached,
                raftId,
                log.id(),
                recordsTruncations);
        var directory = new StartingVoter.Directory(
                stage,
                memberSince.getOrDefault(raftId, -1L),
                milestones.logHolders(),
                storage.wasMoved(),
                storage.wasFormattedByNode(),
                Files.exists(storage.path().resolve(JoinedLog.FILE)),
                storage.placeFile().toString());
        return new StartingVoter(claim, clusterName, listed, voters, log, directory);
    }

    private static List<VoterSeat> seats(LogEntryProto entry) {
        return ProtoUtils.toRaftPeers(entry.getConfigurationEntry().getPeersList()).stream()
                .map(RatisIds::seat)
                .toList();
    }
}
