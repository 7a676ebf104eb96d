package io.muster.testkit.sim.node;

import io.muster.metadata.log.memory.Slot;
import io.muster.testkit.invariant.Invariants;
import io.muster.testkit.invariant.MemberOracle;
import io.muster.testkit.sim.quorum.QuorumListener;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants after the steps of a run, and keeps the first violation. Expensive checks run less often. Not
 * thread-safe.
 */
public final class StepChecks implements QuorumListener {
    /**
     * The number of offsets between two comparisons of the voters' complete images. An image that was loaded from a
     * disk is always compared.
     */
    private static final int WHOLE_EVERY = 256;

    private record Look(int everySteps, Runnable look) {}

    private final Invariants invariants = new Invariants(WHOLE_EVERY);
    private final MemberOracle members = new MemberOracle(invariants);
    private final List<Look> looks = new ArrayList<>();
    private long steps;
    private @Nullable Throwable broken;

    public Invariants invariants() {
        return invariants;
    }

    MemberOracle members() {
        return members;
    }

    /** Adds a check after the existing ones. */
    void every(int steps, Runnable look) {
        looks.add(new Look(steps, look));
    }

    @Override
    public void onCommitted(Slot slot) {
        invariants.committed(slot.term(), slot.entry());
    }

    /** Called after each event. */
    @Override
    public void onStep() {
        steps++;
        for (Look due : looks) {
            if (steps % due.everySteps() == 0) {
                due.look().run();
            }
        }
    }

    /** Runs a callback and keeps its exception, because the caller would swallow it. */
    public void guarded(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException | AssertionError e) {
            failed(e);
            throw e;
        }
    }

    /** Records a failed check, in case its exception gets lost. */
    void failed(Throwable what) {
        broken = broken == null ? what : broken;
    }

    /** Throws the first violation, if there is one. */
    void throwIfBroken() {
        if (invariants.isBroken()) {
            throw invariants.firstBroken().orElseThrow();
        }
        if (broken instanceof RuntimeException e) {
            throw e;
        } else if (broken instanceof Error e) {
            throw e;
        }
    }
}
