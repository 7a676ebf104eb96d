package io.muster.testkit.sim.work;

import com.google.protobuf.ByteString;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.port.ReleaseOutcome;
import io.muster.controller.decide.MetadataQuota;
import io.muster.controller.decide.checkpoint.SaveCheckpoints;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.CheckpointsRecord;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.CheckpointSave;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.invariant.Invariants;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The checkpoints of the generated application, and invariant 27. Each value begins with a number that no other save has, so the oracle
 * knows who saved it without trusting the log's own columns. Not thread-safe.
 */
public final class SimCheckpoints {
    private static final int INVARIANT = 27;
    private static final int NONE = -1;

    private enum Outcome {
        OPEN,
        STORED,
        NOT_STORED,
        REJECTED,
        UNKNOWN
    }

    private static final class Save {
        private final int number;
        private final Ownership owner;
        private Outcome outcome = Outcome.OPEN;
        private boolean isCommitted;
        private boolean wasRefusedAtOnce;

        Save(int number, Ownership owner) {
            this.number = number;
            this.owner = owner;
        }

        @Override
        public String toString() {
            return "save " + number + " of " + owner + " on broker " + owner.nodeId();
        }
    }

    /** What has happened to one partition in this generation of the quorum. */
    private static final class History {
        /** By leader epoch, the number of the last acknowledged save. */
        private final TreeMap<Long, Integer> acknowledged = new TreeMap<>();

        private int committed = NONE;
        private @Nullable Ownership newestOwner;
    }

    private final Invariants invariants;
    private final SimFeatures features;
    private final WorkBugs bugs;
    private final JobRuns jobRuns;
    private final List<Save> saves = new ArrayList<>();
    private final Map<Partition, History> histories = new HashMap<>();
    private final Map<Ownership, Save> lastSaves = new HashMap<>();
    /** The number of the newest save that a controller had a documented reason to reject. */
    private final Map<Ownership, Integer> rejectable = new HashMap<>();
    /** Earlier saves belong to a lost log. */
    private int firstOfGeneration;

    private boolean isSteady;
    private boolean isSaving;

    public SimCheckpoints(Invariants invariants, SimFeatures features, WorkBugs bugs) {
        this.bugs = bugs;
        this.jobRuns = new JobRuns(invariants);
        this.invariants = invariants;
        this.features = features;
        invariants.observe(this::committed);
    }

    public JobRuns jobRuns() {
        return jobRuns;
    }

    boolean isEnabled() {
        return features.has(SimFeature.CHECKPOINTS);
    }

    /** While off, owners save only at the end of an ownership, so that the log can come to rest. */
    public void saveSteadily(boolean on) {
        isSteady = on;
    }

    boolean isSteady() {
        return isSteady;
    }

    /** True during a call of {@code saveCheckpoint}. */
    public boolean isSaving() {
        return isSaving;
    }

    /** True if the last save of an ownership on the broker has no result yet. */
    public boolean awaitsResult(int broker, Partition partition) {
        return lastSaves.values().stream()
                .anyMatch(save -> save.outcome == Outcome.OPEN
                        && save.owner.nodeId() == broker
                        && save.owner.partition().equals(partition));
    }

    /** A restore or a recovery rewinds the checkpoints to those of {@code first}. */
    public void beginGeneration(MetadataImage first) {
        histories.clear();
        lastSaves.clear();
        firstOfGeneration = saves.size();
        for (Resource resource : first.resources()) {
            first.checkpoints().partitionsOf(resource).filter(p -> isEnabled()).forEach(p -> {
                Partition partition = new Partition(resource.name(), resource.id(), p);
                if (!JobRuns.hasJob(partition)) {
                    History history = historyOf(partition);
                    history.committed = numberOf(first.checkpoints()
                            .at(resource.slotOf(p))
                            .orElseThrow()
                            .value());
                    history.acknowledged.put(0L, history.committed);
                }
                require(resource.isPaused(), () -> "the restore has not paused " + resource.name());
            });
        }
    }

