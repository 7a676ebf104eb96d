package ha;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.runtime.persistence.IntegerResourceVersion;
import org.apache.flink.runtime.persistence.PossibleInconsistentStateException;
import org.apache.flink.runtime.persistence.StateHandleStore;
import org.apache.flink.runtime.persistence.filesystem.FileSystemStateStorageHelper;
import org.apache.flink.runtime.state.RetrievableStateHandle;
import org.apache.flink.util.function.ThrowingConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Pointers to the files of plans, applications or Flink's checkpoints, under one prefix of the manifest. Only the leader can write, so
 * there are no locks or versions.
 *
 * @param retained an addition also removes the lowest names beyond this number. Flink removes those checkpoints next, and so needs one
 *     commit in place of two
 */
record Handles<T extends Serializable>(Manifest manifest, String prefix, int retained)
        implements StateHandleStore<T, IntegerResourceVersion> {
    Handles(Manifest manifest, String prefix) {
        this(manifest, prefix, Integer.MAX_VALUE);
    }

    @Override
    public RetrievableStateHandle<T> addAndLock(String name, T state) throws Exception {
        List<Serializable> subsumed = new ArrayList<>();
        RetrievableStateHandle<T> added = store(
                state,
                handle -> manifest.change(entries -> {
                    if (entries.containsKey(key(name))) {
                        throw new AlreadyExistException(key(name));
                    }
                    List<String> earlier = getAllHandles();
                    for (int oldest = 0; earlier.size() - oldest >= retained; oldest++) {
                        subsumed.add(entries.remove(key(earlier.get(oldest))));
                    }
                    return entries.put(key(name), handle);
                }));
        subsumed.forEach(Handles::discard);
        return added;
    }

    @Override
    public void replace(String name, IntegerResourceVersion version, T state) throws Exception {
        RetrievableStateHandle<T> replaced = getAndLock(name);
        store(state, handle -> manifest.change(entries -> entries.put(key(name), handle)));
        discard(replaced);
    }

    /** Writes the state to a file and commits its handle. Deletes the file only if the handle is certainly not committed. */
    private RetrievableStateHandle<T> store(T state, ThrowingConsumer<RetrievableStateHandle<T>, Exception> commit)
            throws Exception {
        RetrievableStateHandle<T> handle =
                new FileSystemStateStorageHelper<T>(manifest.directory(), "state-").store(state);
        try {
            commit.accept(handle);
            return handle;
        } catch (PossibleInconsistentStateException e) {
            throw e;
        } catch (Exception e) {
            discard(handle);
            throw e;
        }
    }

    @Override
    public IntegerResourceVersion exists(String name) {
        return manifest.get(key(name)) == null
                ? IntegerResourceVersion.notExisting()
                : IntegerResourceVersion.valueOf(0);
    }

    @Override
    @SuppressWarnings("unchecked") // a prefix has handles of one type
    public RetrievableStateHandle<T> getAndLock(String name) throws NotExistException {
        Serializable handle = manifest.get(key(name));
        if (handle == null) {
            throw new NotExistException(key(name));
        }
        return (RetrievableStateHandle<T>) handle;
    }

    @Override
    public List<Tuple2<RetrievableStateHandle<T>, String>> getAllAndLock() throws NotExistException {
        List<Tuple2<RetrievableStateHandle<T>, String>> all = new ArrayList<>();
        for (String name : getAllHandles()) {
            all.add(Tuple2.of(getAndLock(name), name));
        }
        return all;
    }

    @Override
    public List<String> getAllHandles() {
        return manifest.names(prefix);
    }

    @Override
    public boolean releaseAndTryRemove(String name) throws Exception {
        discard(manifest.<@Nullable Serializable>change(entries -> entries.remove(key(name))));
        return true;
    }

    private static void discard(@Nullable Serializable removed) {
        if (removed instanceof RetrievableStateHandle<?> handle) {
            Manifest.cleanUp(handle::discardState);
        }
    }

    @Override
    public void clearEntries() throws Exception {
        manifest.removeAll(prefix);
    }

    @Override
    public void release(String name) {}

    @Override
    public void releaseAll() {}

    /** Flink formats names with a leading slash, and parses them without it. */
    private String key(String name) {
        return prefix + name.replace("/", "");
    }
}
