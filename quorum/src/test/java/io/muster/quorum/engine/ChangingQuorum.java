package io.muster.quorum.engine;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.muster.config.Voter;
import io.muster.error.MusterException;
import io.muster.log.v1.Batch;
import io.muster.metadata.log.AppendOutcome;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.admission.PeerLog;
import io.muster.quorum.admission.PeerLogProbe;
import io.muster.quorum.admission.TestPeers;
import io.muster.quorum.admission.VoterAdmission;
import io.muster.quorum.admission.VoterClaim;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.files.VoterMilestones;
import io.muster.quorum.wire.RatisIds;
import io.muster.task.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.platform.commons.support.ReflectionSupport;

/** A quorum behind a {@link RaftFirewall} that remembers its acknowledged writes. Parties are as in {@link VoterChangeCase}. Not thread-safe. */
final class ChangingQuorum implements AutoCloseable {
    final RaftFirewall firewall = new RaftFirewall();

    private final QuorumHarness quorum;
    private final int voters;
    private final Map<Integer, Node> running = new TreeMap<>();
    private final Map<Integer, String> refusedStarts = new TreeMap<>();
    private final List<String> acknowledged = new ArrayList<>();
    private int writes;

    ChangingQuorum(Path dir, int voters, UnaryOperator<QuorumSettings> adjust) throws IOException {
        this.voters = voters;
        this.quorum = new QuorumHarness(dir, firewall.firstId, voters, adjust, List.of(), -1);
    }

    /** Starts the old voters and those of {@code after}, and returns the seats of the latter. Only party 0 can be elected. */
    List<VoterSeat> form(List<Integer> after) throws IOException {
        firewall.candidates = party -> party == 0;
        for (int party = after.contains(voters) ? voters : voters - 1; party >= 0; party--) {
            start(party);
        }
        commit("the first leader commits");
        until(
                "all voters have the log",
                () -> IntStream.range(0, voters)
                        .allMatch(party -> missing(node(party)).isEmpty()));
        List<VoterSeat> before = node(0).log.seats();
        return after.stream()
                .map(party -> party < voters ? before.get(party) : quorum.seat(id(party)))
                .toList();
    }

    Node node(int party) {
        return quorum.node(id(party));
    }

    RaftConfiguration configuration(int party) {
        return division(party).getRaftConf();
    }

    RaftServer.Division division(int party) {
        return divisionOf(node(party));
    }

    /** By reflection, so that the cases also run against the jars of release 0.1.0, which has no accessor. */
    private static RaftServer.Division divisionOf(Node node) {
        return (RaftServer.Division) invoke(invoke(node.log, "started"), "division");
    }

    private static Object invoke(Object target, String method) {
        return requireNonNull(ReflectionSupport.invokeMethod(
                ReflectionSupport.findMethod(target.getClass(), method).orElseThrow(), target));
    }

    private int id(int party) {
        return firewall.firstId + party;
    }

    void start(int party) throws IOException {
        running.put(party, party < voters ? quorum.start(id(party)) : quorum.startNewcomer(id(party)));
    }

    /** Ratis sends nothing and takes no snapshot when it closes, so this is a crash after the last fsync. */
    void stop(int party) {
        running.remove(party);
        quorum.stop(id(party));
    }

    /** Starts the party unless its admission takes the others' configurations for proof of its removal. */
    void restart(int party) throws IOException {
        try (var storage = StorageDirectory.open(quorum.directory(id(party)), id(party))) {
            if (party < voters) {
                new VoterMilestones(storage).markJoined();
            }
            String raftId = party < voters
                    ? Integer.toString(id(party))
                    : new VoterMilestones(storage).addedAs().orElse(RatisIds.newcomer(id(party)));
            new VoterAdmission(storage, raftId, "", List.of(), new RunningParties()).checkCanBeAdded();
        } catch (MusterException e) {
            refusedStarts.put(party, e.toString());
            return;
        }
        start(party);
    }

