package io.muster.client;

import io.muster.client.feed.FeedClient;
import io.muster.client.follow.AgeCheck;
import io.muster.client.follow.RouteBoard;
import io.muster.client.locate.KnownCluster;
import io.muster.client.transport.Channels;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.members.Membership;
import io.muster.net.HostPort;
import io.muster.routes.RouteSource;
import io.muster.routes.Routes;
import io.muster.routes.RoutesListener;
import io.muster.routes.RoutesWatch;
import io.muster.rpc.v1.WatchRequest;
import io.muster.text.Lengths;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A routing client for applications outside the cluster, such as gateways, client libraries and dashboards. It follows the metadata log, so it
 * learns of a new leader within milliseconds and serves lookups from memory.
 *
 * <pre>{@code
 * try (MusterClient cluster = MusterClient.connect("127.0.0.1:9090")) {
 *     cluster.leaderOf("orders", 3).ifPresent(leader -> send(leader.endpoints().get("client")));
 *     cluster.watch(change -> change.leaders().forEach(System.out::println));
 * }
 * }</pre>
 *
 * <p>Connect it to any nodes, preferably several. It discovers the voters and fails over between them. It survives a restart of the whole
 * cluster, during which it serves the last known routes, and {@link #age} reports their staleness.
 *
 * <p>It caches the routes of the whole cluster: about 100 bytes per partition. Thread-safe; all threads are daemons.
 */
public final class MusterClient implements RouteSource, AutoCloseable {
    /** How long {@link #connect(String)} waits for the first routes. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration STALE_AFTER = Duration.ofSeconds(5);

    private final KnownCluster cluster;
    private final RouteBoard board = new RouteBoard();
    private final FeedClient feed;
    private final AgeCheck age;

    private MusterClient(KnownCluster cluster, Channels channels) {
        this.cluster = cluster;
        int first = ThreadLocalRandom.current().nextInt(cluster.bootstrap().size()); // spreads clients over the voters
        WatchRequest everything =
                WatchRequest.newBuilder().setWatcher("a routes client").build();
        this.feed = new FeedClient(
                everything,
                first,
                () -> cluster.nodes().stream().map(HostPort::toString).toList(),
                channels,
                board);
        this.age = new AgeCheck(cluster, feed, board);
    }

    /**
     * Connects to the cluster of these nodes and waits until its routes are known, for 10 seconds at most.
     *
     * @param nodes gRPC listeners of one or more nodes, "host:port,host:port"; any nodes will do
     * @throws IllegalArgumentException if that is not a list of addresses
     * @throws MusterException UNAVAILABLE if no voter has responded in time; the message has the reason for each node
     */
    public static MusterClient connect(String nodes) {
        return connect(nodes, DEFAULT_TIMEOUT);
    }

    /** Like {@link #connect(String)}, with a timeout. */
    public static MusterClient connect(String nodes, Duration timeout) {
        return connected(start(nodes), nodes, timeout);
    }

    /**
     * Like {@link #connect(String, Duration)}, over TLS.
     *
     * @param credentials close them after this client
     */
    public static MusterClient connect(String nodes, Duration timeout, Credentials credentials) {
        return connected(start(nodes, credentials), nodes, timeout);
    }

    private static MusterClient connected(MusterClient client, String nodes, Duration timeout) {
        try {
            if (client.awaitOffset(0, timeout)) {
                return client;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            client.close();
            throw new MusterException(ErrorCode.UNAVAILABLE, "Interrupted while connecting to " + nodes + ".", e);
        }
        String problem = client.feed.problem();
        client.close();
        throw new MusterException(
                ErrorCode.UNAVAILABLE,
                "No voter has sent the routes of the cluster within " + Lengths.words(timeout) + " ("
                        + (problem.isEmpty() ? nodes + ": no response yet" : problem)
                        + "). Check the addresses, and that a majority of the voters is running.");
    }

    /**
     * Like {@link #connect(String)}, but returns immediately and retries indefinitely: for programs that may start before the cluster does.
     * Until a node has responded, the routes are empty and their offset is 0; {@code awaitOffset(0, timeout)} waits for that.
     */
    public static MusterClient start(String nodes) {
        return start(nodes, Channels.plain());
    }

    /**
     * Like {@link #start(String)}, over TLS.
     *
     * @param credentials close them after this client
     */
    public static MusterClient start(String nodes, Credentials credentials) {
        return start(nodes, credentials.channels());
    }

    static MusterClient start(String nodes, Channels channels) {
        MusterClient client = new MusterClient(KnownCluster.of(nodes, channels), channels);
        client.feed.start();
        client.age.start();
        return client;
    }

    @Override
    public Routes routes() {
        return board.routes();
    }

    @Override
    public boolean awaitOffset(long offset, Duration timeout) throws InterruptedException {
        return board.awaitOffset(offset, timeout);
    }

    @Override
    public RoutesWatch watch(RoutesListener listener) {
        return board.watch(listener);
    }

    /**
     * The live members. They count as stale while the {@link #age} is over five seconds.
     *
     * @since 0.7.0
     */
    public Membership membership() {
        return board.membership(board::routes, () -> age().compareTo(STALE_AFTER) > 0);
    }

    /**
     * An upper bound on the staleness of the routes: they include every change acknowledged longer ago than this. The controller is polled once
     * a second, so it is usually below one second plus the heartbeat interval. It grows while no controller is reachable.
     * Before the first response, it is 292 years.
     */
    public Duration age() {
        return age.age();
    }

    /** Closes all watches and connections, and wakes waiting threads. The last routes can still be read. Idempotent; any thread may call it. */
    @Override
    public void close() {
        board.close();
        feed.close();
        age.close(); // before its connections
        cluster.close();
    }
}
