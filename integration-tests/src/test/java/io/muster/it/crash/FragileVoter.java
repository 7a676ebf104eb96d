package io.muster.it.crash;

import io.muster.config.Voter;
import io.muster.log.v1.Batch;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.AppendOutcome;
import io.muster.metadata.log.LogListener;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.admission.PeerLog;
import io.muster.quorum.admission.PeerLogProbe;
import io.muster.quorum.admission.VoterAdmission;
import io.muster.quorum.admission.VoterClaim;
import io.muster.quorum.engine.RatisMetadataLog;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** A voter that is admitted by the others of its process, as one in a node is by those of other nodes. Thread-safe. */
final class FragileVoter implements LogListener, PeerLogProbe, AutoCloseable {
    private static final long ROUND_MS = 50;
    private static final long LAST_WORD_MS = 500;

    private final int id;
    private final StorageDirectory storage;
    private final RatisMetadataLog log;
    private final VoterAdmission admission;
    private final IntFunction<@Nullable FragileVoter> others;
    private volatile long epoch;

    /** @param others finds those that run */
    FragileVoter(QuorumSettings settings, Path directory, int id, IntFunction<@Nullable FragileVoter> others) {
        this.id = id;
        this.others = others;
        storage = StorageDirectory.open(directory, id);
        storage.countStart();

        log = new RatisMetadataLog(settings, storage);
        admission = new VoterAdmission(storage, log.raftId(), "", settings.voters(), this);
    }

    /** Returns once it takes part. */
    void start() {
        try {
            admission.await(ROUND_MS);
            log.useRaftId(admission.raftId());
            log.start(this);
            admission.follow(log::voters);

        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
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
        PeerLog known = admission.answer();
        return known.withSeen(admission.answer(known, other, takesPart, log::acknowledgedBy));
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
        System.err.println("voter " + id + " failed: " + reason);
    }

    @Override
    public void close() {
        log.close();
        try {
            admission.showLast(log.reached(), LAST_WORD_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        storage.close();
    }
}
