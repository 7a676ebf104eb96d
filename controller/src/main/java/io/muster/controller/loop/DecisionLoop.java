package io.muster.controller.loop;

import io.muster.controller.confirm.Appends;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.duties.Duties;
import io.muster.controller.duties.DutyQueue;
import io.muster.controller.submit.Submitter;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.AppendOutcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The controller's decision loop, without thread or clock.
 *
 * <p>Commands are decided in order against the speculative image: the committed one and the controller's own batches under
 * way. Batches are handed to the log without waiting; while as many entries are under way as may be, what queues up becomes
 * the next entry (group commit), so a lone command is appended at once and a crowd shares its entries. A caller is answered
 * when everything its decision rests on is applied. When the outcome of an append is unknown, the speculation ends: callers
 * are told so, a barrier is appended, and when it is applied the loop goes on from what the log says.
 *
 * <p>Single-threaded by contract, but for {@link #submit(Command)} and {@link #queueSize}: every method, on one thread at a time.
 * Times: {@code nowNs} is monotonic; {@code wallMs} is milliseconds since 1970 and goes into batches for people, decisions are given
 * the cluster's clock.
 */
public final class DecisionLoop implements Submitter, DutyQueue {
    private static final SafeLogger LOG = SafeLogger.of(DecisionLoop.class);
    private static final String DEPOSED = "this node lost the leadership of the quorum";

    private final LoopSettings settings;
    private final Appends appends;
    private final DutiesFactory dutiesFactory;
    private final Executor loop;
    private final LongSupplier nanoClock;
    private final LoopEvents events;
    private final CommandQueue queue;
    private final DecisionMaker maker;
    private final ContextFactory contexts;
    private volatile @Nullable Leadership leadership;

    /** What lasts for one epoch in which this is the controller. */
    private record Leadership(
            Speculation speculation, OutcomeBarrier barrier, ClusterClock clock, Duties duties, PiecePace pace) {
        boolean mayGoOn(boolean isUrgent, long nowNs) {
            return pace.mayGoOn(duties.brokers(), isUrgent, nowNs);
        }
    }

    /** Makes the context of one decision. */
    @FunctionalInterface
    public interface ContextFactory {
        DecisionContext create(MetadataImage image, long clockMs, int pieceBytes);
    }

    /** Makes the duties of one leadership. */
    @FunctionalInterface
    public interface DutiesFactory {
        /**
         * @param queue takes their commands
         * @param image the image with which the leadership begins
         */
        Duties create(DutyQueue queue, MetadataImage image, long nowNs);
    }

    /**
     * @param loop runs what must run on this object's thread; never runs it inside the caller's call
     * @param nanoClock the monotonic clock that {@code nowNs} comes from
     */
    public DecisionLoop(
            LoopSettings settings,
            Appends appends,
            DutiesFactory dutiesFactory,
            Executor loop,
            LongSupplier nanoClock,
            ContextFactory contexts,
            DecisionMaker maker,
            LoopEvents events) {
        this.contexts = contexts;
        this.maker = maker;
        this.settings = settings;
        this.appends = appends;
        this.dutiesFactory = dutiesFactory;
        this.loop = loop;
        this.nanoClock = nanoClock;
        this.events = events;
        this.queue = new CommandQueue(settings.maxQueue());
    }

    public boolean isActive() {
        return leadership != null;
    }

    /** The image that the next decision would be made against; empty when this is not the controller. */
    public MetadataImage speculative() {
        return leadership == null
                ? MetadataImage.EMPTY
                : leadership.speculation().image();
    }

    /** Commands that wait for a decision, those on their way here included. An estimate when read from another thread. */
    public int queueSize() {
        return queue.size();
    }

    // ---- commands

    /** From any thread; decided at a later {@link #poll}. */
    @Override
    public <R> CompletionStage<R> submit(Command<R> command) {
        if (!queue.enter(command)) {
            return CompletableFuture.failedStage(overloaded());
        }
        PendingCommand<R> pending = new PendingCommand<>(command, nanoClock.getAsLong(), false);
        loop.execute(() -> accept(pending));
        return pending.answer;
    }

    @Override
    public <R> CompletionStage<R> submit(Command<R> command, long nowNs) {
        PendingCommand<R> pending = new PendingCommand<>(command, nowNs, false);
        if (queue.enter(command)) {
            accept(pending);
        } else {
            fail(pending, overloaded());
        }
        return pending.answer;
    }

    private void accept(PendingCommand<?> pending) {
        if (leadership == null) {
            queue.leave();
            fail(pending, notController());
        } else {
            queue.add(pending);
        }
    }

    @Override
    public <R> CompletionStage<R> submitUrgent(Command<R> command, long nowNs) {
        return addUrgent(new PendingCommand<>(command, nowNs, false));
    }

    @Override
    public CompletionStage<Boolean> submitFencing(FenceBroker command, long nowNs) {
        return addUrgent(new PendingCommand<>(command, nowNs, true));
    }

    private <R> CompletionStage<R> addUrgent(PendingCommand<R> pending) {
        queue.addUrgent(pending);
        return pending.answer;
    }

    private MusterException overloaded() {
        return new MusterException(
                ErrorCode.OVERLOADED,
                "The controller has " + settings.maxQueue() + " commands waiting, which is its limit; retry later.");
    }

    /** What is said to whoever asks a voter that does not lead. */
    public static MusterException notController() {
        return new MusterException(ErrorCode.NOT_CONTROLLER, "This node does not lead the quorum; ask the controller.");
    }

    private void fail(PendingCommand<?> pending, MusterException error) {
        events.onFailed(pending.command.name(), error.code());
        pending.fail(error);
    }

    // ---- what the log says

    /** This voter leads. Liveness must have been activated before. */
    public void onLeading(long epoch, MetadataImage image, long nowNs) {
        if (leadership != null) {
            onNotLeading("this voter was elected again");
        }
        leadership = new Leadership(
                new Speculation(epoch, image),
                new OutcomeBarrier(appends, epoch, loop, nanoClock),
                new ClusterClock(image.clockMs(), nowNs),
                dutiesFactory.create(this, image, nowNs),
                new PiecePace(settings.bytesPerPieceMax()));
        LOG.info("This node is the controller in epoch {}, from offset {}.", epoch, image.nextOffset());
    }

    @Override
    public boolean hasPiecesWaiting() {
        return queue.hasRest();
    }

    public void onNotLeading(String why) {
        Leadership ended = leadership;
        if (ended == null) {
            return;
        }
        LOG.info("This node is no longer the controller of epoch {}: {}", ended.speculation().epoch, why);
        leadership = null;
        ended.duties().end();
        ended.speculation().abandon(null, AppendOutcome.UNKNOWN, DEPOSED).forEach(this::failAsDeposed);
        queue.removeAll().forEach(this::failAsDeposed);
    }

    /** NOT_CONTROLLER means that nothing was decided, but the next controller continues a decision whose first piece is committed. */
    private void failAsDeposed(PendingCommand<?> pending) {
        fail(pending, pending.isRest ? pending.unknownOutcome("", DEPOSED) : notController());
    }

    /** A batch was applied on this voter, whoever decided it. */
    public void onApplied(Applied applied, long term, long nowNs) {
        Leadership l = leadership;
        if (l == null) {
            return;
        }
        l.clock().follow(applied.after().clockMs(), nowNs);
        l.duties().onApplied(applied, nowNs);
        events.onApplied(applied);
        Speculation.Match match = l.speculation()
                .applied(applied, term, entry -> events.onCommitted(entry.batches, nowNs - entry.handedInNs));
        if (match == Speculation.Match.USURPED) {
            String why = "another batch took offset " + applied.offset() + " in the log";
            endSpeculation(l, null, AppendOutcome.UNKNOWN, why, nowNs);
        }
    }

    /** A barrier was applied: if it is the awaited one, the log has said what became of everything. */
    public void onBarrier(long term, long barrierId) {
        Leadership l = leadership;
        if (l == null || term != l.speculation().epoch || !l.barrier().applied(barrierId)) {
            return;
        }
        List<PendingCommand<?>> again =
                l.speculation().abandon(null, AppendOutcome.UNKNOWN, "it did not appear in the log");
        l.speculation().restart();
        queue.putBack(again);
        queue.dropAnsweredRests();
        for (PendingCommand<?> fencing : queue.removeFencing()) {
            fail(
                    fencing,
                    new MusterException(
                            ErrorCode.UNKNOWN_OUTCOME,
                            "The outcome of an earlier decision was unknown; the broker is checked again before it is"
                                    + " fenced."));
        }
        l.duties().onOutcomesKnown();
        LOG.info(
                "Decisions resume in epoch {} at offset {}.",
                l.speculation().epoch,
                l.speculation().committed().nextOffset());
    }

    /** The image was replaced by a snapshot. */
    public void onImageReplaced(MetadataImage image, long nowNs) {
        Leadership l = leadership;
        if (l != null) {
            l.clock().follow(image.clockMs(), nowNs);
            l.speculation().replaced(image);
            l.duties().onImageReplaced(image, nowNs);
            endSpeculation(l, null, AppendOutcome.UNKNOWN, "the image was replaced by a snapshot", nowNs);
        }
    }

    private void onOutcome(
            Leadership l, InFlightEntry entry, @Nullable AppendOutcome outcome, @Nullable Throwable error) {
        if (l != leadership || !l.speculation().isUnderWay(entry)) {
            return;
        }
        long nowNs = nanoClock.getAsLong();
        if (error != null) {
            String why = Sentences.clause(String.valueOf(error.getMessage()));
            endSpeculation(l, entry, AppendOutcome.REFUSED, why, nowNs);
        } else if (outcome == AppendOutcome.REFUSED) {
            endSpeculation(l, entry, AppendOutcome.REFUSED, "it is busy or no longer the leader", nowNs);
        } else if (outcome == AppendOutcome.COMMITTED) {
            endSpeculation(l, entry, AppendOutcome.UNKNOWN, "it was committed but ignored", nowNs);
        } else {
            endSpeculation(l, entry, AppendOutcome.UNKNOWN, "the log did not confirm it", nowNs);
        }
    }

    /** @param from null for everything under way */
    private void endSpeculation(
            Leadership l, @Nullable InFlightEntry from, AppendOutcome outcome, String why, long nowNs) {
        LOG.warn(
                "Epoch {}: the outcome of appends from offset {} is unknown: {}. Decisions pause until the log confirms"
                        + " it.",
                l.speculation().epoch,
                l.speculation().committed().nextOffset(),
                why);
        events.onSpeculationEnded();
        queue.putBack(l.speculation().abandon(from, outcome, why));
        queue.dropAnsweredRests();
        l.barrier().append(nowNs);
    }

    // ---- the loop

    /** Does what is due and appends what waits. */
    public void poll(long nowNs, long wallMs) {
        Leadership l = leadership;
        if (l == null) {
            return;
        }
        if (l.barrier().isAwaited()) {
            l.barrier().retryIfDue(nowNs);
            return;
        }
        l.clock().beginIfNew(wallMs, nowNs);
        l.duties().run(l.speculation().committed(), nowNs, l.clock().nowMs(nowNs));
        while (l.speculation().entriesInFlight() < settings.entriesInFlightMax()
                && (hasDueCommand(l) || hasDuePatient(l, nowNs))
                && !l.barrier().isAwaited()) {
            appendOne(l, nowNs, wallMs);
        }
    }

    private boolean hasDueCommand(Leadership l) {
        return queue.hasNext()
                && (l.speculation().entriesInFlight() == 0 || !queue.allAwaitNextEntry(settings.batchesPerEntryMax()));
    }

    private boolean hasDuePatient(Leadership l, long nowNs) {
        return hasDueRest(l, nowNs) || (queue.hasPatientCaller() && l.mayGoOn(false, nowNs));
    }

    private boolean hasDueRest(Leadership l, long nowNs) {
        if (maker.delaysRests()) {
            return false;
        }
        return queue.restsOnlyAddLoad()
                ? l.pace().mayAddLoad(l.duties().brokers(), nowNs)
                : queue.hasRest() && l.mayGoOn(queue.isNextRestUrgent(), nowNs);
    }

    /** When {@link #poll} is due if nothing happens before. */
    public long nextDeadlineNs(long nowNs) {
        Leadership l = leadership;
        if (l == null) {
            return Long.MAX_VALUE;
        }
        if (l.barrier().isAwaited()) {
            return l.barrier().retryNs();
        }
        long dutiesNs = l.duties().nextDeadlineNs(l.speculation().committed(), nowNs);
        return queue.hasPatient() ? Math.min(dutiesNs, nowNs + PiecePace.LOOK_NS) : dutiesNs;
    }

    /** One piece at most of a decision that comes in pieces, and what else waits: neither holds up the other. */
    private void appendOne(Leadership l, long nowNs, long wallMs) {
        InFlightEntry entry = new InFlightEntry();
        PendingCommand<?> rest = hasDueRest(l, nowNs) ? queue.nextRest() : null;
        for (PendingCommand<?> next = rest == null ? next(l, nowNs) : rest; next != null; next = next(l, nowNs)) {
            if (next == rest) {
                l.pace().restGoesOn(nowNs);
            }
            InFlightBatch batch = decide(l, next, nowNs, wallMs);
            if (batch != null) {
                int size = batch.batch.getSerializedSize();
                if (entry.bytes + size > Speculation.MAX_BATCH_BYTES) {
                    handIn(l, entry, nowNs);
                    entry = new InFlightEntry();
                }
                entry.add(batch, size);
                l.pace().decided(l.speculation().image().nextOffset(), size, nowNs);
            }
            if (entry.batches >= settings.batchesPerEntryMax() || entry.bytes >= settings.bytesPerEntryMax()) {
                break;
            }
        }
        if (entry.batches > 0) {
            handIn(l, entry, nowNs);
        }
    }

    private @Nullable PendingCommand<?> next(Leadership l, long nowNs) {
        if (queue.hasNext()) {
            return queue.next();
        }
        if (!queue.hasPatientCaller() || !l.mayGoOn(false, nowNs)) {
            return null;
        }
        l.pace().goesOn(nowNs);
        return queue.nextPatient();
    }

    private void handIn(Leadership l, InFlightEntry entry, long nowNs) {
        entry.handedInNs = nowNs;
        l.speculation().handedIn(entry);
        appends.batches(l.speculation().entryOf(entry), nowNs)
                .whenComplete((outcome, error) -> loop.execute(() -> onOutcome(l, entry, outcome, error)));
    }

    private <R> @Nullable InFlightBatch decide(Leadership l, PendingCommand<R> pending, long nowNs, long wallMs) {
        Speculation s = l.speculation();
        long startNs = nanoClock.getAsLong();
        try {
            long clockMs = Math.max(l.clock().nowMs(nowNs), s.image().clockMs());
            DecisionContext context = contexts.create(s.image(), clockMs, settings.bytesPerPieceMax());
            Decision<R> decision = maker.decide(pending.command, s.image(), context);
            if (!decision.isEmpty()) {
                InFlightBatch batch = s.batchFor(pending, decision, wallMs, clockMs);
                Command<R> unsaid = decision.rest();
                if (unsaid != null) {
                    queue.addRest(pending.withRest(unsaid));
                }
                return batch;
            }
            R reply = decision.reply().apply(s.image().nextOffset());
            s.afterAllSoFar(pending, () -> pending.answer.complete(reply));
        } catch (MusterException refused) {
            s.afterAllSoFar(pending, () -> fail(pending, refused));
        } catch (RuntimeException | StackOverflowError | AssertionError defect) {
            LOG.error(
                    "Could not decide {}; nothing changed, and this node stays the controller (invariant 11).",
                    pending.command,
                    defect);
            MusterException internal = new MusterException(
                    ErrorCode.INTERNAL,
                    "The controller could not decide " + pending.command.name() + ": " + defect
                            + (pending.isRest ? ". A part of the change was applied." : ". Nothing changed.")
                            + " This is a defect of Muster; its log on the controller has the details.",
                    defect);
            s.afterAllSoFar(pending, () -> fail(pending, internal));
        } finally {
            events.onDecided(pending.command.name(), nowNs - pending.submittedNs, nanoClock.getAsLong() - startNs);
        }
        return null;
    }

    /** The cluster's clock, which is no earlier than in {@code image}. Any thread. */
    public long clockMs(MetadataImage image) {
        Leadership l = leadership;
        return l == null ? image.clockMs() : Math.max(image.clockMs(), l.clock().nowMs(nanoClock.getAsLong()));
    }
}
