package io.muster.controller.session;

import io.muster.controller.decide.checkpoint.SaveCheckpoints;
import io.muster.controller.submit.Errors;
import io.muster.controller.submit.Submitter;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Checkpoint;
import io.muster.rpc.v1.CheckpointResults;
import io.muster.rpc.v1.CheckpointSave;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Merges the saves of all sessions into few batches, one at a time, so that they neither use up the offsets of the log nor delay other
 * decisions. Brokers share the rate equally. Urgent saves wait only for the batch in progress. Thread-safe.
 */
public final class CheckpointQueue {
    private static final SafeLogger LOG = SafeLogger.of(CheckpointQueue.class);

    /** Ten batches a second use up the offsets of a generation in 13 years. */
    static final long INTERVAL_NS = 100_000_000;
    /** So many batches may follow each other at once after an idle time, for callers that wait for one save before the next. */
    static final int BURST_BATCHES = 5;

    static final int BYTES_PER_SECOND = 256 << 10;
    private static final long BYTES_PER_BATCH = BYTES_PER_SECOND * INTERVAL_NS / 1_000_000_000;
    private static final int URGENT_BYTES_PER_BATCH = 100_000;
    /** Several times what an agent has in flight. */
    static final int BYTES_PER_SESSION_MAX = 1 << 20;

    private final Submitter submitter;
    private final Runnable wake;
    /** The senders with waiting saves, in the order of their turns. */
    private final Set<Sender> withOrdinary = new LinkedHashSet<>();

    private final Set<Sender> withUrgent = new LinkedHashSet<>();
    private boolean isBatchInProgress;
    /** The last batch failed, so all saves wait for the interval. */
    private boolean backsOff;

    /** When the rate of batches allows the next one. It lies in the past while a part of the burst is left. */
    private long nextSlotNs = Long.MIN_VALUE;
    /** When the rate of bytes allows it too. */
    private long ordinaryDueNs = Long.MIN_VALUE;

    private long retryNs;

    /** @param wake has {@link #submitDue} called soon */
    public CheckpointQueue(Submitter submitter, Runnable wake) {
        this.submitter = submitter;
        this.wake = wake;
    }

    /** The saves of one session. Guarded by the queue's lock. */
    final class Sender {
        private final int broker;
        private final long brokerEpoch;
        private final Consumer<CheckpointResults> results;
        /** By sequence. */
        private final Map<Long, CheckpointSave> ordinary = new LinkedHashMap<>();

        private final Map<Long, CheckpointSave> urgent = new LinkedHashMap<>();
        private final Map<Long, CheckpointSave> submitted = new LinkedHashMap<>();
        private long bytes;
        private long highestSequence;
        private boolean isClosed;

        private Sender(int broker, long brokerEpoch, Consumer<CheckpointResults> results) {
            this.broker = broker;
            this.brokerEpoch = brokerEpoch;
            this.results = results;
        }

        /**
         * Returns false if too many saves wait. A repeat of a save that is already submitted counts only if its batch fails: the broker acts on
         * the first result, and a second decision could store a save that the first has rejected.
         */
        boolean add(List<CheckpointSave> saves) {
            synchronized (CheckpointQueue.this) {
                if (bytes
                                + saves.stream()
                                        .mapToLong(CheckpointSave::getSerializedSize)
                                        .sum()
                        > BYTES_PER_SESSION_MAX) {
                    return false;
                }
                long seen = highestSequence; // the first message of a session repeats saves in any order
                for (CheckpointSave save : saves) {
                    if (save.getSequence() > seen || ordinary.containsKey(save.getSequence())) {
                        park(save);
                    } else {
                        submitted.replace(save.getSequence(), save);
                    }
                    highestSequence = Math.max(highestSequence, save.getSequence());
                }
            }
            wake.run();
            return true;
        }

        /** A waiting save is repeated when it becomes urgent. */
        private void park(CheckpointSave save) {
            if (isClosed || urgent.containsKey(save.getSequence())) {
                return;
            }
            CheckpointSave earlier = ordinary.remove(save.getSequence());
            bytes += save.getSerializedSize() - (earlier == null ? 0 : earlier.getSerializedSize());
            (save.getUrgent() ? urgent : ordinary).put(save.getSequence(), save);
            (save.getUrgent() ? withUrgent : withOrdinary).add(this);
            if (ordinary.isEmpty()) {
                withOrdinary.remove(this);
            }
        }

