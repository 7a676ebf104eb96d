package io.muster.quorum.recovery;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.metadata.storage.DurableFiles;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.durability.RaftMeta;
import io.muster.quorum.durability.StartChecks;
import io.muster.quorum.files.DiskFailure;
import io.muster.quorum.files.DivergedLogs;
import io.muster.quorum.files.VoterMilestones;
import io.muster.quorum.wire.RatisIds;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Writes the files with which a voter begins a new generation of the quorum, alone; others are added to it while it runs. It is a new Raft
 * group under a new Raft id, so no voter of the old one can reach it. The old files stay as they are, and count until the last step: a
 * crash at any moment leaves either the old quorum or the whole new one. Stateless.
 */
public final class NewQuorum {
    /** So far the term rises, above any that the lost voters may have reached. */
    private static final long TERMS = 1000;

    private NewQuorum() {}

    /**
     * Begins it in a directory that no node uses.
     *
     * @param endpoint where other voters will reach this one, "host:port"
     * @param image what is left of the generation before
     * @param at the position of that image
     * @param generation the new one, above every other that a node may know
     * @throws MusterException FAILED_PRECONDITION if the disk fails; the directory is as before
     */
    public static void begin(
            StorageDirectory storage, String endpoint, MetadataImage image, VoterPosition at, long generation) {
        String raftId = RatisIds.newcomer(storage.identity().nodeId());
        Path former = storage.raftDirectory();
        try {
            storage.prepareGeneration(generation);
            Path current = StartChecks.current(storage);
            Path group = DurableFiles.parentOf(current);
            long index = Math.max(0, at.lastIndex());
            MetadataImage first =
                    Generation.begin(generation, image, storage.identity().clusterId());
            writeSnapshot(group.resolve("sm"), first, at.lastTerm(), index);
            writeCurrent(current, RatisIds.peer(raftId, endpoint), Math.max(at.term(), at.lastTerm()), index);
            VoterMilestones milestones = new VoterMilestones(storage);
            milestones.markAdded(raftId);
            milestones.markBootstrapped(first.logId());
            storage.noteGeneration(generation);
            DivergedLogs.unmark(former);
        } catch (IOException e) {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, DiskFailure.sentence(storage.path(), e), e);
        }
    }

    private static void writeSnapshot(Path directory, MetadataImage image, long term, long index) throws IOException {
        DurableFiles.createDirectories(directory);
        Path file = directory.resolve("snapshot." + term + "_" + index);
        SnapshotFile.write(image, file);
        MD5FileUtil.saveMD5File(file.toFile(), MD5FileUtil.computeMd5ForFile(file.toFile()));
        DurableFiles.syncDirectory(directory);
    }

    /** As Ratis writes them: term and vote, and the configuration. */
    private static void writeCurrent(Path directory, RaftPeer self, long lastTerm, long index) throws IOException {
        DurableFiles.createDirectories(directory);
        new RaftMeta(lastTerm + TERMS, "").write(directory);
        LogEntryProto configuration = LogEntryProto.newBuilder()
                .setTerm(lastTerm)
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder().addPeers(self.getRaftPeerProto()))
                .build();
        DurableFiles.write(directory.resolve(StartChecks.CONFIGURATION), configuration.toByteArray());
    }
}
