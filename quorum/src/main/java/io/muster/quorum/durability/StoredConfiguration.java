package io.muster.quorum.durability;

import io.muster.metadata.storage.DurableFiles;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.files.RaftFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Protects the file that lists the voters. If Ratis fails to write it, it replaces the file with an empty one, and it has no hook before that
 * write. So each write is verified afterwards, and a copy holds the last voters that were stored. Thread-safe.
 */
final class StoredConfiguration {
    private static final String COPY = StartChecks.CONFIGURATION + ".copy";

    private final Path file;
    private final Path copy;
    private final CommittedMark mark;
    private RaftConfigurationProto copied;

    /** Updates the copy, so it must be created before the mark is written. */
    StoredConfiguration(StorageDirectory storage, CommittedMark mark) throws IOException {
        this.file = fileOf(storage);
        this.copy = file.resolveSibling(COPY);
        this.mark = mark;
        this.copied = read(copy).getConfigurationEntry();
        if (Files.exists(file)) {
            keep(read(file));
        }
    }

    private static Path fileOf(StorageDirectory storage) {
        return StartChecks.current(storage).resolve(StartChecks.CONFIGURATION);
    }

    /** The file that holds the voters: the copy, which may not exist, if a failed write has emptied the original. */
    static Path readable(StorageDirectory storage) throws IOException {
        Path file = fileOf(storage);
        if (!RaftFiles.isEmptied(file)) {
            return file;
        }
        CommittedMark.Content mark = CommittedMark.read(storage.committedMark());
        Path copy = file.resolveSibling(COPY);
        boolean isFirstWrite = !mark.configured() && Files.notExists(copy);
        return mark.recorded() || isFirstWrite ? copy : file;
    }

    /** Reverts a failed write. Call it before Ratis opens the directory. */
    static void repair(StorageDirectory storage) throws IOException {
        Path file = fileOf(storage);
        Path readable = readable(storage);
        if (Files.notExists(readable)) {
            Files.deleteIfExists(file);
        } else if (!readable.equals(file)) {
            DurableFiles.write(file, Files.readAllBytes(readable));
        }
    }

    /** Ratis has tried to store this entry. If this fails too, the voter must stop, and starts again with the previous voters. */
    synchronized void verify(LogEntryProto entry) throws IOException {
        LogEntryProto found = read(file);
        if (found.hasConfigurationEntry()
                && (found.getIndex() > entry.getIndex()
                        || found.getConfigurationEntry().equals(entry.getConfigurationEntry()))) {
            keep(found);
            return;
        }
        store(entry);
    }

    /** Avoids Ratis's temporary file, which another thread may rename at any time. */
    synchronized void store(LogEntryProto entry) throws IOException {
        Path next = file.resolveSibling(StartChecks.CONFIGURATION + ".next");
        DurableFiles.write(next, entry.toByteArray());
        DurableFiles.publish(next, file);
        keep(entry);
    }

    /** Each term repeats the configuration, which costs no write. The copy's directory sync also covers Ratis's rename. */
    private void keep(LogEntryProto entry) throws IOException {
        if (!entry.getConfigurationEntry().equals(copied)) {
            DurableFiles.write(copy, entry.toByteArray());
            copied = entry.getConfigurationEntry();
        }
        mark.configured();
    }

    /** An empty entry if the file is missing or damaged. */
    static LogEntryProto read(Path file) throws IOException {
        try {
            return LogEntryProto.parseFrom(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
        } catch (InvalidProtocolBufferException damaged) {
            return LogEntryProto.getDefaultInstance();
        }
    }
}
