package io.muster.testkit.sim.work;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.RetryLater;
import io.muster.agent.core.base.LocalData;
import io.muster.agent.core.base.UnfinishedLead;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.PreparationHandle;
import io.muster.agent.core.port.ReleaseOutcome;
import io.muster.agent.core.port.WorkerThreads;
import io.muster.agent.work.Application;
import io.muster.testkit.sim.work.ReplicaFaults.Defect;
import io.muster.testkit.sim.world.VirtualScheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * A generated application. Its calls take time and may fail, its owners write to a shared storage, and it replicates durable
 * partitions. Not
 * thread-safe.
 */
final class MadeUpWork extends BrokerWork {
    /** The number of partitions that a broker writes to when it works. */
    private static final int WRITES_AT_ONCE = 6;

    private static final String NO_SPACE = "planted: no space left on device";
    private static final long PROGRESS_EVERY_NS = 1000 * MS;

    /** While calls fail, an owner gives a partition up once in so many turns. */
    private static final int GIVES_UP_ONE_IN = 100;

    private final RetryLater noSource = new RetryLater(Duration.ofSeconds(1), "no leader to copy from");
    private final SimStore store;
    private final SimData disks;
    private final WorkBugs bugs;
    private final LocalLogs logs;
    private final LocalData data;
    private final SlowCalls slow;
    private final ReportedLoads loads;
    private final GuardedActions actions;
    private final CountingJobs jobs;
    private final KeyedSteps keyed;
    private final SimCheckpoints checkpoints;

    MadeUpWork(
            WorkHost host,
            SimWork work,
            LocalCopies copies,
            LocalLogs logs,
            LocalData data,
            VirtualScheduler scheduler,
            SplittableRandom random) {
        super(host, work.faults(), copies, random);
        this.store = work.store();
        this.disks = work.data();
        this.bugs = work.bugs();
        this.logs = logs;
        this.data = data;
        this.slow = work.slowCalls();
        this.loads = work.loads();
        this.checkpoints = work.checkpoints();
        this.actions = new GuardedActions(host, work.faults(), slow, journal(), checkpoints, bugs);
        this.jobs = new CountingJobs(host, work, actions, scheduler);
        this.keyed = new KeyedSteps(host, work, actions, scheduler, random);
        if (checkpoints.isEnabled()) {
            saveSoon();
        }
    }

    @Override
    public WorkerThreads threads() {
        return keyed.threads();
    }

    /** Saves the checkpoints of some partitions, at times faster than they commit. */
    private void saveSoon() {
        host.process().after(random.nextLong(random.nextBoolean() ? 50 * MS : 1500 * MS), () -> {
            List<Ownership> owned = checkpoints.isSteady() ? host.ownerships() : List.of();
            for (int i = 0; i < Math.min(owned.size(), WRITES_AT_ONCE); i++) {
                checkpoints.save(owned.get(random.nextInt(owned.size())));
            }
            saveSoon();
        });
    }

    @Override
    public LocalData data() {
        return data;
    }

    /** Two resources in three use the optional callbacks. */
    @Override
    public boolean isImplemented(CallbackKind kind, Partition partition) {
        return partition.resourceId() % 3 != 0;
    }

    @Override
    public boolean skipPrepare(Partition partition) {
        boolean skips = !isDurable(partition);
        if (skips) {
            copies.beganPrepare(partition);
            journal().skippedPrepare(partition);
        }
        return skips;
    }

    @Override
    void run(Callback callback, long takesNs) {
        long slowNs = slow.callNs(host.image(), host.brokerId(), callback.partition(), callback.kind());
        if (callback instanceof Callback.Lead lead
                && slowNs > 0
                && callback.partition().number() % 4 == 0
                && GuardedActions.mayBegin(lead.ownership())) {
            actions.runInCall(lead.ownership(), slowNs);
        }
        work(callback, slowNs, 0, takesNs);
    }

