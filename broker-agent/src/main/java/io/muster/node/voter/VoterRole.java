package io.muster.node.voter;

import io.grpc.BindableService;
import io.muster.client.feed.Feed;
import io.muster.client.feed.FeedListener;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.TimelineSample;
import io.muster.rpc.v1.VoterHalt;
import io.muster.shaded.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The controller role of a node. Thread-safe. */
public interface VoterRole extends AutoCloseable {
    /** The services that it adds to the node's gRPC server. */
    List<BindableService> services();

    /** The one of {@link #services} that renews leases. */
    BindableService leases();

    /** Calls {@code listener} after each change of {@link #image}. It must not block. */
    void onImageChange(Runnable listener);

    /** Calls {@code listener} when this voter learns of a leader, or stops leading. It must not block. */
    void onLeaderChange(Runnable listener);

    /**
     * Configures the node's gRPC server, before it is built, to record how connections end.
     *
     * @param negotiator how connections begin: in plaintext or with TLS
     */
    void prepare(NettyServerBuilder server, ProtocolNegotiator negotiator);

    /** Joins the quorum as soon as the other voters allow it; returns at once. This node's gRPC listener must be open. */
    void start();

    /**
     * A metadata feed for another part of this process. It reads this voter's own log while that is up to date.
     *
     * @param others makes a feed that follows other voters
     */
    Feed feed(FeedListener listener, Function<FeedListener, Feed> others);

    /** The committed image of this voter; empty before the log is loaded. */
    MetadataImage image();

    /** Adds the voter's part to the description of this node, and answers questions of other voters. */
    void describe(DescribeNodeRequest request, DescribeNodeReply.Builder reply);

    /** The path of this voter's connections with each broker, by node id. */
    Map<Integer, ConnectionPath> brokerConnections();

    /** The cluster since the last call, for the timeline. */
    TimelineSample sample();

    /** The voters in the Raft log, "id@host:port"; empty before it is loaded. */
    List<String> votersInLog();

    /** Why the metadata log is not loaded; empty once it is. */
    Optional<String> startProblem();

    /** Why this voter has left the quorum, although it runs. Checks its files first. */
    Optional<VoterHalt> halt();

    /** The directories with former logs of this voter whose history differed from the quorum's. Reads the disk. */
    List<Path> divergedLogs();

    /** Set while no leader is known. */
    Optional<String> leaderProblem();

    /** Set while this voter is more than {@code max} entries behind the committed log. */
    Optional<String> lagProblem(long max);

    /**
     * Set after a restart, until this voter counts for the renewal of every lease.
     *
     * @param knownOffset the voter has caught up once it has applied the batch at this offset
     */
    Optional<String> renewalProblem(long knownOffset);

    /** Set when the controller's decision loop hangs: it decides nothing and fences nobody until the process is restarted. */
    Optional<String> loopProblem();

    /** Tells the voters that this node is shutting down, so that no other node is stopped in reliance on it. Returns at once. */
    void announceExit();

    /**
     * After {@link #announceExit}, waits until the other stopping brokers have released their partitions, because their last checkpoints
     * need the quorum. Does not wait if a majority of the voters keeps running, or if there is no quorum.
     */
    void awaitStoppingBrokers(Duration timeout);

    /** Afterwards, if this voter's exit ends the majority, has the running brokers release and save their partitions, and waits for that. */
    void awaitLastSaves(Duration timeout);

    /**
     * If this voter is the controller, waits a moment until it has fenced the broker of its own node. Otherwise the next controller
     * would have to detect that the broker has left.
     */
    void awaitOwnBrokerFenced(int id);

    /** Stops the controller; if this voter leads, another one takes over. Idempotent. */
    void resign();

    /** Leaves the quorum like a crash, without handing over leadership. */
    void abort();

    /** Leaves the quorum, after handing over leadership if it leads. Idempotent. */
    @Override
    void close();
}
