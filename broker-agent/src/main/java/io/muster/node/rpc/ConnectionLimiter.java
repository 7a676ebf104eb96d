package io.muster.node.rpc;

import io.muster.logging.SafeLogger;
import io.muster.shaded.io.netty.channel.Channel;
import io.muster.shaded.io.netty.channel.ChannelHandlerContext;
import io.muster.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Limits the connections of a gRPC server, which gRPC itself does not: in total, and per address, so that one client cannot use
 * them all. Further connections are closed as soon as they are accepted. A handler of the listening channel.
 */
final class ConnectionLimiter extends ChannelInboundHandlerAdapter {
    private static final SafeLogger LOG = SafeLogger.of(ConnectionLimiter.class);
    private static final long LOG_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final int maxTotal;
    private final int maxPerAddress;
    /** Guarded by itself: connections are accepted and closed on different threads. */
    private final Map<Optional<InetAddress>, Integer> open = new HashMap<>();

    private int total;
    private long rejected;
    private long lastLogNs;

    ConnectionLimiter(int maxTotal, int maxPerAddress) {
        this.maxTotal = maxTotal;
        this.maxPerAddress = maxPerAddress;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!(message instanceof Channel connection)) {
            context.fireChannelRead(message);
            return;
        }
        Optional<InetAddress> from = connection.remoteAddress() instanceof InetSocketAddress address
                ? Optional.ofNullable(address.getAddress())
                : Optional.empty();
        if (admit(from)) {
            connection.closeFuture().addListener(closed -> release(from));
            context.fireChannelRead(message);
        } else {
            // not yet registered with an event loop, so it must be closed here
            connection.unsafe().closeForcibly();
        }
    }

    private boolean admit(Optional<InetAddress> from) {
        synchronized (open) {
            int fromAddress = open.getOrDefault(from, 0);
            if (total < maxTotal && fromAddress < maxPerAddress) {
                total++;
                open.put(from, fromAddress + 1);
                return true;
            }
            rejected++;
            long nowNs = System.nanoTime();
            if (rejected == 1 || nowNs - lastLogNs > LOG_INTERVAL_NS) {
                lastLogNs = nowNs;
                LOG.warn(
                        "Rejected a connection from {}: {} of {} connections are open, {} of {} from that address. {} rejected "
                                + "since startup.",
                        from.map(InetAddress::getHostAddress).orElse("an unknown address"),
                        total,
                        maxTotal,
                        fromAddress,
                        maxPerAddress,
                        rejected);
            }
            return false;
        }
    }

    private void release(Optional<InetAddress> from) {
        synchronized (open) {
            total--;
            open.computeIfPresent(from, (address, count) -> count == 1 ? null : count - 1);
        }
    }
}
