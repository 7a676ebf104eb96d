package io.muster.it.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.muster.config.Voter;
import io.muster.config.ports.FreePorts;
import io.muster.log.v1.Batch;
import io.muster.log.v1.ClusterRecord;
import io.muster.log.v1.Record;
import io.muster.log.v1.RequestRecord;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.AppendOutcome;
import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.HostPort;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.recovery.NewQuorum;
import io.muster.quorum.recovery.SurvivingLog;
import io.muster.task.SharedThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Three voters in one process, with small segments and frequent snapshots, so that everything which a voter ever does to its disk happens
 * within seconds: format, start, votes, appends, new segments, snapshots, purges, an installed snapshot, a recovery, a restore. As a
 * program it does all that and says what was acknowledged. Not thread-safe.
 */
public final class FragileQuorum implements AutoCloseable {
    static final String ACKNOWLEDGED = "acknowledged ";
    static final String RESTORES = "restores";

    private static final String CLUSTER = "5f0c2a3e-7f0b-4c55-9d7e-0f4a6d1b2c3d";
    static final List<Integer> VOTERS = List.of(1, 2, 3);
    /** The node that a backup is restored on. */
    private static final int RESTORED = 4;

    private static final int SNAPSHOT_EVERY = 40;
    private static final int PRESERVED = 10;
    private static final int SEGMENT_BYTES = 1 << 16;
    /** So large that a segment holds some thirty. */
    private static final String CONTENT = "x".repeat(2_000);
    /** Few enough that many are synced one by one. */
    private static final int AT_ONCE = 8;

    /** Different injected errors can have the same message; a voter that fails more often than this is refused for good. */
    private static final int REPEATS_MAX = 20;

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Path root;
    private final int[] ports;
    private final LongConsumer acknowledged;
    private final Map<Integer, FragileVoter> running = new ConcurrentSkipListMap<>();
    private final Set<Integer> wanted = new TreeSet<>();
    private boolean restartsFailed;
    private String lastFailure = "none";
    private int repeats;
    private int restarts;
    private long acknowledgedEnd;

    /** @param acknowledged is told the offset of each change when it is acknowledged */
    FragileQuorum(Path root, int[] ports, LongConsumer acknowledged) {
        this.root = root;
        this.acknowledged = acknowledged;
        this.ports = ports.clone();
    }

    /** @param args the directory for all files, and the ports */
    public static void main(String[] args) throws Exception {
        try (FragileQuorum quorum =
                new FragileQuorum(Path.of(args[0]), ports(args), offset -> System.out.println(ACKNOWLEDGED + offset))) {
            quorum.live();
        }
        System.exit(0);
    }

    static int[] ports(String[] args) {
        return Arrays.stream(args).skip(1).mapToInt(Integer::parseInt).toArray();
    }

    static int[] freePorts() {
        FreePorts ports = new FreePorts(new Random());
        return IntStream.range(0, RESTORED).map(i -> ports.next()).toArray();
    }

    /** From now on a voter that fails is started again, as by a service manager. Otherwise its failure is thrown. */
    void restartFailedVoters() {
        restartsFailed = true;
    }

    private void live() throws Exception {
        start(VOTERS);
        append(130);
        int follower = follower();
        stop(follower);
        append(130);
        start(List.of(follower));
        awaitTheSame();
        SnapshotFile.write(leader().image(), backup());
        stopAll();
        recover();
        start(List.of(1));
        append(10);
        stopAll();
        System.out.println(RESTORES);
        restore();
    }

    private Path backup() {
        return root.resolve("backup");
    }

    Path directory(int id) {
        return root.resolve("node-" + id);
    }

    /** The temporary file through which the term and vote are written. */
    Path termFile(int id) {
        return directory(id).resolve(Path.of("raft", CLUSTER, "current", "raft-meta.tmp"));
    }

    private HostPort endpoint(int id) {
        return new HostPort("127.0.0.1", ports[id - 1]);
    }

