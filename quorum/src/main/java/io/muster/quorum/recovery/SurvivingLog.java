package io.muster.quorum.recovery;

import io.muster.error.MusterException;
import io.muster.log.v1.LogEntry;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.LogListener;
import io.muster.metadata.log.Replica;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.durability.StartChecks;
import io.muster.quorum.files.RaftFiles;
import io.muster.quorum.files.RatisLogReader;
import io.muster.quorum.files.RatisLogReader.Item;
import io.muster.quorum.wire.RatisIds;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The log on one disk, read to its end. Its last entries need not be committed: where the majority is lost, nobody can tell any more, and
 * whatever was acknowledged may be among them.
 *
 * @param generation the generation of the quorum that it belongs to
 * @param reached the position of term and log; of several disks, the one that is furthest holds every change that one of them holds
 * @param voters who votes, as this disk knows them
 * @param image the state after the last entry
 * @param damage why a node would not start on it; empty if it would
 */
public record SurvivingLog(
        long generation, VoterPosition reached, List<VoterSeat> voters, MetadataImage image, Optional<String> damage) {
    private static final LogListener NOBODY = new LogListener() {
        @Override
        public void onApplied(Applied applied, long term) {}

        @Override
        public void onImageReplaced(MetadataImage image) {}
    };

    /**
     * Reads the newest log that there is: a node that heard of a recovered quorum has an empty one of that, beside its old one. Changes no
     * file.
     *
     * @param storage open, so that no node uses it; its voter's files are those of that log from now on
     * @throws MusterException CORRUPT if the log is damaged before its end
     */
    public static SurvivingLog read(StorageDirectory storage) {
        for (long generation : storage.generations()) {
            storage.enterGeneration(generation);
            if (!RaftFiles.isBlank(storage.raftDirectory())) {
                break;
            }
        }
        Reader reader = new Reader();
        RatisLogReader.readLogWhile(storage.raftDirectory(), reader::take);
        return new SurvivingLog(
                storage.generation(),
                reader.reached(storage),
                StartChecks.votersOnDisk(storage).stream().map(RatisIds::seat).toList(),
                reader.replica.image(),
                damage(storage));
    }

    /** The {@link MetadataImage#logId} of the voter's present files; empty if they hold no batch. Reads up to the first one. */
    public static OptionalLong logId(StorageDirectory storage) {
        Reader reader = new Reader();
        if (!RaftFiles.isBlank(storage.raftDirectory())) {
            RatisLogReader.readLogWhile(
                    storage.raftDirectory(),
                    item -> reader.take(item) && reader.replica.image().nextOffset() == 0);
        }
        MetadataImage first = reader.replica.image();
        return first.nextOffset() == 0 ? OptionalLong.empty() : OptionalLong.of(first.logId());
    }

    private static Optional<String> damage(StorageDirectory storage) {
        try {
            StartChecks.check(storage);
            return Optional.empty();
        } catch (MusterException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Replays the log as a voter does. */
    private static final class Reader {
        private final Replica replica = new Replica(MetadataImage.EMPTY, NOBODY);
        private long term;
        private long index = -1;

        boolean take(Item item) {
            switch (item) {
                case Item.Snapshot snapshot -> {
                    replica.replace(snapshot.image());
                    at(snapshot.term(), snapshot.index());
                }
                case Item.Entry entry -> {
                    apply(entry.term(), entry.entry());
                    at(entry.term(), entry.index());
                }
                case Item.Configuration configuration -> at(configuration.term(), configuration.index());
                case Item.Metadata metadata -> at(metadata.term(), metadata.index());
                case Item.UnfinishedTail _ -> {}
            }
            return true;
        }

        private void apply(long entryTerm, LogEntry entry) {
            replica.apply(entryTerm, entry);
        }

        private void at(long newTerm, long newIndex) {
            term = newTerm;
            index = newIndex;
        }

        VoterPosition reached(StorageDirectory storage) {
            return new VoterPosition(Math.max(term, StartChecks.term(storage)), term, index);
        }
    }
}
