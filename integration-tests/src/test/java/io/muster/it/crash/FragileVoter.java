package io.muster.it.crash;

import io.muster.config.Voter;
import io.muster.log.v1.Batch;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.AppendOutcome;
import io.muster.metadata.log.LogListener;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.admission.PeerLog;
import io.muster.quorum.admission.PeerLog.Flag;
import io.muster.quorum.admission.PeerLogProbe;
import io.muster.quorum.admission.VoterAdmission;
import io.muster.quorum.admission.VoterClaim;
import io.muster.quorum.engine.RatisMetadataLog;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** A voter that is admitted by the others of its process, as one in a node is by those of other nodes. Thread-safe. */
final class FragileVoter implements LogListener, PeerLogProbe, AutoCloseable {
    private static final long ROUND_MS = 50;
    private static final long SHOW_MS = 200;
    private static final long LAST_WORD_MS = 500;

    private final int id;
    private final StorageDirectory storage;
    private final RatisMetadataLog log;
    private final VoterAdmission admission;
    private final IntFunction<@Nullable FragileVoter> others;
    private final Thread starting = new Thread(this::start);
    private volatile long epoch;
    private volatile boolean isStarted;
    private volatile @Nullable RuntimeException failure;

    /** @param others finds those that run */
    FragileVoter(QuorumSettings settings, Path directory, int id, IntFunction<@Nullable FragileVoter> others) {
        this.id = id;
        this.others = others;
        storage = StorageDirectory.open(directory, id);
        try {
            storage.countStart();
            log = new RatisMetadataLog(settings, storage);
            admission = new VoterAdmission(storage, log.raftId(), "", settings.voters(), this);
        } catch (RuntimeException e) {
            storage.close();
            throw e;
        }
    }

    void startInBackground() {
        starting.start();
    }

    private void start() {
        try {
            admission.await(ROUND_MS);
            log.useRaftId(admission.raftId());
            log.start(this);
            isStarted = true;
            while (!log.isMember()) {
                Thread.sleep(ROUND_MS);
            }
            admission.follow(log::voters);
            while (true) {
                admission.show(log.reached()).ifPresent(refusal -> failure = refusal);
                Thread.sleep(SHOW_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    /** Starts the log without asking the other voters. */
    void startAlone() {
        log.start(this);
    }

    boolean isStarted() {
        return isStarted;
    }

    /** Why its node would have stopped. */
    Optional<RuntimeException> failure() {
        return Optional.ofNullable(failure);
    }

    /** On the leader: gives a started voter the seat of its node, unless it has it. Returns true if it has. */
    boolean seat(FragileVoter voter, String endpoint) {
        var seat = new VoterSeat(voter.log.raftId(), voter.id, endpoint);
        List<VoterSeat> now = log.seats();
        if (!now.contains(seat)) {
            log.changeVoters(
                            now,
                            now.stream()
                                    .map(old -> seat.succeeds(old) ? seat : old)
                                    .toList())
                    .toCompletableFuture()
                    .completeOnTimeout(null, 1, TimeUnit.SECONDS)
                    .exceptionally(retried -> null)
                    .join();
        }
        return log.settledSeats().contains(seat);
    }

    int id() {
        return id;
    }

    boolean leads() {
        return epoch != 0 && log.leadership().isLocal();
    }

    /** The epoch in which it leads; 0 if it does not. */
    long epoch() {
        return epoch;
    }

    MetadataImage image() {
        return log.image();
    }

    CompletableFuture<AppendOutcome> append(Batch batch) {
        return log.append(LogCodec.entry(LogCodec.FIRST_LEVEL, batch.getControllerEpoch(), List.of(batch)))
                .toCompletableFuture();
    }

    @Override
    public CompletionStage<PeerLog> ask(Voter voter, VoterClaim own, boolean takesPart) {
        return CompletableFuture.supplyAsync(
                () -> Objects.requireNonNull(others.apply(voter.id())).answer(own, takesPart));
    }

    private PeerLog answer(VoterClaim other, boolean takesPart) {
        PeerLog own = admission.answer();
        Set<Flag> flags = new HashSet<>(own.state().flags());
        if (log.leadership().leaderId() >= 0) {
            flags.add(Flag.HAS_LEADER);
        }
        var state = new PeerLog.State("", own.state().raftId(), own.state().listed(), flags);
        var known = new PeerLog(id, own.clusterId(), own.directoryId(), own.log(), state, Optional.empty());
        return known.withSeen(admission.answer(known, other, takesPart, log::acknowledgedBy));
    }

    /** No two directories of a node run at once. */
    @Override
    public boolean isOwnSeatSilent() {
        return true;
    }

    @Override
    public void onApplied(Applied applied, long term) {}

    @Override
    public void onImageReplaced(MetadataImage image) {}

    @Override
    public void onLeading(long leadingEpoch, MetadataImage image) {
        epoch = leadingEpoch;
    }

    @Override
    public void onNotLeading(String why) {
        epoch = 0;
    }

    @Override
    public void onFailure(String reason, Throwable cause) {
        failure = new IllegalStateException(reason, cause);
    }

    @Override
    public void close() {
        try {
            starting.interrupt();
            starting.join();
            log.close();
            admission.showLast(log.reached(), LAST_WORD_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        storage.close();
    }
}