    /** Without a result, as most applications save. One value in sixteen has the largest size, so that the rate limit applies. */
    void save(Ownership ownership) {
        if (!isEnabled() || JobRuns.hasJob(ownership.partition())) {
            return;
        }
        Save save = new Save(saves.size(), ownership);
        saves.add(save);
        lastSaves.put(ownership, save);
        byte[] value = ByteBuffer.allocate(save.number % 16 == 0 ? Ownership.MAX_CHECKPOINT_BYTES : Integer.BYTES)
                .putInt(save.number)
                .array();
        if (bugs.losesSaveAfterLapse() && ownership instanceof OwnershipHandle handle && handle.hasBeenLost()) {
            return;
        }
        isSaving = true;
        ownership.saveCheckpoint(value).whenComplete((done, error) -> ended(save, error));
        isSaving = false;
        save.wasRefusedAtOnce = save.outcome == Outcome.NOT_STORED;
    }

    /** A controller may reject a first or larger value if its quota is full. */
    public void deciding(SaveCheckpoints command, MetadataImage image, MetadataQuota quota) {
        if (!isEnabled()) {
            return;
        }
        for (SaveCheckpoints.Report report : command.reports()) {
            for (CheckpointSave row : report.saves()) {
                int storedBytes = image.partition(row.getResourceId(), row.getPartition())
                        .flatMap(state -> image.checkpoints().at(state.slot()))
                        .map(stored -> stored.value().size())
                        .orElse(0);
                // The simulated quota is either unlimited or exhausted.
                boolean lacksSpace =
                        image.sizeBytes() >= quota.bytes() && row.getValue().size() > storedBytes;
                if (lacksSpace && !JobRuns.hasJob(new Partition("", row.getResourceId(), row.getPartition()))) {
                    Save save = saves.get(numberOf(row.getValue()));
                    rejectable.merge(save.owner, save.number, Math::max);
                }
            }
        }
    }

    private void ended(Save save, @Nullable Throwable error) {
        Throwable cause = error instanceof CompletionException ? error.getCause() : error;
        if (cause instanceof MusterException failure) {
            save.outcome = failure.code() == ErrorCode.UNKNOWN_OUTCOME ? Outcome.UNKNOWN : Outcome.REJECTED;
            // A save that was replaced before it was sent shares the result of the later one.
            boolean isDocumented = failure.code() == ErrorCode.FAILED_PRECONDITION
                    && rejectable.getOrDefault(save.owner, NONE) >= save.number;
            require(
                    save.outcome == Outcome.UNKNOWN || invariants.excuses(Exemption.FULL_QUOTA, isDocumented),
                    () -> "no documented reason to reject " + save + ": " + failure.getMessage());
        } else {
            save.outcome = cause instanceof NotOwnerException ? Outcome.NOT_STORED : Outcome.STORED;
        }
        features.useIf(save.outcome == Outcome.STORED || save.outcome == Outcome.REJECTED, SimFeature.CHECKPOINTS);
        require(
                save.outcome != Outcome.NOT_STORED || !save.isCommitted,
                () -> save + " is stored, and its owner was told otherwise");
        if (save.outcome == Outcome.STORED && save.number >= firstOfGeneration) {
            History history = historyOf(save.owner.partition());
            require(
                    cause == null && history.committed >= save.number,
                    () -> save + " was acknowledged before it was committed");
            history.acknowledged.merge(save.owner.epoch(), save.number, Math::max);
        }
    }

    private void committed(Applied applied) {
        for (Record record : isEnabled() ? applied.batch().getRecordsList() : List.<Record>of()) {
            CheckpointsRecord rows = record.getCheckpoints();
            for (int i = 0; i < rows.getSlotsCount(); i++) {
                PartitionState state = applied.before().partitionAt(rows.getSlots(i));
                if (JobRuns.hasJob(SimData.name(state))) {
                    jobRuns.committed(SimData.name(state), rows.getValues(i).toStringUtf8());
                } else {
                    committed(saves.get(numberOf(rows.getValues(i))), state);
                }
            }
        }
    }

