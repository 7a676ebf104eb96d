package io.muster.quorum.admission;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.storage.DurableFiles;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.wire.RatisIds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * This voter's record, on its own disk, of what the other voters announced. A voter whose directory has lost data is
 * detected by this record. The latest start of each voter is fsynced before the reply is sent. Its position is written
 * with each message but not fsynced: it survives this process, and after a power cut it may be older, which makes it a
 * weaker check but never a wrong one. Thread-safe.
 */
final class VoterNotes {
    private static final SafeLogger LOG = SafeLogger.of(VoterNotes.class);

    private final Path seen;
    private final Path marks;

    /** By Raft id, because an earlier one stays a voter until its replacement commits. */
    private final Map<String, VoterClaim> known = new LinkedHashMap<>();

    /** @throws MusterException CORRUPT if the record cannot be read */
    VoterNotes(Path seen, Path marks, String clusterId) {
        this.seen = seen;
        this.marks = marks;
        try {
            if (Files.exists(seen)) {
                for (String line : Files.readAllLines(seen)) {
                    String[] part = line.split(" ");
                    String raftId = part.length > 4 ? part[4] : part[0];
                    known.put(
                            raftId,
                            new VoterClaim(
                                    Integer.parseInt(part[0]),
                                    clusterId,
                                    part[1],
                                    Long.parseLong(part[2]),
                                    part[3],
                                    VoterPosition.NONE,
                                    raftId,
                                    0,
                                    false));
                }
            }
        } catch (IOException | RuntimeException e) {
            throw new MusterException(
                    ErrorCode.CORRUPT,
                    seen + " cannot be read (" + e
                            + "). This file records the starts of the other voters. Restore the directory to its state when the node "
                            + "last stopped.",
                    e);
        }
        readMarks();
    }

    private void readMarks() {
        try {
            if (Files.exists(marks)) {
                for (String line : Files.readAllLines(marks)) {
                    String[] part = line.split(" ");
                    var reached = new VoterPosition(
                            Long.parseLong(part[2]), Long.parseLong(part[3]), Long.parseLong(part[4]));
                    known.replaceAll((raftId, claim) -> claim.directoryId().equals(part[1])
                                    && part.length == 6
                                    && (part[5].equals(".") || part[5].equals(raftId + "."))
                            ? claim.withReached(claim.reached().furthest(reached))
                            : claim);
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.info(
                    "Ignored the last known positions of the other voters in {}, because the file cannot be read: {}",
                    marks,
                    e.toString());
        }
    }

    /** The latest claim under this Raft id, or else of its node; empty if that node never announced that it takes part. */
    synchronized Optional<VoterClaim> of(String raftId) {
        return Optional.ofNullable(known.get(raftId))
                .or(() -> known.values().stream()
                        .filter(claim -> RatisIds.areOfOneNode(claim.raftId(), raftId))
                        .reduce((earlier, later) -> later));
    }

    /**
     * Records that a voter takes part, unless that contradicts what is known. On return the record is on disk.
     *
     * @return what was known before
     */
    synchronized Optional<VoterClaim> note(VoterClaim claim) throws IOException {
        VoterClaim before = known.get(claim.raftId());
        if (before != null && !claim.forgets(before).isEmpty()) {
            return Optional.of(before);
        }
        VoterClaim now =
                before == null ? claim : claim.withReached(claim.reached().furthest(before.reached()));
        known.remove(claim.raftId());
        known.put(claim.raftId(), now);
        if (before == null || before.start() != now.start()) {
            DurableFiles.write(seen, bytes(false));
        }

        if (before == null || !before.reached().equals(now.reached())) {
            Files.write(marks, bytes(true));
        }
        return Optional.ofNullable(before);
    }

    private byte[] bytes(boolean reached) {
        var text = new StringBuilder();
        for (VoterClaim claim : known.values()) {
            text.append(claim.nodeId()).append(' ').append(claim.directoryId());
            VoterPosition at = claim.reached();
            text.append(
                    reached
                            ? " " + at.term() + " " + at.lastTerm() + " " + at.lastIndex() + " " + claim.raftId() + "."
                            : " " + claim.start() + " " + claim.run() + " " + claim.raftId());
            text.append('\n');
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }
}
