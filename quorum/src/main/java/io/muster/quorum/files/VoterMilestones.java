package io.muster.quorum.files;

import io.muster.metadata.storage.DurableFiles;
import io.muster.metadata.storage.StorageDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Permanent facts about a voter in its storage directory: that the others admitted it, and that its log holds committed
 * entries. Thread-safe.
 */
public final class VoterMilestones {
    private final StorageDirectory storage;

    public VoterMilestones(StorageDirectory storage) {
        this.storage = storage;
    }

    /** True once an entry was committed on this directory, in this process or an earlier one. */
    public boolean wasBootstrapped() {
        return Files.exists(storage.bootstrappedMark());
    }

    /**
     * Records permanently that an entry was committed here.
     *
     * @param logId the id of the metadata log; 0 until its first batch is applied
     */
    public void markBootstrapped(long logId) throws IOException {
        if (!wasBootstrapped() || (logId != 0 && logId != logId().orElse(0))) {
            DurableFiles.write(storage.bootstrappedMark(), (logId + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    /** The log id in that record. Empty if it has none, as before 0.3.0, or cannot be read: the log itself has the id too. */
    public OptionalLong logId() {
        try {
            return OptionalLong.of(
                    Long.parseLong(Files.readString(storage.bootstrappedMark()).strip()));
        } catch (IOException | NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /** For a voter that was never admitted: the directories on which it has seen a log of its cluster, by node id. */
    public Map<Integer, String> logHolders() {
        VoterProperties properties = properties();
        return properties.stage() == VoterProperties.Stage.NEW ? properties.directories() : Map.of();
    }

    /** Records those directories, and that this voter has not voted. */
    public void markLogHolders(Map<Integer, String> directories) throws IOException {
        if (!directories.isEmpty() || Files.exists(storage.voterProperties())) {
            write(new VoterProperties(VoterProperties.Stage.NEW, directories, ""));
        }
    }

    /** Directory ids of the other initial voters, by node id, recorded when this voter was admitted; empty before. */
    public Map<Integer, String> knownDirectories() {
        return wasAdmitted() ? properties().directories() : Map.of();
    }

    /** True once this voter was admitted to the quorum. */
    public boolean wasAdmitted() {
        return properties().stage() != VoterProperties.Stage.NEW;
    }

    /** True once enough of the other voters have recorded that this one takes part. */
    public boolean hasJoined() {
        return wasAdmitted() && properties().stage() != VoterProperties.Stage.JOINING;
    }

    /**
     * False if this voter was admitted by a version that kept no records of other voters; a missing record then proves
     * nothing.
     */
    public boolean notesVoters() {
        return properties().stage() != VoterProperties.Stage.UNKNOWN;
    }

    /** Records permanently that this voter was admitted, and which directories the other voters had. */
    public void markAdmitted(Map<Integer, String> directories) throws IOException {
        write(new VoterProperties(VoterProperties.Stage.JOINING, directories, ""));
    }

    /** Records permanently that enough of the other voters have recorded this one. */
    public void markJoined() throws IOException {
        write(new VoterProperties(
                VoterProperties.Stage.JOINED, knownDirectories(), properties().raftId()));
    }

    /** Records permanently that this voter takes part under a Raft id of its own, because it was added later. */
    public void markAdded(String raftId) throws IOException {
        write(new VoterProperties(VoterProperties.Stage.JOINED, Map.of(), raftId));
    }

    /** The Raft id of a voter that was added later; empty for an initial voter, and before it takes part. */
    public Optional<String> addedAs() {
        return Optional.of(properties().raftId()).filter(id -> !id.isEmpty());
    }

    private VoterProperties properties() {
        return VoterProperties.read(storage.voterProperties());
    }

    private void write(VoterProperties properties) throws IOException {
        DurableFiles.write(storage.voterProperties(), properties.format().getBytes(StandardCharsets.UTF_8));
    }
}
