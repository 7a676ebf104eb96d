package io.muster.agent.core.replica;

import io.muster.agent.Partition;
import io.muster.agent.core.base.CreatedFiles;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CopyReport.Presence;
import io.muster.rpc.v1.LastSeenState;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** What this process knows about its data of one durable partition. It outlives a {@link LocalReplica} that is forgotten. Not thread-safe. */
public final class LocalCopy {
    private Presence presence;
    private Presence beforeDrop = Presence.ABSENT;
    /** Null while the image has no replica here. */
    private @Nullable PartitionState state;

    private boolean isUnconfirmed;
    private boolean isComplete;
    private boolean expectsFiles;
    private boolean awaitsFiles;
    private boolean awaitsCorrection;
    private boolean isEmptyLog;
    private boolean isLeftOpen;
    private boolean hasCreatedFiles;
    /** A complete list has omitted files that this directory once had, and no other replica has replaced them yet. */
    private boolean hasVanished;

    private @Nullable LastSeenState lastSeen;

    public LocalCopy(Presence presence) {
        this.presence = presence;
    }

    void follow(PartitionState now, boolean unconfirmed, int me) {
        state = now.hasReplica(me) ? now : null;
        isUnconfirmed = unconfirmed;
        isComplete = now.isComplete(me);
        expectsFiles = now.expectsFiles(me);
        awaitsFiles = now.isMissing(me);
        awaitsCorrection &= expectsFiles && (!isEmptyLog || now.isWritten());
        if (!unconfirmed) {
            lastSeen = null;
        }
    }

    void unassign() {
        state = null;
        isComplete = false;
        expectsFiles = false;
        awaitsFiles = false;
        awaitsCorrection = false;
    }

    /** The application has prepared the replica. That creates no data unless there is a source to get it from. */
    void prepared() {
        if (state != null
                && !isUnconfirmed
                && !awaitsCorrection
                && (isComplete || state.leader() != PartitionState.NONE)) {
            presence = Presence.STORED;
            hasVanished = false;
        }
    }

    public void declared() {
        presence = Presence.STORED;
        hasCreatedFiles = true;
    }

    /** Compares the application's list with the record of earlier processes. Without a record, a replica had files if the image relies on it. */
    public void checkVanished(Partition partition, CreatedFiles earlier) {
        hasVanished = !isStored() && earlier.contains(partition, expectsFiles || awaitsFiles);
        hasCreatedFiles |= hasVanished;
    }

    /** A {@code prepare} has succeeded, so a complete list includes the partition from now on. */
    public void filesCreated() {
        hasCreatedFiles = true;
    }

    public boolean hasCreatedFiles() {
        return hasCreatedFiles;
    }

    public void lost() {
        presence = Presence.MISSING;
        forgetFiles();
    }

    private void forgetFiles() {
        hasCreatedFiles = false;
        hasVanished = false;
    }

    boolean isMissing() {
        return presence == Presence.MISSING;
    }

    void dropped() {
        beforeDrop = presence;
        presence = Presence.ABSENT;
        forgetFiles();
    }

    /** The {@code drop} has not started, so the application still has what it had. */
    void dropRefused() {
        presence = beforeDrop;
        hasCreatedFiles = isStored();
    }

    /** Returns true if the image relies on data that the application has not declared. */
    public boolean checkMissing() {
        awaitsCorrection = presence == Presence.ABSENT && expectsFiles && state != null && state.leaderEpoch() > 0;
        if (awaitsCorrection) {
            presence = Presence.MISSING;
        }
        return awaitsCorrection;
    }

    /** The application has opened an empty log. The image may have changed since it was asked. */
    void foundEmpty() {
        isEmptyLog = true;
        awaitsCorrection = expectsFiles && state != null && state.isWritten();
        presence = Presence.MISSING;
    }

    /** The metadata waits for this replica's files to return. */
    boolean awaitsFiles() {
        return awaitsFiles;
    }

    public boolean awaitsCorrection() {
        return awaitsCorrection;
    }

    /** True if the image relies on this replica for acknowledged writes. */
    boolean mustHaveEntries() {
        return isComplete && state != null && state.isWritten();
    }

    public boolean isStored() {
        return presence == Presence.STORED;
    }

    boolean mayHaveData() {
        return isStored() || presence == Presence.UNDECLARED;
    }

    /** The replica was forgotten while the application had it open, so it needs no second {@code prepare}. */
    boolean isLeftOpen() {
        return isLeftOpen;
    }

    public void leftOpen(boolean isOpen) {
        isLeftOpen = isOpen;
    }

    /** The log that this process has followed up to {@code offset} was replaced by a restored or recovered one. */
    public void logLost(long offset) {
        if (state != null && !isUnconfirmed) {
            LastSeenState.Builder seen =
                    LastSeenState.newBuilder().setOffset(offset).setComplete(isComplete);
            Arrays.stream(state.replicas()).forEach(seen::addReplicas);
            lastSeen = seen.build();
        }
    }

    /** True if an election may depend on this replica's report. */
    public boolean isInQuestion() {
        return awaitsCorrection
                || (state != null
                        && state.leader() == PartitionState.NONE
                        && (isUnconfirmed || awaitsFiles || !mayHaveData()));
    }

    public CopyReport report(Partition partition) {
        CopyReport.Builder report = CopyReport.newBuilder()
                .setResourceId(partition.resourceId())
                .setPartition(partition.number())
                .setPresence(presence)
                .setLeaderEpoch(state == null ? 0 : state.leaderEpoch())
                .setAwaitsCorrection(awaitsCorrection)
                .setVanished(hasVanished);
        return (lastSeen == null ? report : report.setLastSeen(lastSeen)).build();
    }
}
