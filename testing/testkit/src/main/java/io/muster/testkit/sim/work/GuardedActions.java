package io.muster.testkit.sim.work;

import io.muster.agent.Ownership;
import io.muster.agent.core.OwnershipHandle;
import java.util.HashSet;
import java.util.Set;

/** The guarded actions of the generated application on one broker. Not thread-safe. */
final class GuardedActions {
    private static final long SECOND = 1_000_000_000;

    private final WorkHost host;
    private final CallFaults faults;
    private final SlowCalls slow;
    private final CallJournal journal;
    private final Set<Ownership> withJobs = new HashSet<>();

    GuardedActions(WorkHost host, CallFaults faults, SlowCalls slow, CallJournal journal) {
        this.host = host;
        this.faults = faults;
        this.slow = slow;
        this.journal = journal;
    }

    /** The simulator has no thread that a guard could delay, so the application stands back by itself. */
    static boolean mayBegin(Ownership ownership) {
        return ownership.isValid() && !(ownership instanceof OwnershipHandle handle && handle.delaysActions());
    }

    void run(Ownership ownership, long ns) {
        Ownership.Hold hold = begin(ownership);
        host.process().after(ns, () -> end(ownership, hold, () -> {}));
    }

    /** Starts the loop of back-to-back jobs, if the partition has one and it is not running. */
    void runJobs(Ownership ownership) {
        long jobNs = slow.jobNs(ownership.partition());
        if (jobNs > 0 && journal.of(ownership.partition()).led() == ownership && withJobs.add(ownership)) {
            nextJob(ownership, jobNs);
        }
    }

    private void nextJob(Ownership ownership, long jobNs) {
        if (slow.isOn()
                && mayBegin(ownership)
                && !(ownership instanceof OwnershipHandle handle && handle.isInPlannedHandOver())) {
            continueJob(ownership, begin(ownership), jobNs, jobNs);
        } else {
            withJobs.remove(ownership);
        }
    }

    private void continueJob(Ownership ownership, Ownership.Hold hold, long jobNs, long leftNs) {
        if (leftNs > 0 && slow.isOn()) {
            host.process().after(Math.min(leftNs, SECOND), () -> continueJob(ownership, hold, jobNs, leftNs - SECOND));
        } else {
            end(ownership, hold, () -> nextJob(ownership, jobNs));
        }
    }

    private Ownership.Hold begin(Ownership ownership) {
        Ownership.Hold hold = ownership.hold();
        journal.actionBegan(ownership.partition());
        return hold;
    }

    /** {@code next} runs before the agent can react. */
    private void end(Ownership ownership, Ownership.Hold hold, Runnable next) {
        if (faults.blocks(host.brokerId(), CallFaults.Blocked.GUARDED_ACTION)) {
            host.process().after(BrokerWork.BLOCKED_POLL_NS, () -> end(ownership, hold, next));
        } else {
            journal.actionEnded(ownership.partition());
            host.input(() -> {
                hold.close();
                next.run();
            });
        }
    }
}
