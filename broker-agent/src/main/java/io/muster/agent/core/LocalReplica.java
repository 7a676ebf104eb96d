package io.muster.agent.core;

import io.muster.agent.Partition;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This broker's replica of one partition, as a state machine: it compares what the image assigns with what the application has
 * reached, and names the next call into the application. {@link LocalReplicas} makes the calls. Not thread-safe.
 */
final class LocalReplica {
    /** No leader epoch. */
    static final long NONE = -1;

    private final Partition partition;
    private final Attempts attempts = new Attempts();

    // what the image assigns

    private boolean assigned;
    private boolean inReadySet;
    private boolean adding;
    private boolean durable;
    /** The image may be wrong about where the data is: see {@link Assignment#unconfirmed}. */
    private boolean unconfirmed;

    /** With its policy; null until the first assignment. */
    private @Nullable Resource resource;

    private long leaderEpoch;
    private long leadEpoch = NONE;
    private long releasingEpoch = NONE;
    private int strikes;

    // what the application has reached

    private ReplicaPhase phase = ReplicaPhase.NOT_READY;
    /** A {@code prepare} has succeeded or was cancelled midway since the last {@code drop}, so there is something to drop. */
    private boolean built;
    /** It must be prepared again although it is built: this durable replica may lack writes. */
    private boolean stale;
    /** The partition's leader epoch when the last {@code prepare} began. */
    private long preparedAtEpoch;

    /** Open or closed; null once nothing can run under it any more. */
    private @Nullable OwnershipHandle ownership;

    /** It was open when it was looked at last; the application may have given it up since. */
    private boolean open;

    /** The ownership has outlasted the release timeout, and no lease covers it any more. */
    private boolean abandoned;

    /** It has not ended for a while since then either. */
    private boolean hung;

    /** The running call of {@code prepare}; null in other phases. */
    private @Nullable Callback preparing;

    private long closedAtNs;

    /** Null unless the resource is replicated. */
    private @Nullable Replication replication;
    /** Null unless the resource is durable. */
    private @Nullable LocalCopy copy;

    /** Null while the replica is steady. */
    private StatusReports.@Nullable Entry status;

    LocalReplica(Partition partition) {
        this.partition = partition;
    }

    void attach(LocalCopy data) {
        copy = data;
        if (data.isLeftOpen()) {
            data.leftOpen(false);
            phase = ReplicaPhase.STANDBY;
            built = true;
        }
    }

    // ---- the image

    /** Takes over what the image says. */
    void follow(Assignment assignment, int me) {
        PartitionState state = assignment.state();
        if (state == null) {
            unconfirmed &= !assignment.deleted();
            unassign();
            return;
        }
        boolean ready = state.isReady(me);
        resource = state.resource();
        durable = state.resource().stateKind() == StateKind.STATE_DURABLE;
        leaderEpoch = state.leaderEpoch();
        assigned = state.hasReplica(me);
        if (replication == null && state.resource().isReplicated()) {
            replication = new Replication(partition);
        }
        stale |= copiesInPrepare() && !ready && (!assigned || inReadySet || leaderEpoch != preparedAtEpoch);
        // The batch that removes the replica may also grant the partition, which confirms nothing about this copy.
        unconfirmed = assignment.unconfirmed() || (unconfirmed && !assigned);
        inReadySet = ready;
        adding = state.isAdding(me);
        releasingEpoch = state.releasing() == me ? state.leaderEpoch() : NONE;
        strikes = assignment.strikes();
        leadAt(state.leader() == me ? state.leaderEpoch() : NONE);
        if (copy != null) {
            copy.follow(state, unconfirmed, me);
        }
        notePrepared();
    }

    private void notePrepared() {
        if (copy != null && built && phase != ReplicaPhase.DROPPING) {
            copy.prepared();
        }
    }

    /** A replicated partition catches up with its leader at any time instead. */
    private boolean copiesInPrepare() {
        return durable && replication == null;
    }

    /**
     * The application had data of the partition when this process started.
     *
     * @param isKnownToImage false if the image may not know that the data is here
     */
    void foundStored(boolean isKnownToImage) {
        built = true;
        if (!assigned) {
            durable = true;
            unconfirmed = !isKnownToImage;
        }
    }

    /** This broker was fenced since the last image, or until this one. The leader has not kept the replica up to date meanwhile. */
    void brokerWasAway() {
        stale |= copiesInPrepare() && !inReadySet;
    }

    /** The next image comes from a log that has lost changes, perhaps the one that moved the data here. */
    void distrustImage() {
        unconfirmed = durable;
    }

