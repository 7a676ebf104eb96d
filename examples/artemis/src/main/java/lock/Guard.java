package lock;

import java.util.function.BooleanSupplier;
import lock.GuardedWrites.Verdict;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.replication.ReplicationManager;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConnectionPlugin;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the broker may write to its clients. Artemis alone acknowledges messages that the next active broker lacks:
 *
 * <ul>
 *   <li>from the loss of the lock until it has stopped, for example after a pause;
 *   <li>from the loss of its backup until it has raised the activation sequence. If it is cut off, that never succeeds.
 * </ul>
 */
final class Guard implements ActiveMQServerConnectionPlugin {
    private final Activation activation;
    private final BooleanSupplier isOwner;
    /** Kept during a stop, because a stopping broker drops a failed link without raising the sequence. */
    private volatile @Nullable ReplicationManager lastLink;

    Guard(Activation activation, BooleanSupplier isOwner) {
        this.activation = activation;
        this.isOwner = isOwner;
    }

    /** The handler is next to the socket, so it covers every protocol. */
    @Override
    public void afterCreateConnection(RemotingConnection connection) throws ActiveMQException {
        if (!(connection.getTransportConnection() instanceof NettyConnection netty)) {
            throw new ActiveMQException("MusterLockManager cannot guard an in-VM connection. Connect with tcp://.");
        }
        netty.getNettyChannel().pipeline().addFirst(new GuardedWrites(this::verdict));
    }

    private Verdict verdict() {
        ReplicationManager link = activation.replication();
        boolean isServing = activation.isServing();
        if (link != null || isServing) {
            lastLink = link;
        } else {
            link = lastLink;
        }
        if (!isOwner.getAsBoolean()) {
            return Verdict.CLOSE;
        }
        if (link == null || isConnected(link)) {
            return Verdict.SEND;
        }
        return isServing ? Verdict.WAIT : Verdict.CLOSE;
    }

    private static boolean isConnected(ReplicationManager link) {
        RemotingConnection connection = link.getBackupTransportConnection();
        return link.isStarted()
                && connection != null
                && connection.getTransportConnection().isOpen();
    }
}
