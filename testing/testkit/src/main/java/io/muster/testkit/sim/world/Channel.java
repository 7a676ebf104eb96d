package io.muster.testkit.sim.world;

import java.util.function.Consumer;

/**
 * One connection. Messages in one direction arrive in order. If a message is sent over a cut link, it is lost, and the
 * connection breaks; each side notices this separately, after a while. A side that has closed the connection, or whose
 * process is dead, receives nothing more.
 */
public final class Channel {
    private final SimNetwork network;
    private final SimProcess client;
    private final SimProcess server;
    private final Runnable clientBroken;
    private final Consumer<ConnectionEnd> serverBroken;
    private final boolean proxied;
    private long upFreeAtNs;
    private long downFreeAtNs;
    private boolean clientOver;
    private boolean serverOver;
    private boolean lost;
    private boolean idle;

    Channel(
            SimNetwork network,
            SimProcess client,
            SimProcess server,
            Runnable clientBroken,
            Consumer<ConnectionEnd> serverBroken) {
        this.network = network;
        this.client = client;
        this.server = server;
        this.clientBroken = clientBroken;
        this.serverBroken = serverBroken;
        this.proxied = network.isProxied(client.node(), server.node());
    }

    public boolean isProxied() {
        return proxied;
    }

    /** Marks it as carrying nearly no data, so that the death of its client ends it with a FIN. */
    public void markIdle() {
        idle = true;
    }

    /** True if it delivers no further message, whether or not either side has noticed. */
    public boolean isLost() {
        return lost;
    }

    boolean isIdle() {
        return idle;
    }

    boolean isOver() {
        return clientOver && serverOver;
    }

    /** The client sends; {@code atServer} happens when it arrives. */
    public void up(Runnable atServer) {
        if (clientOver || blocked(client.node(), server.node())) {
            return;
        }
        long delay = network.delayNs(client.node(), server.node());
        upFreeAtNs = Math.max(upFreeAtNs, network.queue.nowNs() + delay);
        network.queue.after(
                upFreeAtNs - network.queue.nowNs(),
                () -> server.run(() -> {
                    if (!serverOver) {
                        atServer.run();
                    }
                }));
    }

    /** Like {@link #up}, for a message that may arrive twice. */
    public void upAtLeastOnce(Runnable atServer) {
        up(atServer);
        if (network.duplicates()) {
            up(atServer);
        }
    }

    /** The server sends; {@code atClient} happens when it arrives. */
    public void down(Runnable atClient) {
        if (serverOver || blocked(server.node(), client.node())) {
            return;
        }
        long delay = network.delayNs(server.node(), client.node());
        downFreeAtNs = Math.max(downFreeAtNs, network.queue.nowNs() + delay);
        network.queue.after(
                downFreeAtNs - network.queue.nowNs(),
                () -> client.run(() -> {
                    if (!clientOver) {
                        atClient.run();
                    }
                }));
    }

    /** Like {@link #down}, for a message that may arrive twice. */
    public void downAtLeastOnce(Runnable atClient) {
        down(atClient);
        if (network.duplicates()) {
            down(atClient);
        }
    }

    private boolean blocked(int from, int to) {
        if (lost) {
            return true;
        }
        if (network.reaches(from, to)) {
            return false;
        }
        lost = true;
        clientFindsOut(network.noticeNs());
        serverFindsOut(ConnectionEnd.LOST, network.noticeNs());
        return true;
    }

    /** The client closes the connection. Its earlier messages still arrive; then the server sees the end. */
    public void closeByClient() {
        if (!clientOver) {
            up(() -> serverEnds(ConnectionEnd.CLOSED));
            clientOver = true;
        }
    }

    /** The server closes the connection. Its earlier messages still arrive; then the client sees the end. */
    public void closeByServer() {
        if (!serverOver) {
            down(this::clientEnds);
            serverOver = true;
        }
    }

    /** Both sides lose the connection within milliseconds, as if the other side had reset it. */
    public void reset() {
        lose(ConnectionEnd.RESET);
    }

    /** Both sides lose the connection, and the server sees {@code how}. */
    public void lose(ConnectionEnd how) {
        lost = true;
        clientFindsOut(network.delayNs(server.node(), client.node()));
        serverFindsOut(how, network.delayNs(client.node(), server.node()));
    }

    SimProcess client() {
        return client;
    }

    SimProcess server() {
        return server;
    }

    void endpointDied(SimProcess process) {
        if (process == client && !serverOver) {
            clientOver = true;
            lost = true;
            boolean reaches = network.reaches(client.node(), server.node());
            ConnectionEnd fromHost = idle ? ConnectionEnd.FIN : ConnectionEnd.RESET;
            serverFindsOut(
                    reaches ? fromHost : ConnectionEnd.LOST,
                    reaches ? network.delayNs(client.node(), server.node()) : network.noticeNs());
        }
        if (process == server && !clientOver) {
            serverOver = true;
            lost = true;
            clientFindsOut(
                    network.reaches(server.node(), client.node())
                            ? network.delayNs(server.node(), client.node())
                            : network.noticeNs());
        }
    }

    private void clientFindsOut(long delayNs) {
        network.queue.after(delayNs, () -> client.run(this::clientEnds));
    }

    private void serverFindsOut(ConnectionEnd how, long delayNs) {
        network.queue.after(delayNs, () -> server.run(() -> serverEnds(how)));
    }

    private void clientEnds() {
        if (!clientOver) {
            clientOver = true;
            clientBroken.run();
        }
    }

    private void serverEnds(ConnectionEnd how) {
        if (!serverOver) {
            serverOver = true;
            serverBroken.accept(how);
        }
    }
}