    /** The image has no such replica any more. */
    void unassign() {
        if (copy != null) {
            copy.unassign();
        }
        stale |= copiesInPrepare();
        assigned = false;
        inReadySet = false;
        releasingEpoch = NONE;
        leadAt(NONE);
    }

    /**
     * The rule for {@code drop}: only metadata that is known to be current deletes durable data. Otherwise the replica is forgotten once
     * it is idle, and its data stays with the application.
     *
     * @return true if it was forgotten now
     */
    boolean forgetInsteadOfDrop() {
        boolean isIdle =
                ownership == null && !isTelling() && (phase == ReplicaPhase.STANDBY || phase == ReplicaPhase.NOT_READY);
        if (assigned || !unconfirmed || !built || !isIdle) {
            return false;
        }
        if (copy != null) {
            copy.leftOpen(replication != null && phase == ReplicaPhase.STANDBY);
        }
        phase = ReplicaPhase.NOT_READY;
        built = false;
        return true;
    }

    private void leadAt(long epoch) {
        if (epoch != leadEpoch) {
            attempts.stopWaiting();
            if (epoch != NONE) {
                attempts.restart();
            }
        }
        leadEpoch = epoch;
    }

    // ---- the ownership

    /**
     * Closes the ownership if it no longer agrees with the image, the lease or the broker's standing.
     *
     * @return true if it was open
     */
    boolean closeIfLost(Standing standing, long nowNs) {
        OwnershipHandle owned = ownership;
        if (owned == null || !open) {
            return false;
        }
        if (!owned.isClosed()
                && leadEpoch == owned.epoch()
                && standing.mayLead()
                && !standing.leaving()
                && !owned.hasExpired()) {
            owned.moveTo(standing.tenure());
            owned.outliveLease(servesWithoutQuorum());
            if (!owned.hasExpired()) {
                return false;
            }
        }
        owned.close();
        open = false;
        closedAtNs = nowNs;
        return true;
    }

    /** Forgets the ownership, and returns it, if nothing runs under it and nothing ever will. */
    Optional<OwnershipHandle> takeEnded() {
        OwnershipHandle owned = ownership;
        if (owned == null || phase != ReplicaPhase.STANDBY || !owned.isDrained()) {
            return Optional.empty();
        }
        ownership = null;
        abandoned = false;
        hung = false;
        return Optional.of(owned);
    }

    private boolean servesWithoutQuorum() {
        return resource != null && resource.servesWithoutQuorum();
    }

    /** How long a hand-over waits for this replica, given the cluster's release timeout. */
    Duration releaseTimeout(Duration ofCluster) {
        return resource == null ? ofCluster : Duration.ofMillis(resource.releaseTimeoutMs(ofCluster.toMillis()));
    }

    /** The image waits for a release, and something may still run here under a lease. */
    boolean owesRelease() {
        return releasingEpoch != NONE && !hasReleased();
    }

    /** The hand-over no longer waits for what still runs under the ownership. */
    void abandon() {
        abandoned = true;
    }

    /** What runs under the abandoned ownership is not about to end, so a new grant should go to another broker. */
    void markHung() {
        hung = true;
    }

    // ---- the application

    /**
     * The next call that brings the application nearer to what the image assigns; empty if there is none now, or one is running.
     */
    Optional<CallbackKind> nextCall(Standing standing, long nowNs) {
        if (isTelling()) {
            return Optional.empty();
        }
        return switch (phase) {
            case NOT_READY -> {
                if (!assigned) {
                    yield onlyIf(built && !unconfirmed, CallbackKind.DROP);
                }
                yield onlyIf(mayPrepare(standing) && attempts.isDue(nowNs), CallbackKind.PREPARE);
            }
            case STANDBY -> nextCallOfStandby(standing, nowNs);
            case LEADING ->
                ownership != null && ownership.isClosed()
                        ? Optional.of(CallbackKind.RELEASE)
                        : onlyIf(owesView(standing), CallbackKind.REPLICAS_CHANGED);
            case PREPARING, STARTING, RELEASING, DROPPING -> Optional.empty();
        };
    }

    private Optional<CallbackKind> nextCallOfStandby(Standing standing, long nowNs) {
        boolean guardedActionsRun = ownership != null && ownership.isClosed();
        if (guardedActionsRun || standing.leaving()) {
            return Optional.empty();
        }
        if (!assigned) {
            return onlyIf(!unconfirmed, CallbackKind.DROP);
        }
        if (stale) {
            return onlyIf(mayPrepare(standing), CallbackKind.PREPARE);
        }
        if (owesView(standing)) {
            return Optional.of(CallbackKind.REPLICAS_CHANGED);
        }
        boolean mayLead =
                leadEpoch != NONE && standing.mayLead() && standing.tenure().holds() && attempts.isDue(nowNs);
        return onlyIf(mayLead, CallbackKind.LEAD);
    }

