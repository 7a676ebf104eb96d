package io.muster.testkit.sim.work;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.RetryLater;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.testkit.invariant.HandledWork;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the application of one process knows about its replicas, from its own calls alone. Not thread-safe. */
public final class CallJournal {
    /** One replica. */
    public static final class Entry {
        private @Nullable Callback running;
        private @Nullable Ownership led;
        private boolean prepared;
        private boolean hasBegunPrepare;
        private boolean wasPrepared;
        private @Nullable Callback failed;
        /** When the running guarded actions began, oldest first. */
        private final List<Long> actionsNs = new ArrayList<>();

        private long longestActionNs;
        private long changes;
        private boolean hasReleaseMetAction;

        /** The call that has not returned yet. */
        public @Nullable Callback running() {
            return running;
        }

        /** The ownership whose {@code lead} has succeeded, until its {@code release} begins. */
        public @Nullable Ownership led() {
            return led;
        }

        public boolean isPrepared() {
            return prepared;
        }

        /** True if a {@code prepare} has begun in this process and none has succeeded, or if a {@code drop} is running. */
        public boolean isNotKept() {
            return (hasBegunPrepare && !wasPrepared) || (running != null && running.kind() == CallbackKind.DROP);
        }

        /** True if the last call was a {@code prepare} that failed, or a {@code lead} at this epoch that did. */
        public boolean hasFailed(long leaderEpoch) {
            return failed instanceof Callback.Lead lead ? lead.ownership().epoch() == leaderEpoch : failed != null;
        }

        /** True while a guarded action runs. */
        public boolean isActing() {
            return !actionsNs.isEmpty();
        }

        /** True if a guarded action was running when {@code release} began, until the next {@code lead}. */
        public boolean hasReleaseMetAction() {
            return hasReleaseMetAction;
        }

        /** The age of the oldest running action; 0 if there is none. */
        public long oldestActionNs(long nowNs) {
            return isActing() ? nowNs - actionsNs.get(0) : 0;
        }

        /** The duration of the longest action that has ended. */
        public long longestActionNs() {
            return longestActionNs;
        }

        /** Rises when a failed replica is removed, and with every call that succeeds, except those that only notify the application. */
        public long changes() {
            return changes;
        }
    }

    private final Map<Partition, Entry> entries = new HashMap<>();

    public Entry of(Partition partition) {
        return entries.computeIfAbsent(partition, unused -> new Entry());
    }

    Stream<Partition> inLead() {
        return entries.values().stream()
                .flatMap(entry -> Stream.ofNullable(entry.running))
                .filter(running -> running.kind() == CallbackKind.LEAD)
                .map(Callback::partition);
    }

    /** True if a failed call has not been retried successfully yet. */
    public boolean awaitsRetry() {
        return entries.values().stream().anyMatch(entry -> entry.failed != null);
    }

    /** A failure ends with its replica. No call says so, because a replica that was never prepared is not dropped. */
    public void forgetRemoved(MetadataImage image, int broker) {
        forgetFailures(partition -> image.partition(partition.resourceId(), partition.number())
                .filter(state -> state.hasReplica(broker) && HandledWork.hasCode(image, broker, state))
                .isEmpty());
    }

    /** These replicas have ended, so their failed calls are not retried. */
    public void forgetFailures(Predicate<Partition> hasEnded) {
        entries.forEach((partition, entry) -> {
            if (entry.failed != null && hasEnded.test(partition)) {
                entry.failed = null;
                entry.changes++;
            }
        });
    }

    void began(Callback callback) {
        Entry entry = of(callback.partition());
        entry.running = callback;
        entry.hasBegunPrepare |= callback.kind() == CallbackKind.PREPARE;
        switch (callback.kind()) {
            case PREPARE, DROP -> entry.prepared = false;
            case LEAD -> entry.hasReleaseMetAction = false;
            case RELEASE -> {
                entry.led = null;
                entry.hasReleaseMetAction = entry.isActing();
            }
            case REPLICAS_CHANGED, BEFORE_RELEASE, PROPERTIES_CHANGED -> {}
        }
    }

    public void returned(Callback callback, @Nullable Throwable failure) {
        Entry entry = of(callback.partition());
        CallbackKind kind = callback.kind();
        entry.running = null;
        if (kind == CallbackKind.REPLICAS_CHANGED
                || kind == CallbackKind.BEFORE_RELEASE
                || kind == CallbackKind.PROPERTIES_CHANGED) {
            return;
        }
        boolean isError =
                failure != null && !(failure instanceof RetryLater) && !(failure instanceof CancellationException);
        entry.failed = isError && (kind == CallbackKind.PREPARE || kind == CallbackKind.LEAD) ? callback : null;
        if (failure == null) {
            entry.changes++;
            entry.prepared |= kind == CallbackKind.PREPARE;
            entry.wasPrepared |= entry.prepared;
            entry.led = callback instanceof Callback.Lead lead ? lead.ownership() : null;
        }
    }

    void skippedPrepare(Partition partition) {
        Entry entry = of(partition);
        entry.failed = null;
        entry.prepared = true;
        entry.changes++;
    }

    /** The application has reported that the replica failed. */
    void replicaFailed(Partition partition) {
        of(partition).prepared = false;
    }

    void actionBegan(Partition partition, long nowNs) {
        of(partition).actionsNs.add(nowNs);
    }

    void actionEnded(Partition partition, long beganNs, long nowNs) {
        Entry entry = of(partition);
        entry.actionsNs.remove((Long) beganNs);
        entry.longestActionNs = Math.max(entry.longestActionNs, nowNs - beganNs);
    }
}
