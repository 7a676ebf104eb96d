package io.muster.quorum.oracle;

import static java.util.Objects.requireNonNull;

import io.muster.config.Voter;
import io.muster.config.ports.FreePorts;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.HostPort;
import io.muster.quorum.QuorumSettings;
import io.muster.task.Threads;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** The nodes of one round, on real files and loopback sockets. One thread starts and stops them; any may list them. */
final class Quorum implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final FreePorts PORTS = new FreePorts(new Random());

    private final Path root;
    private final String cluster;
    private final UnaryOperator<QuorumSettings> adjust;
    private final RaftRules rules;
    private final Trace trace;
    private final Map<Integer, QuorumSettings> settings = new TreeMap<>();
    private final Map<Integer, RunningVoter> running = new ConcurrentSkipListMap<>();

    Quorum(Path root, String cluster, UnaryOperator<QuorumSettings> adjust, RaftRules rules, Trace trace) {
        this.root = root;
        this.cluster = cluster;
        this.adjust = adjust;
        this.rules = rules;
        this.trace = trace;
    }

    /** Starts the initial voters, with node ids from 1. */
    void found(int size) {
        List<Voter> voters = IntStream.rangeClosed(1, size)
                .mapToObj(id -> new Voter(id, new HostPort(HOST, PORTS.next())))
                .toList();
        voters.forEach(voter -> create(voters, voter.endpoint().port()));
    }

    /** Starts a node that waits to be added. */
    RunningVoter startNewcomer() {
        return create(List.of(), PORTS.next());
    }

    private RunningVoter create(List<Voter> initial, int port) {
        int nodeId = settings.size() + 1;
        settings.put(nodeId, adjust.apply(QuorumSettings.of(initial, HOST, port)));
        StorageDirectory.format(directory(nodeId), cluster, nodeId, false);
        return start(nodeId);
    }

    RunningVoter start(int nodeId) {
        trace.add("START of node " + nodeId);
        var voter = new RunningVoter(nodeId, directory(nodeId), requireNonNull(settings.get(nodeId)), rules, trace);
        running.put(nodeId, voter);
        return voter;
    }

    /** Ratis sends nothing and takes no snapshot when it closes, so this is a crash after the last fsync. */
    void stop(RunningVoter voter) {
        trace.add("STOP of " + voter.raftId());
        running.remove(voter.nodeId);
        voter.close();
    }

    private Path directory(int nodeId) {
        return root.resolve("node" + nodeId);
    }

    /** In the order of their node ids. */
    List<RunningVoter> running() {
        return List.copyOf(running.values());
    }

    /** The voter that believes that it leads the latest term. */
    Optional<RunningVoter> leader() {
        return running().stream()
                .filter(voter -> voter.leadingEpoch() != 0)
                .max(Comparator.comparingLong(RunningVoter::leadingEpoch));
    }

    @Override
    public void close() {
        running().stream()
                .map(voter -> CompletableFuture.runAsync(
                        () -> stop(voter),
                        task -> Threads.daemon("oracle-close", task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