    private QuorumSettings settings(int bindPort) {
        List<Voter> voters =
                VOTERS.stream().map(voter -> new Voter(voter, endpoint(voter))).toList();
        return QuorumSettings.of(voters, "127.0.0.1", bindPort)
                .withElectionTimeoutMs(300, 600)
                .withSnapshots(SNAPSHOT_EVERY, PRESERVED)
                .withSegmentBytes(SEGMENT_BYTES);
    }

    /** Returns when the logs of these voters have started. */
    void start(List<Integer> ids) {
        wanted.addAll(ids);
        awaitThat("voters " + ids + " start", () -> allWanted(FragileVoter::isStarted));
    }

    /** Opens a directory as a node does. */
    private FragileVoter open(int id, int bindPort) {
        if (StorageDirectory.awaitsFormatByNode(directory(id))) {
            StorageDirectory.formatByNode(directory(id), CLUSTER, id);
        }
        return new FragileVoter(settings(bindPort), directory(id), id, running::get);
    }

    /** Starts the log of one voter where no other voter finds it. The caller closes it. */
    FragileVoter openAlone(int id) {
        FragileVoter voter = open(id, 0);
        try {
            voter.startAlone();
            return voter;
        } catch (RuntimeException e) {
            voter.close();
            throw e;
        }
    }

    private void supervise(int id) {
        try {
            FragileVoter voter = running.get(id);
            if (voter == null) {
                voter = open(id, endpoint(id).port());
                running.put(id, voter);
                voter.startInBackground();
            }
            voter.failure().ifPresent(failure -> {
                throw failure;
            });
        } catch (RuntimeException e) {
            String failure = "voter " + id + ": " + e.getMessage();
            repeats = failure.equals(lastFailure) ? repeats + 1 : 0;
            if (!restartsFailed || repeats > REPEATS_MAX) {
                throw e;
            }
            lastFailure = failure;
            restarts++;
            System.err.println("restarting " + failure);
            Optional.ofNullable(running.remove(id)).ifPresent(FragileVoter::close);
        }
    }

