package io.muster.agent.core.replica;

import io.muster.agent.core.lease.Standing;
import io.muster.agent.core.port.OwnershipHandle;

/** The agent's side of one ownership, from just before {@code lead} until nothing can run under it. Not thread-safe. */
public final class Grant {
    private enum State {
        /** Open at the last check; the application may have closed it since. */
        OPEN,
        /** Revoked, and still open for {@code beforeRelease}. */
        FINISHING,
        /** Guards reject new actions, and a hand-over waits for the running ones. */
        CLOSED,
        /** It has outlasted the release timeout, and no lease covers it any more. */
        ABANDONED
    }

    private final OwnershipHandle ownership;
    private State state = State.OPEN;
    private long closedAtNs;
    private long revokeOffset;
    private long actionLimitNs;
    private boolean outwaitsTimeout;
    private boolean endsWithQuorum;
    private long actedNs = Long.MIN_VALUE;

    public Grant(OwnershipHandle ownership) {
        this.ownership = ownership;
    }

    /** Ends an open ownership as in a planned hand-over, although the image still grants it. */
    public void endWithQuorum() {
        endsWithQuorum |= state == State.OPEN;
    }

    public boolean endsWithQuorum() {
        return endsWithQuorum;
    }

    /** True if the image or the end of the quorum has just revoked this valid ownership, and nothing else ends it. */
    public boolean isRevokedByPlan(ReplicaTarget target, Standing standing) {
        return state == State.OPEN && isOnlyRevoked(target, standing) && ownership.isValid();
    }

    /** True if the controller has cancelled the optional hand-over that waits for this ownership's actions. */
    public boolean isGivenBack(ReplicaTarget target, Standing standing) {
        return outwaitsTimeout
                && target.leads()
                && target.leaderEpoch() != ownership.epoch()
                && ownership.isInPlannedHandOver()
                && standing.mayLead()
                && !standing.leaving()
                && ownership.lease().holds();
    }

    /**
     * True if its epoch has a lease again, and its running actions are to continue under a new ownership. A periodic run does so after any
     * lapse. Other actions do so only after the end of the quorum, and if they outlast the action limit.
     */
    public boolean continuesActions(ReplicaTarget target, Standing standing, long nowNs) {
        boolean continues = ownership.hasRun()
                ? ownership.hasExpired() || endsWithQuorum
                : endsWithQuorum && ownership.hasActions() && nowNs >= actionLimitNs;
        return continues
                && ownership.givenUpFor() == null
                && target.leadsAt(ownership.epoch())
                && standing.mayLead()
                && !standing.leaving()
                && !standing.quorumEnds()
                && standing.tenure().holds();
    }

    private boolean isOnlyRevoked(ReplicaTarget target, Standing standing) {
        return (target.releases() || (endsWithQuorum && target.leads()))
                && target.leaderEpoch() == ownership.epoch()
                && standing.mayLead()
                && !standing.leaving()
                && ownership.givenUpFor() == null
                && ownership.lease().holds();
    }

    /**
     * @param offset the next offset of an image that shows the revoke
     * @param staysOpen whether {@code beforeRelease} is to be called
     */
    public void beginPlannedHandOver(long offset, boolean staysOpen) {
        ownership.beginPlannedHandOver();
        revokeOffset = offset;
        if (staysOpen) {
            state = State.FINISHING;
            ownership.beginFinishing();
        }
    }

    /**
     * Closes the ownership if it no longer agrees with the image, the lease or the broker's standing.
     *
     * @return true if it was open
     */
    public boolean closeIfLost(ReplicaTarget target, Standing standing, long nowNs) {
        if (!isAbandoned()
                && ownership.isInPlannedHandOver()
                && !isOnlyRevoked(target, standing)
                && !isGivenBack(target, standing)) {
            ownership.endPlannedHandOver();
        }
        if (!isOpen() || (isFinishing() && ownership.isInPlannedHandOver() && !ownership.refusesActions())) {
            return false;
        }
        if (state == State.OPEN
                && !ownership.refusesActions()
                && !endsWithQuorum
                && target.leadsAt(ownership.epoch())
                && standing.mayLead()
                && !standing.leaving()
                && !ownership.hasExpired()) {
            ownership.moveTo(standing.tenure());
            ownership.outliveLease(target.servesWithoutQuorum());
            if (!ownership.hasExpired()) {
                return false;
            }
        }
        ownership.refuseActions();
        state = State.CLOSED;
        closedAtNs = nowNs;
        return true;
    }

    private boolean isOpen() {
        return state == State.OPEN || isFinishing();
    }

    public boolean isFinishing() {
        return state == State.FINISHING;
    }

    public long revokeOffset() {
        return revokeOffset;
    }

    public void limitActionsTo(long deadlineNs) {
        actionLimitNs = deadlineNs;
    }

    /** When the action limit of its hand-over expires. */
    public long actionLimitNs() {
        return actionLimitNs;
    }

    /** True while its hand-over waits for it beyond the release timeout. */
    public boolean outwaitsTimeout() {
        return outwaitsTimeout;
    }

    public void outwaitTimeout(boolean waits) {
        outwaitsTimeout = waits;
    }

    /** The time since it was closed, or since a call of this method last found a guarded action. */
    public long withoutActionsNs(long nowNs) {
        actedNs = isOpen() || ownership.hasActions() ? nowNs : Math.max(actedNs, closedAtNs);
        return nowNs - actedNs;
    }

    public void abandon() {
        state = State.ABANDONED;
    }

    public boolean isAbandoned() {
        return state == State.ABANDONED;
    }

    public boolean isDrained() {
        return !isOpen() && ownership.hasDrained();
    }

    public OwnershipHandle ownership() {
        return ownership;
    }

    public long closedAtNs() {
        return closedAtNs;
    }
}
