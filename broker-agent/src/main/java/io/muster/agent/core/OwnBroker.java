package io.muster.agent.core;

import io.muster.agent.core.base.ApplicationText;
import io.muster.agent.core.copies.StoredListCheck;
import io.muster.agent.core.handover.Leaving;
import io.muster.agent.core.lease.LeaseKeeper;
import io.muster.agent.core.lease.Standing;
import io.muster.agent.core.session.ControllerLink;
import io.muster.agent.core.session.FeedIntake;
import io.muster.agent.core.session.LeaseRequests;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.Registered;
import org.jspecify.annotations.Nullable;

/**
 * This broker as the image shows it and as the application describes it, and the {@link Standing} that follows. An entry of the image counts only if
 * it is of this process's newest registration, in the log that granted it: an older one may name work that has moved. A failover of the controller
 * keeps the registration; a restart begins a new one. Not thread-safe.
 */
final class OwnBroker {
    private static final SafeLogger LOG = SafeLogger.of(OwnBroker.class);

    /** Session timeouts. A fencing hold takes one. */
    private static final int FENCE_SESSIONS = 3;

    private final int me;
    private final FeedIntake feed;
    private final ControllerLink controller;
    private final LeaseKeeper leases;
    private final LeaseRequests leaseRequests;
    private final StoredListCheck storedList;
    private final Leaving leaving;

    /** The log of the controller that has registered this broker. */
    private long registeredLogId;

    /** Since when this broker was last away, as the image says. */
    private long awaySinceMs;

    private boolean isApplicationReady = true;
    private String unhealthyReason = "";

    /** A lost history may have had other leader epochs for this broker's partitions. It leads none until a fence has given them new ones. */
    private boolean awaitsFence;

    private long fenceDueNs;

    OwnBroker(
            int me,
            FeedIntake feed,
            ControllerLink controller,
            LeaseKeeper leases,
            LeaseRequests leaseRequests,
            StoredListCheck storedList,
            Leaving leaving) {
        this.me = me;
        this.feed = feed;
        this.controller = controller;
        this.leases = leases;
        this.leaseRequests = leaseRequests;
        this.storedList = storedList;
        this.leaving = leaving;
    }

    /** Returns true if the registration is another one than the last. Call it before the link takes the answer. */
    boolean registered(Registered answer) {
        boolean isNew = answer.getBrokerEpoch() != controller.brokerEpoch() || answer.getLogId() != registeredLogId;
        registeredLogId = answer.getLogId();
        return isNew;
    }

    /** @param reason empty or null if the application is healthy */
    void health(@Nullable String reason) {
        String problem = ApplicationText.logged(reason);
        String newUnhealthyReason = ApplicationText.line(problem);
        if (!newUnhealthyReason.equals(unhealthyReason)) {
            LOG.warn("Broker {}: application is {}", me, problem.isEmpty() ? "healthy again" : "unhealthy: " + problem);
            unhealthyReason = newUnhealthyReason;
        }
    }

    /** The image may have batches that the quorum has lost. */
    void diverged(long nowNs) {
        awaitsFence = true;
        fenceDueNs = nowNs + FENCE_SESSIONS * leases.sessionTimeoutNs();
    }

    /** The controller fences no broker whose work nobody could take. It then goes on with the epochs of the reloaded image. */
    void tick(long nowNs) {
        awaitsFence &= nowNs - fenceDueNs < 0;
    }

    String unhealthyReason() {
        return awaitsFence ? "no fault of its own; its metadata had changes that the quorum has lost" : unhealthyReason;
    }

    void applicationReady(boolean ready) {
        isApplicationReady = ready;
    }

    boolean isApplicationReady() {
        return isApplicationReady;
    }

    /** This broker in the image; null if the image does not show its newest registration yet, or forbids this process to start. */
    @Nullable
    Broker inImage() {
        Broker broker = feed.self();
        return broker != null
                        && broker.epoch() == controller.brokerEpoch()
                        && !feed.image().isOfOtherLog(registeredLogId)
                        && storedList.allowsStart(feed.image())
                ? broker
                : null;
    }

    /** True once for each absence of this broker that the image shows. */
    boolean takeNewAbsence() {
        Broker self = inImage();
        if (self == null || self.absence().awaySinceMs() == awaySinceMs) {
            return false;
        }
        awaySinceMs = self.absence().awaySinceMs();
        return true;
    }

    Standing standing() {
        Broker self = inImage();
        awaitsFence &= self == null || !self.isFenced();
        boolean unfenced = self != null && self.isUnfenced();
        boolean mayLead = self != null && !self.isFenced() && !awaitsFence;
        boolean awaitsUnfencing =
                !unfenced && isApplicationReady && unhealthyReason().isEmpty();
        return new Standing(
                leases.tenure(),
                self != null,
                unfenced,
                awaitsUnfencing,
                mayLead,
                leaving.isLeaving(),
                leaseRequests.quorumEnds());
    }
}
