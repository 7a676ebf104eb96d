package io.muster.voter.peers;

import io.muster.client.transport.Channels;
import io.muster.controller.liveness.DeathRule;
import io.muster.controller.liveness.Dialled;
import io.muster.controller.rpc.session.TcpDialer;
import io.muster.logging.SafeLogger;
import io.muster.net.HostLookup;
import io.muster.net.HostPort;
import io.muster.task.Threads;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects on a following voter that the leader's process is dead, before the election timeout. Has one thread.
 *
 * <p>The process counts as dead when three signs agree. It has ended its Raft connections to this voter and has not reconnected
 * since. Its gRPC listener refuses connections, at every address where this process has answered and at every address its host name
 * has now. Its Raft port refuses connections too. A firewall or a proxy may refuse connections while the process lives, but that is
 * only one of the three. Silence is no sign.
 *
 * <p>The result is kept, because the next controller needs it: it has no session with that node that could end.
 */
public final class LeaderWatch implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(LeaderWatch.class);
    private static final long LOOK_MS = 100;
    /** Pause while a signal would tell of any change. Ratis gives none when it forgets its leader, which needs no action here. */
    private static final long LOOK_SETTLED_MS = 5_000;
    /** Pause while the connection is broken. */
    private static final long LOOK_BROKEN_MS = 10;

    private static final int TIMEOUT_MS = 300;
    /** If a listener is unreachable for longer without proof of death, it may have moved, and is looked up again. */
    private static final long BROKEN_NS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final Channels channels;
    private final int selfId;
    private final String clusterId;
    private final Quorum quorum;
    private final Semaphore news = new Semaphore(0);
    private final Thread thread = Threads.daemon("muster-leader-watch", this::run);
    private final Map<Integer, String> gone = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** The process that is watched now. It stays until it is proved dead, even if it no longer leads. */
    private @Nullable Watched watched;

    /** The quorum as this voter sees it. Nothing here blocks. */
    public interface Quorum {
        /** The leader as this voter knows it; -1 for none. */
        int leaderId();

        /** The gRPC listener of a voter, if it is known. */
        Optional<HostPort> listenerOf(int voter);

        /** The Raft listener of a voter; empty if the node is none. */
        Optional<HostPort> raftOf(int voter);

        /** True if the voter has ended its Raft connections to this one and has not reconnected since. */
        boolean hasHungUp(int voter);

        /**
         * The leader's process is dead. May be called again for the same process.
         *
         * @param stillGone checks every sign again; blocks
         */
        void leaderIsGone(int leader, BooleanSupplier stillGone);
    }

    private static final class Watched {
        final int id;
        final VerifiedListener listener;
        long connectedNs;
        /** At the last check. The end of that connection is signalled. */
        boolean wasConnected;

        Watched(int id, VerifiedListener listener) {
            this.id = id;
            this.listener = listener;
            this.connectedNs = System.nanoTime();
        }
    }

    /**
     * @param channels connects to the leader
     * @param selfId this voter
     */
    public LeaderWatch(Channels channels, int selfId, String clusterId, Quorum quorum) {
        this.channels = channels;
        this.selfId = selfId;
        this.clusterId = clusterId;
        this.quorum = quorum;
    }

    /** Call it once. */
    public void start() {
        thread.start();
    }

    /** True if this process of the node was proved dead. Never blocks. */
    public boolean isGone(int node, String incarnation) {
        return incarnation.equals(gone.get(node));
    }

    /** Tells it that the leader has changed. Never blocks. */
    public void wake() {
        news.release();
    }

    private void run() {
        long waitMs = LOOK_MS;
        while (!closed) {
            try {
                if (news.tryAcquire(waitMs, TimeUnit.MILLISECONDS)) {
                    news.drainPermits();
                }
                waitMs = !look() ? LOOK_BROKEN_MS : isSettled() ? LOOK_SETTLED_MS : LOOK_MS;
            } catch (InterruptedException e) {
                break;
            } catch (RuntimeException e) {
                waitMs = LOOK_MS;
                LOG.warn("The check of the leader failed, will retry: {}", e.toString());
            }
        }
        unwatch();
    }

    private boolean isSettled() {
        Watched now = watched;
        int leader = quorum.leaderId();
        return now == null ? leader == selfId : now.wasConnected && (leader == now.id || leader == selfId);
    }

    /** Returns false if the connection is broken, so that the next check should follow soon. */
    private boolean look() {
        int leader = quorum.leaderId();
        boolean other = leader >= 0 && leader != selfId;
        Watched now = watched;
        if (now != null && other && now.id != leader) {
            unwatch();
            now = null;
        }
        if (now == null && other) {
            now = quorum.listenerOf(leader)
                    .map(address -> new Watched(
                            leader,
                            new VerifiedListener(
                                    channels,
                                    leader,
                                    clusterId,
                                    address,
                                    HostLookup::addressesOf,
                                    TIMEOUT_MS,
                                    news::release)))
                    .orElse(null);
            watched = now;
        }
        return now == null || look(now, leader);
    }

    private boolean look(Watched now, int leader) {
        boolean isConnected = now.listener.isConnected();
        if (isConnected || now.wasConnected) {
            now.connectedNs = System.nanoTime();
        }
        now.wasConnected = isConnected;
        if (isConnected) {
            return true;
        }
        String incarnation = now.listener.incarnation();
        if (incarnation.isEmpty()) {
            return true;
        }
        if (isGone(now.id, incarnation) || isProvedGone(now)) {
            if (!incarnation.equals(gone.put(now.id, incarnation))) {
                LOG.info("Leader {}: process died (connections closed, ports refused)", now.id);
            }
            if (leader == now.id) {
                quorum.leaderIsGone(now.id, () -> isProvedGone(now));
            } else {
                unwatch();
            }
            return true;
        }
        if (System.nanoTime() - now.connectedNs > BROKEN_NS_MAX) {
            unwatch();
        }
        return false;
    }

    private boolean isProvedGone(Watched now) {
        return DeathRule.isProved(
                quorum.hasHungUp(now.id),
                now.listener.verified(),
                now.listener::probe,
                () -> List.of(quorum.raftOf(now.id)
                        .map(raft -> TcpDialer.probe(raft, List.of(), TIMEOUT_MS))
                        .orElseGet(Dialled::nowhere)));
    }

    private void unwatch() {
        Watched old = watched;
        watched = null;
        if (old != null) {
            old.listener.close();
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
