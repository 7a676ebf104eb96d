package io.muster.controller.decide.resource;

import io.muster.config.ClusterKeys;
import io.muster.config.ControllerKeys;
import io.muster.error.MusterException;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.resource.Resource;
import io.muster.text.Lengths;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What operators say about a resource for the time when brokers fail. Stateless. */
final class FailurePolicies {
    /** As a number in a request: no longer set. */
    private static final int TAKEN_BACK = -1;

    private static final long RELEASE_TIMEOUT_MS_MAX = 3_600_000;
    private static final long CALL_TIMEOUT_MS_MIN = 1_000;
    private static final long CALL_TIMEOUT_MS_MAX = 86_400_000;

    private FailurePolicies() {}

    /** The policy once {@code wanted} is laid over it. A replicated resource always gets a minimum, which so does not change with its replicas. */
    static FailurePolicy changed(FailurePolicy old, FailurePolicy wanted, int replicas) {
        FailurePolicy.Builder next = old.toBuilder().mergeFrom(wanted);
        if (next.getReplacementDelayMs() == TAKEN_BACK) {
            next.clearReplacementDelayMs();
        }
        if (next.getMinReady() == TAKEN_BACK) {
            next.clearMinReady();
        }
        if (!next.getUncleanElection()) {
            next.clearUncleanElection();
        }
        if (next.getReleaseTimeoutMs() == TAKEN_BACK) {
            next.clearReleaseTimeoutMs();
        }
        if (next.getLeadTimeoutMs() == TAKEN_BACK) {
            next.clearLeadTimeoutMs();
        }
        if (next.getPrepareTimeoutMs() == TAKEN_BACK) {
            next.clearPrepareTimeoutMs();
        }
        if (!next.getServeWithoutQuorum()) {
            next.clearServeWithoutQuorum();
        }
        if (!next.getReplicated()) {
            next.clearReplicated();
        } else if (!next.hasMinReady()) {
            next.setMinReady(Resource.defaultMinReady(replicas));
        }
        return next.build();
    }

    /** What is wrong with a policy, a clause that says what to do; empty if nothing is. */
    static Optional<String> problem(FailurePolicy policy, int replicas, StateKind state, OwnershipMode ownership) {
        if (policy.hasReplacementDelayMs()) {
            try {
                ClusterKeys.normalize(
                        ControllerKeys.REPLACEMENT_DELAY_MS, Long.toString(policy.getReplacementDelayMs()));
            } catch (MusterException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
        }
        if (policy.getReplicated() && state != StateKind.STATE_DURABLE) {
            return Optional.of("only durable state can be replicated; create the resource with '--state replicated'");
        }
        int lowest = policy.getReplicated() ? 1 : 0;
        if (policy.getMinReady() < lowest || policy.getMinReady() > replicas) {
            return Optional.of("with " + replicas + " replicas, " + policy.getMinReady()
                    + " is not a valid minimum of ready replicas; choose " + lowest + " to " + replicas);
        }
        if (policy.getUncleanElection() && state != StateKind.STATE_DURABLE) {
            return Optional.of("unclean election applies only to durable resources; any replica may lead this one");
        }
        if (policy.hasReleaseTimeoutMs()
                && (policy.getReleaseTimeoutMs() < 1 || policy.getReleaseTimeoutMs() > RELEASE_TIMEOUT_MS_MAX)) {
            return Optional.of("a release timeout of " + policy.getReleaseTimeoutMs()
                    + " ms is outside 1 ms to 1 h; choose a value in that range");
        }
        if (policy.getServeWithoutQuorum() && ownership != OwnershipMode.TOKEN_FENCED) {
            return Optional.of(
                    "serving without a quorum is safe only if the storage rejects a former owner's epoch; create the resource "
                            + "with '--ownership fenced'");
        }
        return callTimeoutProblem("lead", policy.hasLeadTimeoutMs(), policy.getLeadTimeoutMs())
                .or(() -> callTimeoutProblem("prepare", policy.hasPrepareTimeoutMs(), policy.getPrepareTimeoutMs()));
    }

    private static Optional<String> callTimeoutProblem(String call, boolean isSet, long ms) {
        return isSet && (ms < CALL_TIMEOUT_MS_MIN || ms > CALL_TIMEOUT_MS_MAX)
                ? Optional.of(
                        "a " + call + " timeout of " + ms + " ms is outside 1 s to 24 h; choose a value in that range")
                : Optional.empty();
    }

    /** Adds what has changed, each as in "weight 200 instead of 100". */
    static void addChanges(List<String> parts, FailurePolicy old, FailurePolicy now) {
        add(parts, "replacement delay", delay(old), delay(now));
        add(parts, "minimum of ready replicas", minReady(old), minReady(now));
        add(parts, "unclean election", onOff(old.getUncleanElection()), onOff(now.getUncleanElection()));
        add(parts, "release timeout", releaseTimeout(old), releaseTimeout(now));
        add(parts, "lead timeout", callTimeout(old.getLeadTimeoutMs()), callTimeout(now.getLeadTimeoutMs()));
        add(parts, "prepare timeout", callTimeout(old.getPrepareTimeoutMs()), callTimeout(now.getPrepareTimeoutMs()));
        add(parts, "serving without a quorum", onOff(old.getServeWithoutQuorum()), onOff(now.getServeWithoutQuorum()));
    }

    private static void add(List<String> parts, String what, String old, String now) {
        if (!old.equals(now)) {
            parts.add(what + " " + now + " instead of " + old);
        }
    }

    private static String delay(FailurePolicy policy) {
        return policy.hasReplacementDelayMs()
                ? Lengths.words(Duration.ofMillis(policy.getReplacementDelayMs()))
                : "the cluster default";
    }

    private static String minReady(FailurePolicy policy) {
        return policy.hasMinReady() ? Integer.toString(policy.getMinReady()) : "the default";
    }

    private static String releaseTimeout(FailurePolicy policy) {
        return policy.hasReleaseTimeoutMs()
                ? Lengths.words(Duration.ofMillis(policy.getReleaseTimeoutMs()))
                : "the cluster default";
    }

    private static String callTimeout(long ms) {
        return ms > 0 ? Lengths.words(Duration.ofMillis(ms)) : "each broker's setting";
    }

    private static String onOff(boolean on) {
        return on ? "on" : "off";
    }
}