    /** Spends the time of a slow, healthy call, in steps that notice a cancellation. */
    private void work(Callback callback, long leftNs, long silentNs, long takesNs) {
        PreparationHandle preparation = callback instanceof Callback.Prepare prepare ? prepare.preparation() : null;
        if (leftNs <= 0 || !slow.isOn() || (preparation != null && !preparation.start())) {
            finish(callback, takesNs);
            return;
        }
        long stepNs = Math.min(leftNs, PROGRESS_EVERY_NS);
        boolean reports = preparation != null
                && SlowCalls.reportsProgress(callback.partition())
                && 2 * silentNs >= slow.silenceNs(host.image(), callback.partition(), callback.kind());
        if (preparation != null && reports) {
            preparation.reportProgress(preparation.done() + 1, Integer.MAX_VALUE);
        }
        host.process().after(stepNs, () -> work(callback, leftNs - stepNs, (reports ? 0 : silentNs) + stepNs, takesNs));
    }

    private void finish(Callback callback, long takesNs) {
        Ownership led = callback instanceof Callback.Lead lead ? lead.ownership() : null;
        UnfinishedLead mark = led == null
                ? null
                : new UnfinishedLead(
                        callback.partition().resourceId(), callback.partition().number(), led.epoch());
        Poison poison = led == null ? Poison.NONE : faults.poisonOf(host.brokerId(), callback.partition());
        if (mark != null) {
            host.leadsUnderWay().add(mark);
        }
        Throwable failure = failure(callback, poison);
        if (failure == null && callback instanceof Callback.Prepare prepare) {
            prepare(prepare, takesNs);
            return;
        }
        host.process().after(takesNs, () -> {
            if (poison == Poison.KILLS && faults.stillKills(callback.partition())) {
                host.die();
                return;
            }
            if (mark != null) {
                host.leadsUnderWay().remove(mark);
            }
            if (callback instanceof Callback.Drop drop && !drop.permit().start()) {
                host.returned(callback, null);
                return;
            }
            if (logs.isReplicated(callback.partition())
                    && (failure == null || callback.kind() == CallbackKind.RELEASE)) {
                callLog(callback);
            }
            if (callback instanceof Callback.BeforeRelease before) {
                checkpoints.save(before.ownership());
            } else if (callback instanceof Callback.Release release) {
                checkpoints.save(release.ownership());
                jobs.release(release.ownership());
                keyed.release(release.ownership());
            }
            if (led != null && failure == null) {
                copies.lead(led);
                jobs.lead(led);
                keyed.lead(led);
            } else if (callback instanceof Callback.BeforeRelease before && failure == null) {
                write(before.ownership());
                copies.writeAll();
            } else if (callback.kind() == CallbackKind.DROP
                    || (callback.kind() == CallbackKind.RELEASE && bugs.dropsOnRelease())) {
                copies.drop(callback.partition());
            }
            host.returned(callback, failure);
        });
    }

