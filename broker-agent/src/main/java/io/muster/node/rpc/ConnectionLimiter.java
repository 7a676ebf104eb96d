package io.muster.node.rpc;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.muster.logging.SafeLogger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Limits the connections of a gRPC server, which gRPC itself does not: in total, and from one address, so that one client cannot use
 * them all. Further connections are closed as soon as they are accepted. A handler of the listening channel.
 */
final class ConnectionLimiter extends ChannelInboundHandlerAdapter {
    private static final SafeLogger LOG = SafeLogger.of(ConnectionLimiter.class);
    private static final long SAY_SO_AGAIN_NS = TimeUnit.MINUTES.toNanos(1);

    private final int most;
    private final int mostOfOneAddress;
    /** Guarded by itself: connections end on other threads than they begin. */
    private final Map<Optional<InetAddress>, Integer> open = new HashMap<>();

    private int sum;
    private long refused;
    private long saidNs;

    ConnectionLimiter(int most, int mostOfOneAddress) {
        this.most = most;
        this.mostOfOneAddress = mostOfOneAddress;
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
            connection.closeFuture().addListener(closed -> left(from));
            context.fireChannelRead(message);
        } else {
            // it is not registered yet, so nobody else would close it
            connection.unsafe().closeForcibly();
        }
    }

    private boolean admit(Optional<InetAddress> from) {
        synchronized (open) {
            int already = open.getOrDefault(from, 0);
            if (sum < most && already < mostOfOneAddress) {
                sum++;
                open.put(from, already + 1);
                return true;
            }
            refused++;
            long nowNs = System.nanoTime();
            if (refused == 1 || nowNs - saidNs > SAY_SO_AGAIN_NS) {
                saidNs = nowNs;
                LOG.warn(
                        "Refused a connection from {}: {} of {} connections are open, {} of {} from that address. {}"
                                + " refused since the start.",
                        from.map(InetAddress::getHostAddress).orElse("an unknown address"),
                        sum,
                        most,
                        already,
                        mostOfOneAddress,
                        refused);
            }
            return false;
        }
    }

    private void left(Optional<InetAddress> from) {
        synchronized (open) {
            sum--;
            open.computeIfPresent(from, (address, count) -> count == 1 ? null : count - 1);
        }
    }
}
