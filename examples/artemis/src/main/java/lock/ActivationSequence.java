package lock;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.agent.Ownership;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.apache.activemq.artemis.lockmanager.MutableLong;
import org.apache.activemq.artemis.lockmanager.UnavailableStateException;
import org.jspecify.annotations.Nullable;

/** The number that tells which journal is current: the checkpoint of the lock with the same id, as decimal text. Only the holder can set it. */
record ActivationSequence(String id, MusterLockManager manager) implements MutableLong {
    @Override
    public String getMutableLongId() {
        return id;
    }

    /** Never stale: a broker that reads an older sequence than its own moves its journal aside. */
    @Override
    public long get() throws UnavailableStateException {
        MusterLock lock = manager.lock(id);
        Optional<Ownership> ownership = lock.ownership();
        Optional<byte[]> value = ownership.isPresent() ? ownership.get().checkpoint() : await(lock.readCheckpoint());
        String text = value.map(bytes -> new String(bytes, UTF_8)).orElse("0");
        try {
            return Long.parseLong(text.strip());
        } catch (NumberFormatException e) {
            throw new IllegalStateException(
                    "The activation sequence of " + id + " is no number. Correct it with 'muster checkpoints set'.", e);
        }
    }

    @Override
    public void set(long value) throws UnavailableStateException {
        MusterLock lock = manager.lock(id);
        Ownership ownership = lock.ownership()
                .orElseThrow(() -> new UnavailableStateException("This broker does not hold the lock " + id + "."));
        try {
            await(ownership.saveCheckpoint(Long.toString(value).getBytes(UTF_8)));
        } catch (UnavailableStateException e) {
            // The backup may still count as current, and Artemis would acknowledge without it until it has stopped.
            lock.abandon();
            throw e;
        }
    }

    private static <T extends @Nullable Object> T await(CompletionStage<T> reply) throws UnavailableStateException {
        try {
            return reply.toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw new UnavailableStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableStateException(e);
        }
    }

    @Override
    public void close() {}
}
