package ha;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.agent.Ownership;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.flink.core.fs.FSDataOutputStream;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.persistence.PossibleInconsistentStateException;
import org.apache.flink.util.InstantiationUtil;
import org.apache.flink.util.function.FunctionWithException;
import org.apache.flink.util.function.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A fenced map of any size, for one ownership. Each version is a new file in Flink's shared storage, and the partition's checkpoint names
 * the current one. A former owner can still write files, but cannot commit their names. Thread-safe.
 */
final class Manifest {
    private static final Logger LOG = LoggerFactory.getLogger(Manifest.class);

    /** An empty map has no file, so the storage may be deleted after Flink's cleanup. */
    private static final String NO_FILE = "";

    private final Ownership ownership;
    private final Path directory;
    private String file;
    private TreeMap<String, Serializable> entries;
    private CompletableFuture<?> lastCommit = CompletableFuture.completedFuture(null);

    Manifest(Ownership ownership, Path directory) throws IOException {
        this.ownership = ownership;
        this.directory = directory;
        file = ownership.checkpoint().map(name -> new String(name, UTF_8)).orElse(NO_FILE);
        entries = file.isEmpty() ? new TreeMap<>() : read(new Path(directory, file));
    }

    Path directory() {
        return directory;
    }

    synchronized @Nullable Serializable get(String key) {
        return entries.get(key);
    }

    /** The keys with this prefix, in order and without it. */
    synchronized List<String> names(String prefix) {
        return entries.keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> key.substring(prefix.length()))
                .toList();
    }

    void removeAll(String prefix) throws Exception {
        change(all -> all.keySet().removeIf(key -> key.startsWith(prefix)));
    }

    /**
     * Applies an edit, and returns its result when it is committed. Concurrent changes may share a commit, and an edit without effect needs none.
     *
     * @throws PossibleInconsistentStateException if the change may be committed. Flink then keeps the state that it refers to
     * @throws Exception if nothing was changed, for example because the ownership has ended
     */
    <T extends @Nullable Object> T change(FunctionWithException<Map<String, Serializable>, T, Exception> edit)
            throws Exception {
        T result;
        String replaced;
        CompletableFuture<?> commit;
        synchronized (this) {
            TreeMap<String, Serializable> edited = new TreeMap<>(entries);
            result = edit.apply(edited);
            if (edited.equals(entries) && lastCommit.isDone() && !lastCommit.isCompletedExceptionally()) {
                return result;
            }
            replaced = file;
            file = ownership.guard(() -> edited.isEmpty() ? NO_FILE : write(edited));
            entries = edited;
            commit = ownership.saveCheckpoint(file.getBytes(UTF_8)).toCompletableFuture();
            lastCommit = commit;
        }
        try {
            commit.get();
        } catch (ExecutionException e) {
            throw new PossibleInconsistentStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PossibleInconsistentStateException(e);
        }
        if (!replaced.isEmpty()) {
            Path obsolete = new Path(directory, replaced);
            cleanUp(() -> obsolete.getFileSystem().delete(obsolete, false));
        }
        return result;
    }

    private static TreeMap<String, Serializable> read(Path path) throws IOException {
        try (InputStream in = path.getFileSystem().open(path)) {
            return InstantiationUtil.deserializeObject(in, Manifest.class.getClassLoader());
        } catch (IOException | ClassNotFoundException e) {
            throw new IOException(
                    "Cannot read " + path
                            + ". All job managers must share high-availability.storageDir. If the file is lost, set or clear the checkpoint of "
                            + Election.RESOURCE + "/0.",
                    e);
        }
    }

    /** Like Flink for the files that the entries point to, this relies on the storage to make a closed file durable. */
    private String write(TreeMap<String, Serializable> version) throws IOException {
        Path path = new Path(directory, "manifest-" + UUID.randomUUID());
        try (FSDataOutputStream out = path.getFileSystem().create(path, FileSystem.WriteMode.NO_OVERWRITE)) {
            out.write(InstantiationUtil.serializeObject(version));
        }
        return path.getName();
    }

    /** Deletes a file after a commit. It must not throw: Flink would take the change for a failed one, and discard its state. */
    static void cleanUp(ThrowingRunnable<Exception> deletion) {
        try {
            deletion.run();
        } catch (Exception e) {
            LOG.warn("Could not delete an obsolete file from high-availability.storageDir.", e);
        }
    }
}
