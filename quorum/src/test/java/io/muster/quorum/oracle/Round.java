package io.muster.quorum.oracle;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.oracle.Tally.Event;
import io.muster.quorum.oracle.Trace.Rule;
import io.muster.quorum.wire.RatisIds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.RaftGroupId;

/** The life of one fresh quorum: its founding, the episodes of one seed, and its convergence. An even seed has three voters, an odd one five. */
final class Round implements Runnable {
    /** Only a quorum that is stuck takes this long, even on a busy machine. */
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final int EPISODES = 30;
    private static final int SEGMENT_BYTES = 1 << 16;

    final Trace trace = new Trace();

    private final String cluster = StorageIdentity.randomUuid();
    private final SplittableRandom random;
    private final int size;
    private final Tally tally;
    private final RaftRules rules;
    private final Quorum quorum;

    Round(long seed, Path directory, Tally tally) {
        this.random = new SplittableRandom(seed);
        this.size = seed % 2 == 0 ? 3 : 5;
        this.tally = tally;
        Set<String> founders =
                IntStream.rangeClosed(1, size).mapToObj(Integer::toString).collect(toSet());
        this.rules = new RaftRules(founders, trace, tally);
        int snapshotInterval = random.nextInt(10, 60);
        int preserved = random.nextInt(10);
        this.quorum =
                new Quorum(directory, cluster, settings -> tuned(settings, snapshotInterval, preserved), rules, trace);
    }

    private static QuorumSettings tuned(QuorumSettings settings, int snapshotInterval, int preserved) {
        return settings.withElectionTimeoutMs(Schedule.ELECTION_TIMEOUT_MIN_MS, Schedule.ELECTION_TIMEOUT_MAX_MS)
                .withSnapshots(snapshotInterval, preserved)
                .withSegmentBytes(SEGMENT_BYTES);
    }

    /** Leaves the verdict in the trace. */
    @Override
    public void run() {
        RaftGroupId group = RatisIds.groupId(cluster, Generation.FIRST);
        var network = new Network(group, rules, trace, tally);
        try (var _ = Probes.open(group, rules, network);
                quorum;
                var delays = Delays.open(trace, tally);
                var faults = new Faults(quorum, rules, trace, tally);
                var writes = new Writes(quorum, cluster, random.split(), tally)) {
            try {
                quorum.found(size);
                writes.start();
                var schedule = new Schedule(quorum, faults, network, delays, writes);
                for (int i = 0; i < EPISODES && !hasFailed(); i++) {
                    schedule.playEpisode(random.split());
                }
                schedule.restart();
                converge(faults, writes);
                if (!hasFailed()) {
                    tally.add(Event.ROUNDS);
                }
            } finally {
                network.heal();
            }
        } catch (RuntimeException e) {
            trace.fail(Rule.NO_FAILURE, Throwables.getStackTraceAsString(e));
        }
    }

    private boolean hasFailed() {
        return trace.violation().isPresent();
    }

    private void converge(Faults faults, Writes writes) {
        trace.add("END of the faults");
        // More than can be in flight, so that a later write is among them.
        int needed = writes.acknowledged().size() + 10;
        await("new writes commit", () -> writes.acknowledged().size() >= needed);
        writes.stop();
        List<String> acknowledged = writes.acknowledged();
        await("all voters reach the same state", () -> agree(faults.members(), acknowledged));
    }

    private boolean agree(List<RunningVoter> members, List<String> acknowledged) {
        long index = rules.appliedIndex();
        Configuration configuration = rules.appliedConfiguration();
        if (configuration.isJoint()
                || !members.stream().map(RunningVoter::raftId).collect(toSet()).equals(configuration.voters())
                || members.stream().anyMatch(voter -> voter.division.getInfo().getLastAppliedIndex() != index)) {
            return false;
        }
        for (RunningVoter voter : members) {
            MetadataImage image = voter.log.image();
            // A voter sets its applied index before it publishes the image of a snapshot.
            if (image.nextOffset() != members.getFirst().log.image().nextOffset()) {
                return false;
            }
        }
        for (RunningVoter voter : members) {
            List<String> missing = Writes.missingIn(voter.log.image(), acknowledged);
            if (!missing.isEmpty()) {
                trace.fail(Rule.DURABILITY, voter.raftId() + " lacks the acknowledged " + missing);
            }
        }
        return members.stream()
                        .map(voter -> bytes(voter.log.image()))
                        .distinct()
                        .count()
                == 1;
    }

    private static ByteString bytes(MetadataImage image) {
        try (var out = ByteString.newOutput()) {
            SnapshotFile.write(image, out);
            return out.toByteString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void await(String expectation, BooleanSupplier condition) {
        if (!Poll.within(PATIENCE, () -> hasFailed() || condition.getAsBoolean())) {
            giveUp("Expected that " + expectation + ". Entries up to " + rules.appliedIndex()
                    + " are committed, and the voters are "
                    + rules.appliedConfiguration()
                    + quorum.running().stream().map(voter -> "\n" + voter).collect(joining()));
        }
    }

    /** Fails the round as stuck. May be called from any thread. */
    void giveUp(String description) {
        Thread.getAllStackTraces().forEach((thread, stack) -> {
            if (Arrays.stream(stack)
                    .anyMatch(frame -> frame.getClassName().matches("io.muster.*|org.apache.ratis.(?!thirdparty).*"))) {
                trace.addDetail(thread + " " + thread.getState()
                        + Arrays.stream(stack).map(frame -> "\n\tat " + frame).collect(joining()));
            }
        });
        trace.fail(Rule.CONVERGENCE, description);
    }
}