    private void callLog(Callback callback) {
        try {
            var unused = Application.dispatch(logs, callback);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** The copy is complete halfway through the call, so the leader may change before the call returns. */
    private void prepare(Callback.Prepare callback, long takesNs) {
        PreparationHandle preparation = callback.preparation();
        if (preparation.isCancelled() || !preparation.start()) {
            host.process().after(0, () -> host.returned(callback, new CancellationException()));
            return;
        }
        if (isNewCopy(callback.partition()) && disks.faults().slowsCopyTo(logs.machine())) {
            host.process().after(PROGRESS_EVERY_NS, () -> {
                host.input(() -> preparation.reportProgress(preparation.done() + 1, Integer.MAX_VALUE));
                prepare(callback, takesNs);
            });
            return;
        }
        host.process().after(takesNs / 2, () -> {
            if (logs.isReplicated(callback.partition())) {
                logs.prepare(callback.partition());
            }
            boolean eager = callback.partition().resourceId() % 2 == 0;
            Throwable failure = copies.catchUp(callback.partition(), eager) ? null : noSource;
            host.process().after(takesNs / 2, () -> host.returned(callback, failure));
        });
    }

    private boolean isDurable(Partition partition) {
        return logs.isReplicated(partition) || disks.find(partition) != null;
    }

    private boolean isNewCopy(Partition partition) {
        return isDurable(partition)
                && host.image()
                        .partition(partition.resourceId(), partition.number())
                        .filter(state -> !state.isReady(host.brokerId()))
                        .isPresent()
                && !disks.stored(logs.machine()).contains(partition);
    }

    private boolean isDiskFull() {
        return disks.faults().hits(logs.machine(), Defect.FULL_DISK);
    }

    /** The durable replicas that are prepared, and for which no call runs. */
    private List<Partition> openReplicas() {
        return disks.stored(logs.machine()).stream()
                .filter(partition -> journal().of(partition).isPrepared()
                        && journal().of(partition).running() == null)
                .toList();
    }

    @Override
    public boolean corruptReplica() {
        List<Partition> open = openReplicas();
        if (open.isEmpty()) {
            return false;
        }
        Partition corrupt = open.get(random.nextInt(open.size()));
        disks.discard(logs.machine(), corrupt);
        failReplica(corrupt, true, "planted: wrong checksum");
        return true;
    }

    private void failReplica(Partition partition, boolean dataLost, String reason) {
        logs.close(partition);
        journal().replicaFailed(partition);
        host.failReplica(partition, dataLost, reason);
    }

    private @Nullable Throwable failure(Callback callback, Poison poison) {
        if (callback.kind() == CallbackKind.PREPARE && isDurable(callback.partition()) && isDiskFull()) {
            return new IOException(NO_SPACE);
        }
        if (callback.kind() == CallbackKind.LEAD && faults.leadWaits(host.brokerId(), callback.partition())) {
            return new RetryLater(Duration.ofSeconds(1), "planted: its source does not exist yet");
        }
        boolean fails =
                faults.isThrowing() && random.nextInt(200) == 0 && callback.kind() != CallbackKind.REPLICAS_CHANGED;
        if (fails) {
            faults.countThrown();
        }
        if (fails && poison == Poison.NONE && random.nextBoolean()) {
            return new RetryLater(Duration.ofMillis(random.nextLong(1000)), "planted");
        }
        return fails || poison == Poison.THROWS ? new IllegalStateException("planted") : null;
    }

    @Override
    public void granted(Ownership ownership) {
        checkpoints.granted(ownership);
        loads.report(ownership);
        write(ownership);
    }

    @Override
    public void released(Ownership ownership, ReleaseOutcome outcome) {
        checkpoints.released(ownership, outcome, host);
    }

    /** Writes for some of the broker's partitions, and runs a guarded action for one of them. */
    @Override
    public void turn() {
        if (disks.faults().has(logs.machine(), Defect.FULL_DISK)
                && !openReplicas().isEmpty()
                && isDiskFull()) {
            openReplicas().forEach(partition -> failReplica(partition, false, NO_SPACE));
        }
        copies.writeAll();
        List<Ownership> owned = host.ownerships();
        owned.forEach(loads::report);
        int first = owned.isEmpty() ? 0 : random.nextInt(owned.size());
        for (int i = 0; i < Math.min(owned.size(), WRITES_AT_ONCE); i++) {
            write(owned.get((first + i) % owned.size()));
        }
        if (!owned.isEmpty() && faults.isThrowing() && random.nextInt(GIVES_UP_ONE_IN) == 0) {
            faults.countThrown();
            host.giveUp(owned.get(first), "planted");
        }
        if (!owned.isEmpty() && GuardedActions.mayBegin(owned.get(first))) {
            act(owned.get(first));
        }
        owned.forEach(actions::runJobs);
    }

    /** A long guarded action: it takes almost a lease, or now and then several. */
    private void act(Ownership ownership) {
        long longestNs = random.nextInt(8) == 0 ? 4 * host.leaseNs() : host.leaseNs() * 19 / 20;
        actions.run(ownership, random.nextLong(longest(longestNs)));
    }

    private void write(Ownership ownership) {
        if (ownership.isValid()) {
            store.send(host.process().node(), ownership);
        }
    }
}