    /**
     * A {@code prepare} may overwrite the only good copy, so it waits while the image is unconfirmed. It also waits for an unfencing after
     * which it would have to be repeated, unless the application may need it to become ready or healthy.
     *
     * <p>That of a replicated partition only opens the data, which is needed to report its position. But while the image relies on missing
     * data, no {@code prepare} may create an empty copy: after a crash, the application would declare it as stored.
     */
    private boolean mayPrepare(Standing standing) {
        boolean wouldBeRepeated = copiesInPrepare() && !inReadySet && standing.awaitsUnfencing();
        boolean onlyOpens = replication != null && copy != null && copy.mayHaveData();
        boolean hidesLoss = copy != null && copy.awaitsCorrection();
        return standing.registered()
                && !standing.leaving()
                && (!unconfirmed || onlyOpens)
                && !hidesLoss
                && !wouldBeRepeated;
    }

    private boolean owesView(Standing standing) {
        return replication != null && replication.owesView() && standing.registered();
    }

    private boolean isTelling() {
        return replication != null && replication.isTelling();
    }

    private static Optional<CallbackKind> onlyIf(boolean holds, CallbackKind kind) {
        return holds ? Optional.of(kind) : Optional.empty();
    }

    /** The ownership under which {@code lead} is about to be called. One that a failed {@code lead} left open is used again. */
    void own(OwnershipHandle granted) {
        ownership = granted;
        open = true;
        granted.outliveLease(servesWithoutQuorum());
    }

    /** Cancels the running {@code prepare} if its result is no longer wanted, and returns that call once. */
    Optional<Callback> cancelUnwanted(boolean brokerHasLeft) {
        return assigned && !brokerHasLeft
                ? Optional.empty()
                : Optional.ofNullable(preparing)
                        .filter(call -> preparation(call).cancel());
    }

    /** The running call is a {@code prepare} that was cancelled. */
    boolean isCancelled() {
        return preparing != null && preparation(preparing).isCancelled();
    }

    private static PreparationHandle preparation(Callback call) {
        return Objects.requireNonNull(call.preparation());
    }

    /** A call into the application begins. */
    void begin(Callback call) {
        switch (call.kind()) {
            case PREPARE -> {
                if (phase == ReplicaPhase.STANDBY) {
                    attempts.restart(); // any failures were those of lead
                }
                preparing = call;
                stale = false;
                preparedAtEpoch = leaderEpoch;
                phase = ReplicaPhase.PREPARING;
                if (replication != null) {
                    replication.outdateView();
                }
            }
            case LEAD -> phase = ReplicaPhase.STARTING;
            case RELEASE -> phase = ReplicaPhase.RELEASING;
            case DROP -> {
                phase = ReplicaPhase.DROPPING;
                if (copy != null) {
                    copy.dropped();
                }
            }
            case REPLICAS_CHANGED -> Objects.requireNonNull(replication).begin(Objects.requireNonNull(call.view()));
        }
    }

    /**
     * The call has returned.
     *
     * @param done false if it threw
     * @return which call it was
     */
    CallbackKind returned(boolean done) {
        if (replication != null && replication.isTelling()) {
            replication.told();
            return CallbackKind.REPLICAS_CHANGED;
        }
        return switch (phase) {
            case PREPARING -> {
                PreparationHandle preparation = preparation(Objects.requireNonNull(preparing));
                preparation.end();
                preparing = null;
                boolean cancelled = preparation.isCancelled();
                phase = done && !cancelled ? ReplicaPhase.STANDBY : ReplicaPhase.NOT_READY;
                built |= done || (cancelled && preparation.hasStarted());
                notePrepared();
                yield CallbackKind.PREPARE;
            }
            case STARTING -> {
                phase = done ? ReplicaPhase.LEADING : ReplicaPhase.STANDBY;
                yield CallbackKind.LEAD;
            }
            case RELEASING -> {
                phase = ReplicaPhase.STANDBY;
                yield CallbackKind.RELEASE;
            }
            case DROPPING -> {
                phase = ReplicaPhase.NOT_READY;
                built = false;
                stale = false;
                yield CallbackKind.DROP;
            }
            case NOT_READY, STANDBY, LEADING ->
                throw new IllegalStateException("a callback of " + partition + " returned in phase " + phase);
        };
    }

    // ---- questions

    Partition partition() {
        return partition;
    }

    StatusReports.@Nullable Entry status() {
        return status;
    }

