package io.muster.testkit.sim.work;

import io.muster.agent.Ownership;
import io.muster.agent.core.port.JobPort;
import io.muster.agent.core.port.OwnershipHandle;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The guarded actions of the generated application on one broker. Not thread-safe. */
final class GuardedActions {
    private static final long SECOND = 1_000_000_000;

    private final WorkHost host;
    private final CallFaults faults;
    private final SlowCalls slow;
    private final CallJournal journal;
    private final SimCheckpoints checkpoints;
    private final WorkBugs bugs;
    private final Set<Worker> workers = new HashSet<>();

    private record Worker(Ownership ownership, int number, long jobNs) {}

    GuardedActions(
            WorkHost host,
            CallFaults faults,
            SlowCalls slow,
            CallJournal journal,
            SimCheckpoints checkpoints,
            WorkBugs bugs) {
        this.bugs = bugs;
        this.host = host;
        this.faults = faults;
        this.slow = slow;
        this.journal = journal;
        this.checkpoints = checkpoints;
    }

    /** The simulator has no thread that a guard could delay, so the application stands back by itself. */
    static boolean mayBegin(Ownership ownership) {
        return ownership.isValid() && !(ownership instanceof OwnershipHandle handle && handle.delaysActions());
    }

    /** On every second partition, the action is a periodic run, which an interrupt ends. */
    void run(Ownership ownership, long ns) {
        Ownership.Hold action = begin(ownership);
        List<Ownership.Hold> open = new ArrayList<>(List.of(action));
        Runnable ends = () -> end(
                () -> {
                    open.forEach(Ownership.Hold::close);
                    open.clear();
                },
                () -> {});
        if (JobRuns.runsActions(ownership.partition())) {
            open.add(0, JobPort.of(ownership).addRun(reason -> host.process().after(0, ends))::close);
        }
        host.process().after(ns, ends);
    }

    /** Starts the loops of back-to-back jobs that the partition has, unless they are running. */
    void runJobs(Ownership ownership) {
        long jobNs = slow.jobNs(ownership.partition());
        int count = jobNs > 0 && journal.of(ownership.partition()).led() == ownership
                ? slow.workers(ownership.partition())
                : 0;
        for (int number = 0; number < count; number++) {
            Worker worker = new Worker(ownership, number, jobNs);
            if (workers.add(worker)) {
                host.process().after(jobNs * number / count, () -> nextJob(worker));
            }
        }
    }

    private void nextJob(Worker worker) {
        Ownership ownership = worker.ownership();
        if (slow.isOn()
                && mayBegin(ownership)
                && !(ownership instanceof OwnershipHandle handle && handle.isInPlannedHandOver())) {
            continueJob(begin(ownership), worker.jobNs(), () -> nextJob(worker));
        } else {
            workers.remove(worker);
        }
    }

    /** An action that lasts as long as a slow call. */
    void runInCall(Ownership ownership, long ns) {
        continueJob(begin(ownership), ns, () -> {});
    }

    private void continueJob(Ownership.Hold hold, long leftNs, Runnable next) {
        if (leftNs > 0 && slow.isOn()) {
            host.process().after(Math.min(leftNs, SECOND), () -> continueJob(hold, leftNs - SECOND, next));
        } else {
            end(hold, next);
        }
    }

    private Ownership.Hold begin(Ownership ownership) {
        Ownership.Hold hold = ownership.hold();
        if (bugs.leavesGuardAtRevoke()) {
            closeAtRevoke(ownership, hold);
        }
        Runnable ends = observe(ownership);
        return () -> {
            ends.run();
            if (checkpoints.isSteady() || !ownership.isValid()) {
                checkpoints.save(ownership);
            }
            hold.close();
        };
    }

    /** Tells the oracles of a guarded action, and returns what ends it for them. */
    Runnable observe(Ownership ownership) {
        long beganNs = host.process().nowNs();
        journal.actionBegan(ownership.partition(), beganNs);
        Runnable ends = host.actionBegan(ownership);
        return () -> {
            ends.run();
            journal.actionEnded(ownership.partition(), beganNs, host.process().nowNs());
        };
    }

    private void closeAtRevoke(Ownership ownership, Ownership.Hold hold) {
        host.process()
                .after(
                        SECOND,
                        ownership.isValid() ? () -> closeAtRevoke(ownership, hold) : () -> host.input(hold::close));
    }

    /** {@code next} runs before the agent can react. */
    private void end(Ownership.Hold hold, Runnable next) {
        if (faults.blocks(host.brokerId(), CallFaults.Blocked.GUARDED_ACTION)) {
            host.process().after(BrokerWork.BLOCKED_POLL_NS, () -> end(hold, next));
        } else {

            host.input(() -> {
                hold.close();
                next.run();
            });
        }
    }
}
