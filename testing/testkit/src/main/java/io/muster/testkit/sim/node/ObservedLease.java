package io.muster.testkit.sim.node;

import io.muster.agent.core.AgentCore;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.VoterSet;
import io.muster.testkit.invariant.Invariants;
import io.muster.testkit.sim.world.EventQueue;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * The lease of one broker process in true time, and the answers that the voters really gave. Checks the broker's part of {@link
 * LeaseCoverage} (ADR 12, rules 5 and 7). Not thread-safe.
 */
final class ObservedLease {
    private static final long MS = 1_000_000;

    /** A promise without planted bugs, and the true time at which the voter made it. */
    record Answer(LeasePromise promise, long atNs) {}

    private final int broker;
    private final AgentCore core;
    private final LongUnaryOperator delayUntil;
    private final EventQueue queue;
    private final Invariants invariants;
    private final boolean isChecked;
    /** By Raft id, the answer to the latest request. */
    private final Map<String, Answer> answers = new HashMap<>();

    private long epoch = -1;
    private long endNs;
    private long usableFromOffset;

    /** @param delayUntil the true time until the agent's clock shows a value */
    ObservedLease(Shared shared, int broker, AgentCore core, LongUnaryOperator delayUntil) {
        this.broker = broker;
        this.core = core;
        this.delayUntil = delayUntil;
        this.queue = shared.world().queue();
        this.invariants = shared.checks().invariants();
        this.isChecked = shared.bugs().checksLeaseCoverage();
    }

    /** Called only within an event of the agent: reading its clock at other times would change the run. */
    void update() {
        if (epoch != core.brokerEpoch()) {
            epoch = core.brokerEpoch();
            answers.clear();
        }
        endNs = core.hasLease() ? queue.nowNs() + delayUntil.applyAsLong(core.leaseUntilNs()) : 0;
        if (endNs == 0) {
            usableFromOffset = 0;
        }
    }

    /** The agent has processed an answer. If that renewed the lease, it belongs to the group that the agent counted. */
    void answered(Answer answer, boolean isRenewed, boolean followsGap) {
        update();
        LeasePromise promise = answer.promise();
        if (promise.getAppliedOffset() > epoch && !hasAnswered(promise.getRaftId(), promise.getSequence())) {
            answers.put(promise.getRaftId(), answer);
        }
        if (followsGap) {
            usableFromOffset = promise.getAppliedOffset();
        }
        if (isRenewed && isChecked) {
            promise.getVoterSetsList().forEach(voters -> checkMajority(voters, promise.getSequence()));
        }
    }

    private void checkMajority(VoterSet voters, long sequence) {
        int answered = 0;
        for (String raftId : voters.getRaftIdsList()) {
            answered += hasAnswered(raftId, sequence) ? 1 : 0;
        }
        invariants.judge(
                LeaseCoverage.INVARIANT,
                2 * answered > voters.getRaftIdsCount(),
                () -> "broker " + broker + " renewed its lease without a majority of " + voters.getRaftIdsList());
    }

    private boolean hasAnswered(String raftId, long sequence) {
        Answer last = answers.get(raftId);
        return last != null && last.promise().getSequence() >= sequence;
    }

    /** The agent begins or resumes an ownership. */
    void used() {
        update();
        if (isChecked && usableFromOffset > 0) {
            long offset = core.image().nextOffset();
            invariants.judge(
                    LeaseCoverage.INVARIANT,
                    offset >= usableFromOffset,
                    () -> "broker " + broker + " uses its lease at offset " + offset
                            + ", but the promises apply from offset " + usableFromOffset);
        }
    }

    long epoch() {
        return epoch;
    }

    /** The end of the lease. A suspend or a step of the wall clock may end it earlier. */
    long endNs() {
        return endNs;
    }

    /** Until when the lease may depend on this voter. */
    long reliesUntilNs(String raftId) {
        Answer last = answers.get(raftId);
        return last == null ? 0 : Math.min(endNs, last.atNs() + last.promise().getLeaseMs() * MS);
    }
}
