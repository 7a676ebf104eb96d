package io.muster.metadata.record;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.FailurePolicy;

/**
 * What a cluster can do only from a format level of the log on, because versions before it cannot read what that writes.
 * A decision that depends on one calls {@link #require}; it never looks at the version of any software.
 */
public enum Feature {
    VOTERS(2, "voters can be added, removed and replaced while the cluster runs ('muster quorum add-voter')"),
    ENDPOINTS(2, "applications can update their endpoints at runtime (Muster.announce)"),
    REVOCATION(2, "certificates can be revoked for the whole cluster ('muster access revoke')"),
    RELEASE_TIMEOUT(3, "a resource can have its own release timeout ('muster resources alter --release-timeout')"),
    SERVE_WITHOUT_QUORUM(
            3,
            "token-fenced resources can be served without a quorum ('muster resources alter --serve-without-quorum')"),
    REPLICATION(4, "leaders can maintain the ready sets of a resource ('muster resources create --state replicated')"),
    DATA_ID(4, "the controller detects a broker whose data was lost or replaced (Muster.Builder.data)"),
    LOG_ID(5, "clients and brokers detect a reformatted cluster"),
    OWN_DRAIN(
            5,
            "a broker's own drain lasts until its process exits, and it cannot undo an operator's drain (Muster.drain)"),
    AUTO_ID(5, "the controller can assign node ids (node.id=auto)"),
    FORGET(5, "stopped, empty brokers can be forgotten (broker.forget.after.ms)"),
    LONG_PROPERTIES(6, "a property value can have more than 249 characters"),
    OWN_LEAVE(6, "a broker can move its replicas and unregister (Muster.leave)"),
    APPLICATION_VERSIONS(6, "placement prefers the application version that is being rolled out (broker.version)"),
    MAJORITY_LEASES(6, "a majority of the voters renews leases, without the controller or a disk"),
    MISSING_FILES(7, "a written partition waits for files that are missing, and resumes when they return"),
    FORGOTTEN_COPIES(7, "brokers keep and report the copies that a restore has forgotten"),
    ELECTION_RECORDS(7, "unclean elections appear in the metrics and in 'muster health'"),
    HANDLED_RESOURCES(7, "a broker gets only the resources that it handles (Muster.Builder.handles)"),
    CALL_TIMEOUTS(
            7, "a resource can have its own timeouts for lead and prepare ('muster resources alter --lead-timeout')"),
    CHECKPOINTS(8, "the owner of a partition can save a checkpoint for its successor (Ownership.saveCheckpoint)");

    private final int level;
    private final String meaning;

    Feature(int level, String meaning) {
        this.level = level;
        this.meaning = meaning;
    }

    /** The first format level that has it. */
    public int level() {
        return level;
    }

    /** What it brings, one clause for operators. */
    public String meaning() {
        return meaning;
    }

    /** True if a log of this format level has it. */
    public boolean isIn(int formatLevel) {
        return formatLevel >= level;
    }

    /** Checks that a log of this format level can hold {@code policy}; throws like {@link #require}. */
    public static void requireFor(FailurePolicy policy, int formatLevel) {
        if (policy.hasReleaseTimeoutMs()) {
            RELEASE_TIMEOUT.require(formatLevel);
        }
        if (policy.hasServeWithoutQuorum()) {
            SERVE_WITHOUT_QUORUM.require(formatLevel);
        }
        if (policy.hasReplicated()) {
            REPLICATION.require(formatLevel);
        }
        if (policy.hasLeadTimeoutMs() || policy.hasPrepareTimeoutMs()) {
            CALL_TIMEOUTS.require(formatLevel);
        }
    }

    /**
     * Checks that a log of this format level has it.
     *
     * @throws MusterException FAILED_PRECONDITION with what to do if it does not
     */
    public void require(int formatLevel) {
        if (!isIn(formatLevel)) {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, missingIn(formatLevel));
        }
    }

    /** The message for a log whose format level lacks it. */
    public String missingIn(int formatLevel) {
        return "This needs format level " + level + " and the cluster is at " + formatLevel
                + ". When every node runs this version, raise it with 'muster features finalize'.";
    }
}
