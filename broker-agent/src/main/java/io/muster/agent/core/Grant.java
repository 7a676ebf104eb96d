package io.muster.agent.core;

/** The agent's side of one ownership, from just before {@code lead} until nothing can run under it. Not thread-safe. */
final class Grant {
    private enum State {
        /** Open at the last check; the application may have closed it since. */
        OPEN,
        /** Guards reject new actions, and a hand-over waits for the running ones. */
        CLOSED,
        /** It has outlasted the release timeout, and no lease covers it any more. */
        ABANDONED
    }

    private final OwnershipHandle ownership;
    private State state = State.OPEN;
    private long closedAtNs;

    Grant(OwnershipHandle ownership) {
        this.ownership = ownership;
    }

    /**
     * Closes the ownership if it no longer agrees with the image, the lease or the broker's standing.
     *
     * @return true if it was open
     */
    boolean closeIfLost(ReplicaTarget target, Standing standing, long nowNs) {
        if (state != State.OPEN) {
            return false;
        }
        if (!ownership.isClosed()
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
        ownership.close();
        state = State.CLOSED;
        closedAtNs = nowNs;
        return true;
    }

    void abandon() {
        state = State.ABANDONED;
    }

    boolean isAbandoned() {
        return state == State.ABANDONED;
    }

    boolean isDrained() {
        return state != State.OPEN && ownership.isDrained();
    }

    OwnershipHandle ownership() {
        return ownership;
    }

    long closedAtNs() {
        return closedAtNs;
    }
}
