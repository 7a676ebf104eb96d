package io.muster.controller.loop;

import io.muster.controller.decide.Decision;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.Batch;
import io.muster.log.v1.Cause;
import io.muster.log.v1.LogEntry;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.AppendOutcome;
import io.muster.metadata.record.LogCodec;
import io.muster.text.OneLine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The committed image, the controller's own batches under way, and the image that both together make. It lasts for one
 * epoch. Not thread-safe.
 */
final class Speculation {
    /** Room in an entry for what is around its batches. */
    private static final int ENTRY_OVERHEAD_BYTES = 1024;

    static final int MAX_BATCH_BYTES = LogCodec.MAX_ENTRY_BYTES - ENTRY_OVERHEAD_BYTES;

    final long epoch;
    private final Deque<InFlightEntry> entries = new ArrayDeque<>();
    private MetadataImage committed;
    private MetadataImage image;
    private @Nullable InFlightBatch last;

    Speculation(long epoch, MetadataImage committed) {
        this.epoch = epoch;
        this.committed = committed;
        this.image = committed;
    }

    MetadataImage committed() {
        return committed;
    }

    /** What decisions are made against. */
    MetadataImage image() {
        return image;
    }

    int entriesInFlight() {
        return entries.size();
    }

    /**
     * Makes the batch of a decision and applies it to the image.
     *
     * @throws MusterException if the batch is too large for the log; nothing changed
     * @throws RuntimeException if the records break an invariant; nothing changed
     */
    <R> InFlightBatch batchFor(PendingCommand<R> pending, Decision<R> decision, long wallMs, long clockMs) {
        long offset = image.nextOffset();
        Batch batch = Batch.newBuilder()
                .setControllerEpoch(epoch)
                .setBaseOffset(offset)
                .setTimestampMs(wallMs)
                .setClockMs(clockMs)
                .setCause(onOneLine(decision.cause()))
                .addAllRecords(decision.records())
                .build();
        if (batch.getSerializedSize() > MAX_BATCH_BYTES) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The change would take " + batch.getSerializedSize() + " bytes of the log and one change may take "
                            + MAX_BATCH_BYTES + "; nothing changed.");
        }
        image = image.apply(batch).after();
        InFlightBatch inFlight = new InFlightBatch(pending, batch, () -> {
            if (decision.rest() == null) {
                complete(pending, decision, offset);
            }
        });
        last = inFlight;
        return inFlight;
    }

    private static <R> void complete(PendingCommand<R> pending, Decision<R> decision, long offset) {
        try {
            pending.answer.complete(decision.reply().apply(offset));
        } catch (RuntimeException e) {
            pending.fail(new MusterException(
                    ErrorCode.INTERNAL,
                    "The change was made at offset " + offset + ", but building its reply failed: " + e.getMessage(),
                    e));
        }
    }

    /** Runs {@code complete} when everything decided so far is applied: now, if nothing is under way. */
    void afterAllSoFar(PendingCommand<?> pending, Runnable complete) {
        if (last == null) {
            complete.run();
        } else {
            last.followers.add(new InFlightBatch.Follower(pending, complete));
        }
    }

    LogEntry entryOf(InFlightEntry entry) {
        return LogCodec.entry(
                image.formatLevel(),
                epoch,
                entry.unapplied.stream().map(s -> s.batch).toList());
    }

    void handedIn(InFlightEntry entry) {
        entries.addLast(entry);
    }

    boolean isUnderWay(InFlightEntry entry) {
        return entries.contains(entry);
    }

    /** How a batch that was applied relates to what is under way. */
    enum Match {
        /** It is the oldest one under way. */
        OURS,
        /** Nothing of ours was due: a batch of an earlier speculation surfaced. */
        STRAY,
        /** It took the place of one under way: everything under way is void. */
        USURPED
    }

    /** A batch was applied. Completes its callers; returns the entry that it finished through {@code finished}. */
    Match applied(Applied applied, long term, java.util.function.Consumer<InFlightEntry> finished) {
        committed = applied.after();
        InFlightEntry entry = entries.peekFirst();
        if (entry == null) {
            if (last == null) {
                image = committed;
            }
            return Match.STRAY;
        }
        InFlightBatch inFlight = entry.unapplied.getFirst();
        if (term != epoch || !inFlight.batch.equals(applied.batch())) {
            return Match.USURPED;
        }
        entry.unapplied.removeFirst();
        if (entry.unapplied.isEmpty()) {
            entries.removeFirst();
            finished.accept(entry);
        }
        if (inFlight == last) {
            // The two images are equal; the committed one shares its memory with everybody else's.
            last = null;
            image = committed;
        }
        inFlight.applied();
        return Match.OURS;
    }

    void replaced(MetadataImage newImage) {
        committed = newImage;
    }

    /**
     * Gives up {@code from} and everything after it: these callers fail; those that only waited behind are returned, to be
     * decided again.
     *
     * @param from null for everything under way
     */
    List<PendingCommand<?>> abandon(@Nullable InFlightEntry from, AppendOutcome outcome, String why) {
        List<PendingCommand<?>> again = new ArrayList<>();
        Deque<InFlightEntry> kept = new ArrayDeque<>();
        boolean giveUp = from == null;
        while (!entries.isEmpty()) {
            InFlightEntry entry = entries.removeFirst();
            giveUp |= entry == from;
            if (!giveUp) {
                kept.addLast(entry);
                continue;
            }
            boolean refused = entry == from && outcome == AppendOutcome.REFUSED;
            for (InFlightBatch inFlight : entry.unapplied) {
                boolean changedNothing = refused && !inFlight.pending.isRest;
                inFlight.pending.fail(changedNothing ? refused(inFlight, why) : unknown(inFlight, why));
                inFlight.followers.forEach(f -> again.add(f.pending()));
            }
        }
        entries.addAll(kept);
        last = kept.isEmpty() ? null : kept.getLast().unapplied.peekLast();
        return again;
    }

    /** The log has said what became of everything: go on from the committed image. */
    void restart() {
        image = committed;
        last = null;
    }

    private static MusterException refused(InFlightBatch inFlight, String why) {
        return new MusterException(
                ErrorCode.OVERLOADED,
                "The log rejected " + inFlight.pending.command.name() + ": " + why + ". Nothing changed; retry later.");
    }

    private static MusterException unknown(InFlightBatch inFlight, String why) {
        return inFlight.pending.unknownOutcome(inFlight.batch.getCause().getRequestId(), why);
    }

    /** What a broker or its application said may be in it, and it is printed for ever. */
    private static Cause onOneLine(Cause cause) {
        return OneLine.is(cause.getSentence()) && OneLine.is(cause.getActor())
                ? cause
                : cause.toBuilder()
                        .setSentence(OneLine.of(cause.getSentence()))
                        .setActor(OneLine.of(cause.getActor()))
                        .build();
    }
}
