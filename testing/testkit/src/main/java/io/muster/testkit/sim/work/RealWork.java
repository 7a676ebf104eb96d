package io.muster.testkit.sim.work;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.agent.core.base.LocalData;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.ElectionEntry;
import io.muster.agent.core.port.WorkerThreads;
import io.muster.agent.work.Application;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A real application on one broker, which is called at the moment when each call is due. Not thread-safe. */
final class RealWork extends BrokerWork {
    private final Workload workload;
    private final LocalData data;
    private final WorkerThreads threads;

    RealWork(
            WorkHost host,
            CallFaults faults,
            LocalCopies copies,
            SplittableRandom random,
            Workload workload,
            LocalData data,
            WorkerThreads threads) {
        super(host, faults, copies, random);
        this.data = data;
        this.workload = workload;
        this.threads = threads;
    }

    @Override
    public WorkerThreads threads() {
        return threads;
    }

    private Workload workloadOf(Partition partition) {
        ElectionEntry entry = host.entryOf(partition);
        return entry == null ? workload : entry.workload();
    }

    @Override
    public boolean isImplemented(CallbackKind kind, Partition partition) {
        return Application.isImplemented(workloadOf(partition), kind, partition);
    }

    /** Makes the call after a short delay, with some time before and after its effects. */
    @Override
    void run(Callback callback, long takesNs) {
        host.process()
                .after(
                        takesNs / 2,
                        () -> call(callback, failure -> {
                            track(callback, failure == null);
                            host.process().after(takesNs / 2, () -> host.returned(callback, failure));
                        }));
    }

    /** Does to the simulated data what the call is expected to have done to the application's. */
    private void track(Callback callback, boolean succeeded) {
        switch (callback) {
            case Callback.Prepare _ when succeeded -> copies.caughtUp(callback.partition());
            case Callback.Prepare call when !call.preparation().isCancelled() -> faults.countRefusedPrepare();
            case Callback.Lead call when succeeded -> copies.lead(call.ownership());
            case Callback.Drop call when !call.permit().isRefused() -> copies.drop(call.partition());
            default -> {}
        }
    }

    /** @param ended gets what the call threw or its stage failed with; null if it succeeded */
    private void call(Callback callback, Consumer<@Nullable Throwable> ended) {
        CompletionStage<?> stage;
        try {
            stage = Application.dispatch(workloadOf(callback.partition()), callback);
        } catch (AssertionError broken) {
            throw broken; // a failed check of the rehearsal, not a failure of the workload
        } catch (Throwable failure) { // whatever the application throws, as in a real agent
            stage = CompletableFuture.failedFuture(failure);
        }
        // In an event of its own, because a stage would swallow a failed check.
        var unused = stage.whenComplete((result, failure) ->
                host.process().after(0, () -> ended.accept(failure == null ? null : Application.unwrapped(failure))));
    }

    @Override
    public LocalData data() {
        return data;
    }

    /** Does nothing, because the application's own tasks do the work. */
    @Override
    public void granted(Ownership ownership) {}

    @Override
    public void turn() {
        copies.writeAll();
        host.health(workload.unhealthyReason());
    }
}