    void takeSnapshots() {
        running.values()
                .forEach(node -> node.log.takeSnapshot().toCompletableFuture().join());
    }

    /** Waits until a leader that is not cut off has acknowledged a write. */
    void commit(String expectation) {
        until(
                expectation,
                () -> running.keySet().stream().anyMatch(party -> !firewall.cutOff.contains(party) && write(party)));
    }

    /** Whether the party acknowledges a write within a second. */
    boolean write(int party) {
        Node node = node(party);
        long epoch = node.listener.leadingEpoch;
        if (epoch == 0) {
            return false;
        }
        long offset = node.log.image().nextOffset();
        String request = "write-" + writes++;
        Batch batch = QuorumHarness.batchAt(
                offset, epoch, offset == 0 ? QuorumHarness.cluster() : QuorumHarness.request(request, ""));
        boolean isCommitted = node.log
                .append(LogCodec.entry(LogCodec.FIRST_LEVEL, epoch, List.of(batch)))
                .thenApply(AppendOutcome.COMMITTED::equals)
                .toCompletableFuture()
                .completeOnTimeout(false, 1, TimeUnit.SECONDS)
                .join();
        return isCommitted && offset > 0 && acknowledged.add(request);
    }

    /** Checks that the change is completed or reverted, and that all remaining voters run and have every acknowledged write. */
    void verifyConvergence(List<Integer> after) {
        commit("a leader commits after the repair");
        List<Integer> before = IntStream.range(0, voters).boxed().toList();
        until("the voters agree and have every acknowledged write", () -> agree(before) || agree(after));
    }

    private boolean agree(List<Integer> parties) {
        List<Integer> ids = parties.stream().map(this::id).toList();
        return running.keySet().containsAll(parties)
                && parties.stream()
                        .anyMatch(party -> node(party).log.leadership().isLocal())
                && parties.stream()
                        .map(this::node)
                        .allMatch(node -> node.listener.failures.isEmpty()
                                && missing(node).isEmpty()
                                && node.log.settledSince()
                                        == node.log.newestVoters().since()
                                && node.log.seats().stream()
                                        .map(VoterSeat::nodeId)
                                        .toList()
                                        .equals(ids));
    }

    private List<String> missing(Node node) {
        return acknowledged.stream()
                .filter(request -> node.log.image().request(request).isEmpty())
                .toList();
    }

    void until(String expectation, BooleanSupplier condition) {
        if (!within(QuorumHarness.PATIENCE, condition)) {
            throw new AssertionError("Expected that " + expectation + ". Refused starts: " + refusedStarts
                    + running.values().stream()
                            .map(node -> "\n" + divisionOf(node) + ", lacks " + missing(node) + ", failures "
                                    + node.listener.failures)
                            .collect(Collectors.joining()));
        }
    }

    /** Whether the condition becomes true in time. */
    static boolean within(Duration limit, BooleanSupplier condition) {
        try {
            await().dontCatchUncaughtExceptions()
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(15))
                    .atMost(limit)
                    .until(condition::getAsBoolean);
            return true;
        } catch (ConditionTimeoutException e) {
            return false;
        }
    }

    /** Closes all parties at once, because Ratis waits for its open streams to those that still run. */
    @Override
    public void close() {
        running.values().stream()
                .map(node -> CompletableFuture.runAsync(
                        node.log::close,
                        task -> Threads.daemon("close-voter", task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        quorum.close();
        firewall.close();
    }

    private final class RunningParties implements PeerLogProbe {
        @Override
        public CompletableFuture<PeerLog> ask(Voter voter, VoterClaim own, boolean takesPart) {
            throw new AssertionError("the check for a removal sends no claim");
        }

        @Override
        public List<PeerLog> everybody() {
            return running.values().stream().map(this::describe).toList();
        }

        private PeerLog describe(Node node) {
            long since = node.log.settledSince();
            return TestPeers.running(
                    node.storage.identity().nodeId(), QuorumHarness.CLUSTER, node.log.settledSeats(), since);
        }
    }
}
