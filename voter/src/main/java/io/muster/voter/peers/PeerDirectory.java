package io.muster.voter.peers;

import io.muster.client.locate.NodeQuestions;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.task.Surviving;
import io.muster.task.Threads;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Finds the gRPC listener of the voter that leads. Raft knows only the leader's node id and Raft address. The gRPC listener comes from
 * the registration of the broker in the same process; if there is none, the bootstrap servers are asked which node they are.
 * Thread-safe.
 */
public final class PeerDirectory implements AutoCloseable {
    private static final long ASK_EVERY_MS = 500;
    private static final long ASK_TIMEOUT_MS = 1_000;

    private final NodeQuestions questions;
    private final int selfId;
    private final String self;
    private final List<HostPort> servers;
    private final IntSupplier leaderId;
    private final Supplier<MetadataImage> image;
    private final Map<Integer, String> learned = new ConcurrentHashMap<>();
    private final ScheduledExecutorService asking;

    /**
     * @param questions asks nodes who they are
     * @param selfId this node
     * @param self "host:port" of this node's own gRPC listener, as advertised
     * @param servers bootstrap servers to ask
     * @param leaderId node id of the leader as this voter knows it; -1 for none
     * @param image the newest image
     */
    public PeerDirectory(
            NodeQuestions questions,
            int selfId,
            String self,
            List<HostPort> servers,
            IntSupplier leaderId,
            Supplier<MetadataImage> image) {
        this.questions = questions;
        this.selfId = selfId;
        this.self = self;
        this.servers = List.copyOf(servers);
        this.leaderId = leaderId;
        this.image = image;
        this.asking = Executors.newSingleThreadScheduledExecutor(Threads.daemons("muster-peers"));
        var unused = asking.scheduleWithFixedDelay(
                Surviving.failures("the search for the leader's listener", this::learnLeader),
                0,
                ASK_EVERY_MS,
                TimeUnit.MILLISECONDS);
    }

    /** "host:port" of the gRPC listener of voter {@code id}, if it is known. Does not block. */
    public Optional<String> endpointOf(int id) {
        if (id < 0) {
            return Optional.empty();
        }
        if (id == selfId) {
            return Optional.of(self);
        }
        Optional<Broker> broker = image.get().broker(id);
        if (broker.isPresent() && !broker.get().isFenced()) {
            return broker.map(Broker::endpoint);
        }
        return Optional.ofNullable(learned.get(id)).or(() -> broker.map(Broker::endpoint));
    }

    /** "host:port" of the leader's gRPC listener, if it is known; empty if there is no leader. Does not block. */
    public Optional<String> leaderEndpoint() {
        return endpointOf(leaderId.getAsInt());
    }

    private void learnLeader() {
        int leader = leaderId.getAsInt();
        if (leader < 0 || leader == selfId || learned.containsKey(leader)) {
            return;
        }
        for (HostPort server : servers) {
            if (!server.toString().equals(self)) {
                questions.ask(server, ASK_TIMEOUT_MS).ifPresent(reply -> learn(reply, server));
            }
        }
    }

    private void learn(DescribeNodeReply reply, HostPort server) {
        String clusterId = image.get().clusterId();
        if (clusterId.isEmpty() || clusterId.equals(reply.getClusterId())) {
            learned.put(reply.getNodeId(), server.toString());
        }
    }

    @Override
    public void close() {
        asking.shutdownNow();
    }
}
