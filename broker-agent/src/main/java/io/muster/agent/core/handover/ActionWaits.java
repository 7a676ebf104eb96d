package io.muster.agent.core.handover;

import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.replica.Grant;
import io.muster.agent.core.replica.LocalReplica;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Lets {@code release} follow the guarded actions of a planned hand-over, because it may close what they use. Balancing waits up to the
 * action limit. A stop, a drain or the end of the quorum waits only briefly, because {@code release} may be what ends a long action. So does balancing,
 * once it has seen that.
 *
 * <p>The image does not say why a partition was revoked, so a hand-over with running actions asks the controller with a heartbeat at once. A wait
 * lasts as long as its ownership, so a restart has none, and a new controller is asked again. Not thread-safe.
 */
public final class ActionWaits {
    private static final long SHORT_WAIT_NS = 500_000_000L;
    /** A lease can expire without a step of the replica. */
    private static final long RECHECK_NS = 100_000_000L;

    /** The wait of one release. */
    private static final class Wait {
        private final long sinceNs;
        private long endedNs = Nanos.NEVER;

        /** The controller has confirmed it as one of balancing. A later stop or drain leaves its release the whole timeout. */
        private boolean isForBalance;

        Wait(long sinceNs) {
            this.sinceNs = sinceNs;
        }

        boolean hasEnded() {
            return endedNs != Nanos.NEVER;
        }
    }

    private final Leaving leaving;
    private final OptionalMoves optional;
    private final Map<LocalReplica, Wait> waits = new LinkedHashMap<>();

    /** When a wait for balance has expired, until the actions have ended. */
    private final Map<LocalReplica, Long> expiredNs = new HashMap<>();
    /** The ids of the resources whose actions outlasted the last such wait, and ended as soon as {@code release} was called. */
    private final Set<Long> endedByRelease = new HashSet<>();

    private boolean hasQuestion;
    private long sentNs;
    private long nextNs = Nanos.NEVER;

    ActionWaits(Leaving leaving, OptionalMoves optional) {
        this.leaving = leaving;
        this.optional = optional;
    }

    /** For a replica whose next call is {@code release}. Once this has returned false, it does so until the ownership has ended. */
    public boolean delaysRelease(LocalReplica replica, long nowNs) {
        Wait wait = waits.get(replica);
        if (wait != null && wait.hasEnded()) {
            return false;
        }
        boolean isNew = wait == null;
        long untilNs = waitsUntilNs(replica, wait == null ? nowNs : wait.sinceNs);
        if (nowNs < untilNs) {
            waits.computeIfAbsent(replica, unused -> new Wait(nowNs)).isForBalance |=
                    optional.isListed(replica.partition());
            nextNs = Math.min(nextNs, Math.min(untilNs, nowNs + RECHECK_NS));
            boolean isUnknown =
                    !leaving.isAsked() && !optional.covers(grantOf(replica).revokeOffset());
            hasQuestion |= isUnknown && (isNew || nowNs - sentNs >= RECHECK_NS);
            return true;
        }
        if (wait != null) {
            wait.endedNs = nowNs;
            if (untilNs != Long.MIN_VALUE && mayBeBalancing(replica)) {
                expiredNs.put(replica, nowNs);
            }
        }
        return false;
    }

    private long waitsUntilNs(LocalReplica replica, long sinceNs) {
        Grant grant = grantOf(replica);
        OwnershipHandle ownership = grant.ownership();
        if (!(replica.target().releases() || grant.endsWithQuorum())
                || !ownership.isInPlannedHandOver()
                || !ownership.isActing()
                || ownership.wantsRelease()) {
            return Long.MIN_VALUE;
        }
        if (grant.endsWithQuorum()) {
            return sinceNs + SHORT_WAIT_NS;
        }
        if (mayBeBalancing(replica)) {
            return endedByRelease.contains(replica.partition().resourceId())
                    ? sinceNs + SHORT_WAIT_NS
                    : grant.actionLimitNs();
        }
        // The next owner of a token-fenced partition starts at the release timeout, so its release has no time to lose.
        boolean emptiesBroker = leaving.isAsked() || optional.isDraining(replica.partition());
        return emptiesBroker && !replica.target().isTokenFenced() ? sinceNs + SHORT_WAIT_NS : Long.MIN_VALUE;
    }

    private boolean mayBeBalancing(LocalReplica replica) {
        return !leaving.isAsked()
                && !grantOf(replica).endsWithQuorum()
                && !optional.isDraining(replica.partition())
                && optional.mayBeOptional(replica.partition(), grantOf(replica).revokeOffset());
    }

    private static Grant grantOf(LocalReplica replica) {
        return Objects.requireNonNull(replica.grant());
    }

    /** True unless the controller has only ever treated the hand-over as required. */
    boolean beganAsBalancing(LocalReplica replica) {
        Wait wait = waits.get(replica);
        return mayBeBalancing(replica) || (wait != null && wait.isForBalance);
    }

    /** True if the release is waiting for actions, or has done so. */
    boolean hasWaited(LocalReplica replica) {
        return waits.containsKey(replica);
    }

    /** By how much the wait postpones the release timeout. The controller enforces that of a required, token-fenced hand-over itself. */
    long creditNs(LocalReplica replica, long nowNs) {
        Wait wait = waits.get(replica);
        return wait == null || (replica.target().isTokenFenced() && !beganAsBalancing(replica))
                ? 0
                : Math.min(wait.endedNs, nowNs) - wait.sinceNs;
    }

    /** The replica has taken a step. */
    public void update(LocalReplica replica, long nowNs) {
        Grant grant = replica.grant();
        if (!expiredNs.isEmpty() && (grant == null || grant.isDrained())) {
            noteEndOfActions(replica, nowNs);
        }
    }

    private void noteEndOfActions(LocalReplica replica, long nowNs) {
        Long releasedNs = expiredNs.remove(replica);
        if (releasedNs != null && nowNs - releasedNs < SHORT_WAIT_NS) {
            endedByRelease.add(replica.partition().resourceId());
        } else if (releasedNs != null) {
            endedByRelease.remove(replica.partition().resourceId());
        }
    }

    /** The ownership of the replica has ended. */
    void forget(LocalReplica replica) {
        waits.remove(replica);
    }

    /** The replicas whose release waits; each has a step to take now. */
    public List<LocalReplica> takeWaiting() {
        nextNs = Nanos.NEVER;
        return waits.entrySet().stream()
                .filter(each -> !each.getValue().hasEnded())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** When {@link #takeWaiting} is due; {@link Nanos#NEVER} for never. */
    public long nextNs() {
        return nextNs;
    }

    /** True if a hand-over waits to learn its cause from the answer to a heartbeat. */
    boolean hasQuestion() {
        return hasQuestion;
    }

    void heartbeatSent(long nowNs) {
        hasQuestion = false;
        sentNs = nowNs;
    }
}
