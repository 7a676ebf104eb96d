package lock;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.artemis.core.replication.ReplicationManager;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ActiveMQServer.SERVER_STATE;
import org.apache.activemq.artemis.core.server.impl.ActiveMQServerImpl;
import org.apache.activemq.artemis.core.server.impl.ReplicationPrimaryActivation;
import org.apache.activemq.artemis.lockmanager.DistributedLock.UnavailableLockListener;
import org.jspecify.annotations.Nullable;

/**
 * The broker that holds a lock. Artemis does not give a lock manager its server, so this reads three private fields of the lock's listener.
 * A release of Artemis without them does not start.
 */
record Activation(ReplicationPrimaryActivation primary) {
    private static final VarHandle SERVER = field("activeMQServer", ActiveMQServerImpl.class);
    private static final VarHandle REPLICATION = field("replicationManager", ReplicationManager.class);
    private static final VarHandle STOPPING = field("stoppingServer", AtomicBoolean.class);

    /** Initializes this class, which finds the fields or throws. */
    static void checkVersion() {}

    private static VarHandle field(String name, Class<?> type) {
        try {
            return MethodHandles.privateLookupIn(ReplicationPrimaryActivation.class, MethodHandles.lookup())
                    .findVarHandle(ReplicationPrimaryActivation.class, name, type);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "MusterLockManager cannot guard this release of Artemis. Use the one that it was built for.", e);
        }
    }

    static Activation of(UnavailableLockListener listener) {
        if (listener instanceof ReplicationPrimaryActivation primary) {
            return new Activation(primary);
        }
        throw new IllegalArgumentException("MusterLockManager cannot guard "
                + listener.getClass().getName() + ". Use it only in <replication> of <ha-policy>.");
    }

    ActiveMQServer server() {
        return (ActiveMQServer) SERVER.get(primary);
    }

    /** False as soon as Artemis has decided to stop. The server's state shows that only later. */
    boolean isServing() {
        return server().getState() == SERVER_STATE.STARTED && !((AtomicBoolean) STOPPING.get(primary)).get();
    }

    /**
     * The link to the backup. After a failure, Artemis clears it when it has raised the activation sequence, or has decided to stop. The getter
     * would block an I/O thread, because Artemis holds its monitor throughout a failback.
     */
    @Nullable
    ReplicationManager replication() {
        return (ReplicationManager) REPLICATION.getVolatile(primary);
    }

    /** Returns at once. Artemis logs the event as an error, so a broker that is already stopping does not get it. */
    void stopServer() {
        SERVER_STATE state = server().getState();
        if (state != SERVER_STATE.STOPPING && state != SERVER_STATE.STOPPED) {
            primary.onUnavailableLockEvent();
        }
    }
}