    void status(StatusReports.@Nullable Entry entry) {
        status = entry;
    }

    Attempts attempts() {
        return attempts;
    }

    ReplicaPhase phase() {
        return phase;
    }

    @Nullable
    OwnershipHandle ownership() {
        return ownership;
    }

    @Nullable
    Replication replication() {
        return replication;
    }

    @Nullable
    LocalCopy copy() {
        return copy;
    }

    boolean isDurable() {
        return durable;
    }

    boolean isUnconfirmed() {
        return unconfirmed;
    }

    /** When the ownership was closed. */
    long closedAtNs() {
        return closedAtNs;
    }

    /** The image has a replica here. */
    boolean isAssigned() {
        return assigned;
    }

    /** The epoch at which the image lets this broker lead, or {@link #NONE}. */
    long leadEpoch() {
        return leadEpoch;
    }

    long preparedAtEpoch() {
        return preparedAtEpoch;
    }

    /** The epoch whose release the image waits for, or {@link #NONE}. */
    long releasingEpoch() {
        return releasingEpoch;
    }

    /** Owners in a row that failed while leading the partition; 0 when it is not suspected. */
    int strikes() {
        return strikes;
    }

    /** The application can lead it, and the image does not say so yet. */
    boolean becameReady() {
        boolean leaderDecides = replication != null && leaderEpoch > 0;
        return assigned && !inReadySet && isPrepared() && !leaderDecides;
    }

    /** The image says that the application can lead it, and it cannot; or a move waits for it, and {@code prepare} keeps failing. */
    boolean becameUnready() {
        // A durable replica stays ready: it has the data, perhaps the only copy.
        boolean hangs = abandoned && !durable;
        return assigned
                && (inReadySet
                        ? hangs || (phase == ReplicaPhase.NOT_READY && attempts.failures() > 0)
                        : adding && !isPrepared() && attempts.areHopeless());
    }

    /** The application has prepared the replica or declared it as stored, and has not failed to open it since. */
    boolean hasCopy() {
        boolean isOpening = phase == ReplicaPhase.NOT_READY || phase == ReplicaPhase.PREPARING;
        return assigned && built && !stale && phase != ReplicaPhase.DROPPING && !(isOpening && attempts.failures() > 0);
    }

    /** The application's call that the next step waits for; empty if there is none, or the replica is serving or unassigned and released. */
    String awaitedCall() {
        boolean isReleasing = ownership != null && ownership.isClosed();
        if (!isReleasing && (!assigned || phase == ReplicaPhase.LEADING)) {
            return "";
        }
        return switch (phase) {
            case PREPARING -> preparing != null && preparation(preparing).hasStarted() ? "prepare" : "";
            case STARTING -> "lead";
            case RELEASING -> "release";
            case DROPPING -> "drop";
            case NOT_READY, STANDBY, LEADING -> isTelling() ? "replicasChanged" : isReleasing ? "a guarded action" : "";
        };
    }

    /** The work that the running {@code prepare} has reported as done. */
    long prepareProgress() {
        return preparing == null ? 0 : preparation(preparing).done();
    }

    boolean isPrepared() {
        return !stale
                && !abandoned
                && switch (phase) {
                    case STANDBY, STARTING, LEADING, RELEASING -> true;
                    case NOT_READY, PREPARING, DROPPING -> false;
                };
    }

    /** The image waits for a release, and nothing runs here under a lease any more. */
    boolean hasReleased() {
        return releasingEpoch != NONE && (ownership == null || abandoned);
    }

    /** The image lets it lead, and {@code lead} has not been called for that. */
    boolean waitsToLead() {
        return leadEpoch != NONE && phase == ReplicaPhase.STANDBY;
    }

    /** {@code lead} has failed several times in a row, or the application has given the partition up, or still hangs in the last one. */
    boolean failsToLead() {
        boolean mayHaveFailed = phase == ReplicaPhase.STANDBY || phase == ReplicaPhase.RELEASING;
        return leadEpoch != NONE && (hung || (mayHaveFailed && attempts.areHopeless()));
    }

    /** Why it {@link #failsToLead}. */
    String failureToLead() {
        return hung ? "a call under its last ownership has not returned" : attempts.lastFailure();
    }

    /** Several owners failed while leading this partition, and this broker leads it well. */
    boolean leadsThoughSuspected() {
        return strikes > 1 && leadEpoch != NONE && phase == ReplicaPhase.LEADING;
    }

    /** Nothing is left of it, here or in the image. */
    boolean isGone() {
        return !assigned && !built && ownership == null && releasingEpoch == NONE && phase == ReplicaPhase.NOT_READY;
    }
}
