package lock;

import io.muster.Muster;
import io.muster.error.MusterException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.lockmanager.DistributedLock;
import org.apache.activemq.artemis.lockmanager.DistributedLockManager;
import org.apache.activemq.artemis.lockmanager.MutableLong;
import org.jspecify.annotations.Nullable;

/** The class that broker.xml names. Its properties are Muster's config keys. Thread-safe. */
public final class MusterLockManager implements DistributedLockManager {
    /** By config. Artemis replaces its lock manager at each change of role, but a voter must keep running, so a member ends with its JVM. */
    private static final Map<Map<String, String>, Muster> MEMBERS = new ConcurrentHashMap<>();

    private final Map<String, String> keys;
    private final Map<String, MusterLock> locks = new HashMap<>();
    /** Null while this manager is stopped. */
    private @Nullable Muster muster;

    public MusterLockManager(Map<String, String> keys) {
        Activation.checkVersion();
        this.keys = Map.copyOf(keys);
    }

    @Override
    public void start() throws InterruptedException, ExecutionException {
        if (!start(-1, TimeUnit.SECONDS)) {
            throw new ExecutionException("Muster has stopped in this process.", null);
        }
    }

    /** Waits until the cluster has admitted this process. A negative timeout means no limit. */
    @Override
    public boolean start(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException {
        Muster member;
        try {
            member = MEMBERS.computeIfAbsent(keys, MusterLockManager::join);
        } catch (MusterException e) {
            throw new ExecutionException(e.getMessage(), e);
        }
        if (!member.awaitUnfenced(Duration.ofNanos(timeout < 0 ? Long.MAX_VALUE : unit.toNanos(timeout)))) {
            return false;
        }
        synchronized (this) {
            muster = member;
        }
        return true;
    }

    private static Muster join(Map<String, String> keys) {
        Muster.Builder builder = Muster.builder();
        keys.forEach(builder::set);
        return builder.join();
    }

    @Override
    public synchronized boolean isStarted() {
        return muster != null;
    }

    @Override
    public synchronized void stop() {
        muster = null;
        locks.values().forEach(MusterLock::close);
        locks.clear();
    }

    @Override
    public DistributedLock getDistributedLock(String id) {
        return lock(id);
    }

    @Override
    public MutableLong getMutableLong(String id) {
        return new ActivationSequence(id, this);
    }

    /** The same instance until it is closed. */
    synchronized MusterLock lock(String id) {
        if (muster == null) {
            throw new IllegalStateException("The lock manager is not started.");
        }
        MusterLock lock = locks.get(id);
        if (lock == null || lock.isClosed()) {
            lock = new MusterLock(id, muster);
            locks.put(id, lock);
        }
        return lock;
    }

    /** The listener is never called: a passive backup has nothing to lose, so it keeps replicating without a quorum. */
    @Override
    public void addUnavailableManagerListener(UnavailableManagerListener listener) {}

    @Override
    public void removeUnavailableManagerListener(UnavailableManagerListener listener) {}
}