    /** The timeout starts again with each restart of a voter. */
    private void awaitThat(String what, BooleanSupplier condition) {
        boolean[] holds = {false};
        while (!holds[0]) {
            int restartsBefore = restarts;
            await(what)
                    .dontCatchUncaughtExceptions() // Ratis's threads end with the injected errors
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(5))
                    .atMost(PATIENCE)
                    .until(() -> {
                        wanted.forEach(this::supervise);
                        holds[0] = condition.getAsBoolean();
                        return holds[0] || restarts > restartsBefore;
                    });
        }
    }

    private boolean allWanted(Predicate<FragileVoter> condition) {
        return running.keySet().equals(wanted) && running.values().stream().allMatch(condition);
    }

    void stop(int id) {
        wanted.remove(id);
        Optional.ofNullable(running.remove(id)).ifPresent(FragileVoter::close);
    }

    void stopAll() {
        stopInBackground(List.copyOf(wanted)).join();
    }

    /** All at once, because Ratis takes a second to close. */
    private CompletableFuture<Void> stopInBackground(List<Integer> ids) {
        ids.forEach(wanted::remove);
        return CompletableFuture.allOf(ids.stream()
                .map(running::remove)
                .filter(Objects::nonNull)
                .map(voter -> CompletableFuture.runAsync(voter::close, SharedThreads.BLOCKING))
                .toArray(CompletableFuture[]::new));
    }

    /** Stops all voters, and returns the leader, whose log ends with entries that the others lack. */
    int strandLeader() {
        FragileVoter leader = leader();
        CompletableFuture<Void> others =
                stopInBackground(wanted.stream().filter(id -> id != leader.id()).toList());
        AppendOutcome outcome = AppendOutcome.COMMITTED;
        while (outcome == AppendOutcome.COMMITTED) {
            outcome = leader.append(batch(leader.image().nextOffset(), leader.epoch()))
                    .join();
        }
        stop(leader.id());
        others.join();
        return leader.id();
    }

    int follower() {
        return leader().id() % VOTERS.size() + 1;
    }

    private FragileVoter leader() {
        awaitThat("a leader", () -> findLeader() != null);
        FragileVoter leader = findLeader();
        return leader == null ? leader() : leader;
    }

    private @Nullable FragileVoter findLeader() {
        return running.values().stream().filter(FragileVoter::leads).findFirst().orElse(null);
    }

    /** Returns when that many changes were acknowledged. */
    void append(int count) {
        int done = 0;
        while (done < count) {
            FragileVoter leader = leader();
            long from = leader.image().nextOffset();
            assertThat(from).as("the leader has every acknowledged change").isGreaterThanOrEqualTo(acknowledgedEnd);
            List<CompletableFuture<AppendOutcome>> outcomes = new ArrayList<>();
            for (int i = 0; i < Math.min(AT_ONCE, count - done); i++) {
                outcomes.add(leader.append(batch(from + i, leader.epoch())));
            }
            for (int i = 0; i < outcomes.size(); i++) {
                CompletableFuture<AppendOutcome> outcome = outcomes.get(i);
                awaitThat("the outcome of an append", () -> outcome.isDone() || !running.containsValue(leader));
                if (outcome.getNow(AppendOutcome.REFUSED) == AppendOutcome.COMMITTED) {
                    acknowledgedEnd = from + i + 1;
                    acknowledged.accept(from + i);
                    done++;
                }
            }
        }
    }

    private static Batch batch(long offset, long epoch) {
        Record.Builder content = Record.newBuilder();
        if (offset == 0) {
            content.setCluster(ClusterRecord.newBuilder().setClusterId(CLUSTER));
        } else {
            content.setRequest(
                    RequestRecord.newBuilder().setRequestId("r" + offset).setReply(ByteString.copyFromUtf8(CONTENT)));
        }
        return Batch.newBuilder()
                .setControllerEpoch(epoch)
                .setBaseOffset(offset)
                .setTimestampMs(1_000 + offset)
                .addRecords(content)
                .build();
    }

    /** Also replaces the earlier directory of a voter that has joined, as the controller would. */
    void awaitTheSame() {
        long offset = leader().image().nextOffset();
        awaitThat("all voters reach offset " + offset, () -> {
            FragileVoter leader = findLeader();
            return leader != null
                    && allWanted(voter -> voter.isStarted()
                            && leader.seat(voter, endpoint(voter.id()).toString())
                            && voter.image().nextOffset() >= offset);
        });
    }

    /** As 'muster quorum recover' on voter 1. */
    private void recover() {
        try (StorageDirectory storage = StorageDirectory.open(directory(1), 1)) {
            SurvivingLog log = SurvivingLog.read(storage);
            NewQuorum.begin(storage, endpoint(1).toString(), log.image(), log.reached(), Generation.FIRST + 1);
        }
    }

    /** As 'muster storage restore' on a node of its own. */
    private void restore() throws IOException {
        MetadataImage image = SnapshotFile.read(backup());
        VoterPosition at = new VoterPosition(image.controllerEpoch(), image.controllerEpoch(), 1);
        StorageDirectory.formatWith(
                directory(RESTORED),
                CLUSTER,
                RESTORED,
                storage -> NewQuorum.begin(storage, endpoint(RESTORED).toString(), image, at, Generation.FIRST + 1));
    }

    /** Goes on with what a crash has left, as an operator would; returns the next offset that there was at first. */
    long goOn() throws Exception {
        boolean isRecovered = StorageDirectory.isFormatted(directory(1)) && generation() > Generation.FIRST;
        return goOn(isRecovered ? List.of(1) : VOTERS);
    }

    /** Goes on with the backup, after a restore that may have been interrupted. */
    long goOnWithBackup() throws Exception {
        if (!StorageDirectory.isFormatted(directory(RESTORED))) {
            restore();
        }
        acknowledgedEnd = 0;
        return goOn(List.of(RESTORED));
    }

    private long generation() {
        try (StorageDirectory storage = StorageDirectory.open(directory(1), 1)) {
            return storage.generation();
        }
    }

    long goOn(List<Integer> ids) {
        start(ids);
        long found = leader().image().nextOffset();
        append(AT_ONCE);
        awaitTheSame();
        stopAll();
        return found;
    }

    @Override
    public void close() {
        stopAll();
    }
}