    private void committed(Save save, PartitionState state) {
        History history = historyOf(SimData.name(state));
        require(
                save.owner.partition().equals(SimData.name(state))
                        && save.owner.epoch() == state.leaderEpoch()
                        && save.owner == history.newestOwner,
                () -> save + " was committed after a later grant: " + state + ", owned by " + history.newestOwner);
        require(save.number > history.committed, () -> save + " has overwritten save " + history.committed);
        require(save.outcome != Outcome.NOT_STORED, () -> save + " was committed after it had failed");
        save.isCommitted = true;
        history.committed = save.number;
    }

    /** An ownership begins, just before its {@code lead}. A broker with a late image may begin one that is already superseded. */
    void granted(Ownership ownership) {
        if (!isEnabled() || JobRuns.hasJob(ownership.partition())) {
            return;
        }
        History history = historyOf(ownership.partition());
        if (history.newestOwner == null || history.newestOwner.epoch() <= ownership.epoch()) {
            history.newestOwner = ownership;
        }
        int read = ownership
                .checkpoint()
                .map(value -> numberOf(ByteString.copyFrom(value)))
                .orElse(NONE);
        int acknowledged = history.acknowledged.headMap(ownership.epoch(), true).values().stream()
                .reduce(NONE, Math::max);
        require(
                read >= acknowledged,
                () -> ownership + " reads save " + read + ", and save " + acknowledged + " was acknowledged");
        require(
                read == NONE
                        || (saves.get(read).isCommitted
                                && saves.get(read).owner.partition().equals(ownership.partition())),
                () -> ownership + " reads " + saves.get(read) + ", which was not committed for it");
    }

    /**
     * An ownership that ends while the log still waits for it has stored its last save. After a lapse, that does not hold for a broker that stops,
     * or for a hand-over or a withdrawal that no longer waits (docs/checkpoints.md).
     */
    void released(Ownership ownership, ReleaseOutcome how, WorkHost host) {
        Save last = lastSaves.remove(ownership);
        int broker = ownership.nodeId();

        // A release that outlasts the gap ends under a new lease.
        boolean hasLapsed = how == ReleaseOutcome.LAPSED || host.exitsWithoutLease();
        PartitionState state = invariants
                .image()
                .partition(
                        ownership.partition().resourceId(),
                        ownership.partition().number())
                .filter(now -> now.leaderEpoch() == ownership.epoch() && now.owner() == broker)
                .orElse(null);
        if (last == null || last.isCommitted || state == null) {
            return;
        }
        boolean isLeft = state.leader() != broker || host.isLeaving() || host.hasWithdrawn(ownership.partition());
        boolean isOverrun =
                hasLapsed && last.wasRefusedAtOnce && state.resource().ownership() == OwnershipMode.TOKEN_FENCED;
        if (!invariants.excuses(Exemption.SAVE_AFTER_LAPSE, hasLapsed && isLeft)
                && !invariants.excuses(Exemption.OVERRUN, isOverrun)) {
            // Stages complete on another thread.
            host.process()
                    .after(
                            1,
                            () -> require(
                                    last.outcome == Outcome.REJECTED,
                                    () -> "the hand-over has lost " + last + ": " + last.outcome));
        }
    }

    private History historyOf(Partition partition) {
        return histories.computeIfAbsent(partition, unused -> new History());
    }

    private static int numberOf(ByteString value) {
        return value.asReadOnlyByteBuffer().getInt();
    }

    private void require(boolean holds, Supplier<String> otherwise) {
        invariants.judge(INVARIANT, holds, otherwise);
    }
}
