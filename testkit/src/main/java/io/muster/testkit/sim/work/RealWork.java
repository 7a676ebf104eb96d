package io.muster.testkit.sim.work;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.agent.core.Callback;
import io.muster.agent.work.Application;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A real application on one broker, which is called at the moment when each call is due. Not thread-safe. */
final class RealWork extends BrokerWork {
    private final Workload workload;

    RealWork(WorkHost host, CallFaults faults, LocalCopies copies, SplittableRandom random, Workload workload) {
        super(host, faults, copies, random);
        this.workload = workload;
    }

    /** Makes the call after a short delay, with some time before and after its effects. */
    @Override
    void run(Callback callback, long takesNs) {
        host.process().after(takesNs / 2, () -> {
            Throwable failure = call(callback);
            track(callback, failure == null);
            host.process().after(takesNs / 2, () -> host.returned(callback, failure));
        });
    }

    /** Does to the simulated data what the call is expected to have done to the application's. */
    private void track(Callback callback, boolean succeeded) {
        switch (callback.kind()) {
            case PREPARE -> {
                if (succeeded) {
                    copies.caughtUp(callback.partition());
                } else {
                    faults.countRefusedPrepare();
                }
            }
            case LEAD -> {
                if (succeeded) {
                    copies.lead(Objects.requireNonNull(callback.ownership()));
                }
            }
            case RELEASE -> {}
            case DROP -> copies.drop(callback.partition());
        }
    }

    /** Returns what the call threw; null if it returned. */
    private @Nullable Throwable call(Callback callback) {
        try {
            Application.dispatch(workload, callback);
            return null;
        } catch (AssertionError broken) {
            throw broken; // a failed check of the rehearsal, not a failure of the workload
        } catch (Throwable failure) { // whatever the application throws, as in a real agent
            return failure;
        }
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
