package io.muster.testkit.sim.node;

import io.muster.controller.session.RelayTransport;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionUp;
import io.muster.testkit.sim.world.Channel;
import io.muster.testkit.sim.world.ConnectionEnd;
import io.muster.testkit.sim.world.SimNetwork;
import io.muster.testkit.sim.world.SimProcess;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The client end of one session stream, in a broker or in a voter that relays. */
final class SimSessionClient implements RelayTransport.Upstream {
    private static final long NO_ROUTE_NS = 500_000_000;

    private final Shared shared;
    private final Voters voters;
    private final SimProcess process;
    /** When the broker sent the current message, in true time. */
    private final LongSupplier sentAt;

    private @Nullable Channel channel;
    private @Nullable SimSession server;

    SimSessionClient(Shared shared, Voters voters, SimProcess process, LongSupplier sentAt) {
        this.shared = shared;
        this.voters = voters;
        this.process = process;
        this.sentAt = sentAt;
    }

    static RelayTransport forRelays(Shared shared, Voters voters, SimProcess process, LongSupplier sentAt) {
        return (endpoint, onMessage, onEnd) -> {
            SimSessionClient client = new SimSessionClient(shared, voters, process, sentAt);
            client.connect(endpoint, () -> {}, onMessage, onEnd);
            return client;
        };
    }

    void connect(String endpoint, Runnable onConnected, Consumer<SessionDown> onMessage, Consumer<String> onEnd) {
        int target = SimCluster.nodeOf(endpoint);
        SimNetwork network = shared.world().network();
        if (!network.connected(process.node(), target)) {
            process.after(NO_ROUTE_NS, () -> onEnd.accept("no route"));
            return;
        }
        SimVoter voter = voters.running(target);
        if (voter == null) {
            process.after(network.delayNs(process.node(), target), () -> onEnd.accept("connection refused"));
            return;
        }
        Channel opened = network.open(process, voter.process(), () -> onEnd.accept("connection lost"), how -> {
            if (server != null) {
                server.broken(how);
            }
        });
        channel = opened;
        opened.up(() -> {
            server = new SimSession(shared, voter, opened, onMessage);
            opened.down(onConnected);
        });
    }

    @Override
    public void send(SessionUp message) {
        if (channel != null) {
            long sentNs = sentAt.getAsLong();
            channel.upAtLeastOnce(() -> {
                if (server != null) {
                    server.received(message, sentNs);
                }
            });
        }
    }

    @Override
    public void whenWritable(Runnable action) {
        action.run();
    }

    @Override
    public void close() {
        if (channel != null) {
            channel.closeByClient();
            channel = null;
        }
    }

    /** Breaks the connection; the server sees {@code how}. */
    void lose(ConnectionEnd how) {
        if (channel != null) {
            channel.lose(how);
        }
    }
}
