package io.muster.quorum.engine;

import static io.muster.quorum.engine.VoterChangeCase.LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.log.VoterSeat;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.engine.VoterChangeCase.Change;
import io.muster.quorum.engine.VoterChangeCase.Entry;
import io.muster.quorum.engine.VoterChangeCase.Fault;
import io.muster.task.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Wherever a fault interrupts a voter change, a running majority elects a leader and no acknowledged write is lost. {@code
 * -Dmuster.membership.cases=REGEX} selects cases by name.
 */
@Tag("quorum-5")
class InterruptedChangeTest {
    /** The cases mostly wait for timers, so they overlap. With 70 voters on two cores, votes take longer than the election timeout. */
    private static final int CONCURRENT_VOTERS = Integer.getInteger("muster.membership.voters", 24);

    private static final int ATTEMPTS = 5;
    private static final UnaryOperator<QuorumSettings> TIMEOUTS = settings -> settings.withElectionTimeoutMs(400, 800);

    /** Every election timer expires within this time. */
    private static final Duration OUTAGE = Duration.ofMillis(1600);

    @TempDir
    Path dir;

    @TestFactory
    Stream<DynamicTest> aRunningMajorityCommits() {
        Pattern selected = Pattern.compile(System.getProperty("muster.membership.cases", ""));
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_VOTERS, Threads.daemons("voter-change-case"));
        var capacity = new Semaphore(CONCURRENT_VOTERS, true);
        List<DynamicTest> tests = new ArrayList<>();
        for (VoterChangeCase scenario : VoterChangeCase.all()) {
            if (selected.matcher(scenario.toString()).find()) {
                Future<Boolean> ran = threads.submit(() -> {
                    int parties = Math.min(CONCURRENT_VOTERS, scenario.voters() + 1);
                    capacity.acquire(parties);
                    try {
                        return run(scenario);
                    } finally {
                        capacity.release(parties);
                    }
                });
                tests.add(DynamicTest.dynamicTest(
                        scenario.toString(),
                        () -> assertThat(ran.get())
                                .as("the change reached its entry")
                                .isTrue()));
            }
        }
        threads.shutdown();
        assertThat(tests).as("cases that match %s", selected).isNotEmpty();
        return tests.stream();
    }

    /** Starts over only if the leader is lost before the fault, which a busy machine can cause. */
    private boolean run(VoterChangeCase scenario) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try (var quorum = new ChangingQuorum(dir.resolve(scenario + "." + attempt), scenario.voters(), TIMEOUTS)) {
                if (advance(quorum, scenario)) {
                    interrupt(quorum, scenario);
                    return true;
                }
            }
        }
        return false;
    }

    /** Runs the change until the entry is on the leader and the holders. Elections are blocked afterwards. */
    private static boolean advance(ChangingQuorum quorum, VoterChangeCase scenario) throws IOException {
        List<VoterSeat> next = quorum.form(scenario.change().after(scenario.voters()));
        RatisMetadataLog leader = quorum.node(LEADER).log;
        Set<String> nextIds = next.stream().map(VoterSeat::raftId).collect(Collectors.toSet());
        Predicate<RaftConfiguration> isReached = configuration -> (scenario.entry() == Entry.JOINT
                        || configuration.getPreviousPeers().isEmpty())
                && configuration.getCurrentPeers().stream()
                        .map(peer -> peer.getId().toString())
                        .collect(Collectors.toSet())
                        .equals(nextIds);
        Set<Integer> waiting = ConcurrentHashMap.newKeySet();
        var receivers = new CompletableFuture<List<Integer>>();
        quorum.firewall.candidates = party -> false;
        quorum.firewall.appends = (to, append) -> {
            if (append.getEntriesList().stream()
                    .filter(LogEntryProto::hasConfigurationEntry)
                    .map(LogProtoUtils::toRaftConfiguration)
                    .noneMatch(isReached)) {
                return true;
            }
            waiting.add(to);
            return receivers.join().contains(to);
        };
        try {
            var change = leader.changeVoters(leader.seats(), next).toCompletableFuture();
            BooleanSupplier isSent =
                    () -> isReached.test(quorum.configuration(LEADER)) && waiting.containsAll(scenario.holders());
            quorum.until(
                    "the leader sends the entry", () -> isSent.getAsBoolean() || change.isCompletedExceptionally());
            if (!isSent.getAsBoolean()) {
                return false;
            }
            if (!scenario.isAcknowledged()) {
                var unused = leader.cancelVoterChange();
                quorum.until(
                        "the leader steps down",
                        () -> !quorum.division(LEADER).getInfo().isLeader());
            }
        } finally {
            receivers.complete(scenario.holders());
        }
        for (int party : scenario.holders()) {
            RaftLog log = quorum.division(party).getRaftLog();
            quorum.until(
                    "party " + party + " stores the entry",
                    () -> isReached.test(quorum.configuration(party))
                            && log.getFlushIndex()
                                    >= quorum.configuration(party).getLogEntryIndex());
        }
        quorum.until(
                "the leader stores the entry",
                () -> quorum.division(LEADER).getRaftLog().getFlushIndex()
                        >= quorum.configuration(LEADER).getLogEntryIndex());
        return true;
    }

    private static void interrupt(ChangingQuorum quorum, VoterChangeCase scenario) throws IOException {
        int victim = scenario.victim();
        if (scenario.fault() == Fault.SNAPSHOT_CRASH) {
            quorum.takeSnapshots();
        }
        quorum.firewall.cutOff = Set.of(victim);
        quorum.firewall.appends = (to, append) -> true;
        quorum.firewall.candidates = party -> true;
        if (scenario.fault() == Fault.CUT) {
            quorum.write(victim); // if it is acknowledged, it must survive
        } else {
            quorum.stop(victim);
        }
        if (scenario.leavesMajority()) {
            quorum.commit("the majority commits without party " + victim);
        } else {
            ChangingQuorum.within(OUTAGE, () -> victim != LEADER && quorum.write(LEADER));
        }
        if (scenario.fault() != Fault.CUT) {
            quorum.restart(victim);
        }
        quorum.firewall.cutOff = Set.of();
        quorum.verifyConvergence(scenario.change().after(scenario.voters()));
    }

    /** Parties 0 and 3 are a majority of the new voters, 1 and 2 of the old ones. Only the former have the joint configuration. */
    @Test
    void disjointMajoritiesOfAReplacementDoNotBothCommit() throws IOException {
        try (var quorum = new ChangingQuorum(dir, 3, QuorumHarness.PATIENT)) {
            var scenario = new VoterChangeCase(Change.REPLACE, 3, Entry.JOINT, List.of(3), false, Fault.CUT, LEADER);
            assertThat(advance(quorum, scenario)).isTrue();
            long joint = quorum.configuration(3).getLogEntryIndex();
            quorum.firewall.candidates = party -> party == LEADER;
            quorum.until(
                    "the leader begins another term",
                    () -> quorum.configuration(3).getLogEntryIndex() > joint);
            quorum.firewall.cutOff = Set.of(LEADER, 3);
            ChangingQuorum.within(OUTAGE, () -> quorum.write(LEADER));

            quorum.firewall.appends = (to, append) -> true;
            quorum.firewall.candidates = party -> true;
            quorum.commit("the old majority commits");
            quorum.firewall.cutOff = Set.of();
            quorum.verifyConvergence(Change.REPLACE.after(3));
        }
    }

    /** Ratis elects a sole voter that adds a second one without any vote. That is safe because every majority includes it. */
    @Test
    void soleVoterCommitsNothingAloneInAJointConfiguration() throws IOException {
        try (var quorum = new ChangingQuorum(dir, 1, TIMEOUTS)) {
            var scenario = new VoterChangeCase(Change.ADD, 1, Entry.JOINT, List.of(1), false, Fault.CUT, 1);
            assertThat(advance(quorum, scenario)).isTrue();
            quorum.firewall.cutOff = Set.of(1);
            long term = quorum.division(LEADER).getInfo().getCurrentTerm();
            quorum.until(
                    "two more terms begin",
                    () -> quorum.division(LEADER).getInfo().getCurrentTerm() > term + 1);
            assertThat(quorum.configuration(LEADER).getPreviousPeers()).hasSize(1);
            assertThat(quorum.write(LEADER)).isFalse();

            quorum.firewall.open();
            quorum.verifyConvergence(Change.ADD.after(1));
        }
    }

    @ParameterizedTest
    @CsvSource({"ADD, 2, JOINT", "REMOVE_LEADER, 2, FINAL", "REPLACE, 3, FINAL"})
    void allPartiesRestartDuringAChange(Change change, int voters, Entry entry) throws IOException {
        try (var quorum = new ChangingQuorum(dir, voters, QuorumHarness.PATIENT)) {
            var scenario = new VoterChangeCase(change, voters, entry, List.of(), true, Fault.CRASH, LEADER);
            assertThat(advance(quorum, scenario)).isTrue();
            int parties = change.after(voters).contains(voters) ? voters + 1 : voters;
            for (int party = 0; party < parties; party++) {
                quorum.stop(party);
            }
            quorum.firewall.open();
            for (int party = 0; party < parties; party++) {
                quorum.restart(party);
            }
            quorum.verifyConvergence(change.after(voters));
        }
    }

    @Test
    void discardedAdditionCanBeRepeated() throws IOException {
        try (var quorum = new ChangingQuorum(dir, 3, QuorumHarness.PATIENT)) {
            var scenario = new VoterChangeCase(Change.ADD, 3, Entry.JOINT, List.of(3), false, Fault.CUT, LEADER);
            assertThat(advance(quorum, scenario)).isTrue();
            List<VoterSeat> next = quorum.node(3).log.seats();
            quorum.firewall.cutOff = Set.of(LEADER, 3);
            quorum.firewall.appends = (to, append) -> true;
            quorum.firewall.candidates = party -> party == 1;
            quorum.commit("the old majority discards the change");
            quorum.firewall.cutOff = Set.of();

            RatisMetadataLog leader = quorum.node(1).log;
            assertThat(leader.changeVoters(leader.seats(), next)).succeedsWithin(QuorumHarness.PATIENCE);
            quorum.verifyConvergence(Change.ADD.after(3));
            assertThat(leader.seats()).hasSize(4);
        }
    }

    /** The change cannot be committed before party 1 has installed a snapshot. */
    @Test
    void snapshotCarriesOnlyACommittedConfiguration() throws Exception {
        try (var quorum = new ChangingQuorum(
                dir,
                3,
                settings -> settings.withElectionTimeoutMs(8000, 16_000)
                        .withSnapshots(100, 0)
                        .withSegmentBytes(64 << 10))) {
            List<VoterSeat> next = quorum.form(Change.REMOVE.after(3));
            Node leader = quorum.node(LEADER);
            quorum.stop(1);
            for (int i = 0; i < 100 && quorum.division(LEADER).getRaftLog().getStartIndex() < 100; i++) {
                QuorumHarness.appendMany(leader, 50);
            }
            long committed = leader.log.settledSince();
            var unused = leader.log.changeVoters(leader.log.seats(), next);
            quorum.until("the change begins", () -> quorum.configuration(LEADER).getLogEntryIndex() > committed);
            quorum.start(1);

            quorum.verifyConvergence(Change.REMOVE.after(3));
            assertThat(quorum.firewall
                            .snapshotChunks
                            .get(0)
                            .getLastRaftConfigurationLogEntryProto()
                            .getIndex())
                    .isEqualTo(committed);
        }
    }

    @Test
    void leavingVoterStopsWhenItsRemovalIsCommitted() throws IOException {
        try (var quorum = new ChangingQuorum(dir, 2, QuorumHarness.PATIENT)) {
            List<VoterSeat> next = quorum.form(Change.REMOVE.after(2));
            var unused =
                    quorum.node(LEADER).log.changeVoters(quorum.node(LEADER).log.seats(), next);
            List<String> failures = quorum.node(1).listener.failures;
            quorum.until("the removed voter stops", () -> !failures.isEmpty());
            assertThat(failures.get(0)).startsWith("This voter was removed");
        }
    }
}
