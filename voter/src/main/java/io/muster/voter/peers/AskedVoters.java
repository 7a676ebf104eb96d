package io.muster.voter.peers;

import io.muster.client.locate.NodeQuestions;
import io.muster.controller.rpc.admin.OtherNodes;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.task.Threads;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Asks the processes of the voters, all at once. Thread-safe. */
public final class AskedVoters implements OtherNodes, AutoCloseable {
    private static final long ASK_TIMEOUT_MS = 1_000;

    /** A node that is to be added may have just started, and its first handshake is slow. */
    private static final long ASK_ONE_TIMEOUT_MS = 5_000;

    private final NodeQuestions questions;
    private final List<HostPort> servers;
    private final PeerDirectory peers;
    private final Supplier<List<String>> differences;
    private final ExecutorService asking = Executors.newCachedThreadPool(Threads.daemons("muster-voters"));

    /**
     * @param servers the bootstrap servers
     * @param differences facts that stand in two places and differ, one sentence each
     */
    public AskedVoters(
            NodeQuestions questions, List<HostPort> servers, PeerDirectory peers, Supplier<List<String>> differences) {
        this.questions = questions;
        this.servers = List.copyOf(servers);
        this.peers = peers;
        this.differences = differences;
    }

    @Override
    public List<String> differences() {
        return differences.get();
    }

    @Override
    public List<DescribeNodeReply> voters() {
        return askAll(DescribeNodeRequest.getDefaultInstance());
    }

    @Override
    public List<DescribeNodeReply> leaseSilence() {
        return askAll(
                DescribeNodeRequest.newBuilder().setWantsLeaseSilence(true).build());
    }

    private List<DescribeNodeReply> askAll(DescribeNodeRequest question) {
        Stream<HostPort> known = peers.endpoints().keySet().stream().flatMap(id -> peers.addressOf(id).stream());
        List<HostPort> all = Stream.concat(servers.stream(), known).distinct().toList();
        Set<String> processes = new HashSet<>();
        return questions.askAll(all, ASK_TIMEOUT_MS, asking, question).stream()
                .filter(node -> processes.add(node.getIncarnation()))
                .toList();
    }

    @Override
    public Runnable announce(String listener, DescribeNodeReply candidate) {
        return peers.addCandidate(HostPort.parse(listener), candidate);
    }

    @Override
    public Optional<DescribeNodeReply> ask(String listener) {
        try {
            return questions.ask(HostPort.parse(listener), ASK_ONE_TIMEOUT_MS);
        } catch (IllegalArgumentException e) {
            throw new MusterException(ErrorCode.INVALID_ARGUMENT, e.getMessage() + ".", e);
        }
    }

    @Override
    public void close() {
        asking.shutdownNow();
    }
}