        /** Drops the waiting saves; the broker repeats them in its next session. */
        void close() {
            synchronized (CheckpointQueue.this) {
                isClosed = true;
                ordinary.clear();
                urgent.clear();
                withOrdinary.remove(this);
                withUrgent.remove(this);
            }
        }
    }

    Sender open(int broker, long brokerEpoch, Consumer<CheckpointResults> results) {
        return new Sender(broker, brokerEpoch, results);
    }

    /** When {@link #submitDue} has something to do; {@link Long#MAX_VALUE} for never. */
    public synchronized long nextNs(long nowNs) {
        if (isBatchInProgress || (withUrgent.isEmpty() && withOrdinary.isEmpty())) {
            return Long.MAX_VALUE;
        }
        long dueNs = withUrgent.isEmpty() ? Math.max(nowNs, ordinaryDueNs) : nowNs;
        return backsOff ? Math.max(dueNs, retryNs) : dueNs;
    }

    /** Submits the next batch if it is due. */
    public void submitDue(long nowNs) {
        Map<Sender, List<CheckpointSave>> batch = takeDue(nowNs);
        if (batch.isEmpty()) {
            return;
        }
        List<SaveCheckpoints.Report> reports = new ArrayList<>();
        batch.forEach(
                (sender, saves) -> reports.add(new SaveCheckpoints.Report(sender.broker, sender.brokerEpoch, saves)));
        submitter.submit(new SaveCheckpoints(reports)).whenComplete((results, error) -> ended(batch, results, error));
    }

    private synchronized Map<Sender, List<CheckpointSave>> takeDue(long nowNs) {
        if (nextNs(nowNs) > nowNs) {
            return Map.of();
        }
        Map<Sender, List<CheckpointSave>> batch = new LinkedHashMap<>();
        take(true, URGENT_BYTES_PER_BATCH, batch);
        if (nowNs >= ordinaryDueNs && !withOrdinary.isEmpty()) {
            long bytes = take(false, BYTES_PER_BATCH, batch);
            nextSlotNs = Math.max(nextSlotNs, nowNs - (BURST_BATCHES - 1) * INTERVAL_NS) + INTERVAL_NS;
            ordinaryDueNs = Math.max(nextSlotNs, nowNs + bytes * 1_000_000_000 / BYTES_PER_SECOND);
        }
        isBatchInProgress = true;
        retryNs = nowNs + INTERVAL_NS;
        return batch;
    }

    /** In each turn a sender gives about as many bytes as the largest value has. Returns the bytes taken. */
    private long take(boolean isUrgent, long limitBytes, Map<Sender, List<CheckpointSave>> batch) {
        Set<Sender> turns = isUrgent ? withUrgent : withOrdinary;
        long taken = 0;
        while (taken < limitBytes && !turns.isEmpty()) {
            Sender sender = turns.iterator().next();
            Iterator<CheckpointSave> waiting =
                    (isUrgent ? sender.urgent : sender.ordinary).values().iterator();
            long turnEnd = taken + Checkpoint.MAX_BYTES;
            while (taken < turnEnd && waiting.hasNext()) {
                CheckpointSave save = waiting.next();
                waiting.remove();
                sender.submitted.put(save.getSequence(), save);
                batch.computeIfAbsent(sender, unused -> new ArrayList<>()).add(save);
                taken += save.getSerializedSize();
                sender.bytes -= save.getSerializedSize();
            }
            turns.remove(sender);
            if (waiting.hasNext()) {
                turns.add(sender);
            }
        }
        return taken;
    }

    private void ended(
            Map<Sender, List<CheckpointSave>> batch,
            @Nullable List<CheckpointResults> results,
            @Nullable Throwable error) {
        synchronized (this) {
            isBatchInProgress = false;
            backsOff = error != null;
            for (Sender sender : batch.keySet()) {
                if (error != null) {
                    sender.submitted.values().forEach(sender::park);
                }
                sender.submitted.clear();
            }
        }
        if (results != null) {
            Iterator<CheckpointResults> next = results.iterator();
            batch.keySet().forEach(sender -> sender.results.accept(next.next()));
        } else if (error != null && !Errors.passes(error)) {
            Errors.tell(LOG, error, "Could not save checkpoints");
        }
        wake.run();
    }
}
