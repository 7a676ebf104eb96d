package io.muster.testkit.sim.node;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.balance.Balance;
import io.muster.metadata.log.memory.InMemoryMetadataLog;
import io.muster.testkit.sim.world.SimWorld;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Faults between a decision and the log: a busy log rejects the append, or the next piece is delayed. They strike at decisions, because a
 * random moment almost never falls between two pieces. Not thread-safe.
 */
public final class DecisionFaults {
    private static final double REJECTED_SHARE = 0.02;
    private static final double REJECTED_REST_SHARE = 0.1;
    private static final long BUSY_MAX_NS = 500_000_000;
    private static final double DELAYED_SHARE = 0.15;
    /** The longest pause of the controller's own flow control. */
    private static final long DELAY_MAX_NS = 5_000_000_000L;

    private final SimWorld world;
    private final SplittableRandom random;
    private boolean rejectsAppends;
    private boolean delaysPieces;
    private @Nullable Command<?> lastRest;
    private long delayedUntilNs;
    private boolean hasBalanceBacklog;
    private long rejections;
    private long delays;

    DecisionFaults(SimWorld world, SplittableRandom random) {
        this.world = world;
        this.random = random;
    }

    public void rejectAppends(boolean on) {
        rejectsAppends = on;
    }

    public void delayPieces(boolean on) {
        delaysPieces = on;
    }

    /** A controller is about to append this decision to {@code log}. */
    void decided(Command<?> command, Decision<?> decision, InMemoryMetadataLog log) {
        boolean isRest = command.equals(lastRest);
        if (rejectsAppends && random.nextDouble() < (isRest ? REJECTED_REST_SHARE : REJECTED_SHARE)) {
            reject(command, log);
        }
        if (decision.rest() != null) {
            lastRest = decision.rest();
            if (delaysPieces && random.nextDouble() < DELAYED_SHARE) {
                delays++;
                delayedUntilNs = world.queue().nowNs() + random.nextLong(DELAY_MAX_NS);
                world.trace(() -> "fault: the next piece of " + command.name() + " is delayed");
            }
        }
    }

    private void reject(Command<?> command, InMemoryMetadataLog log) {
        rejections++;
        world.trace(() -> "fault: the log rejects " + command.name());
        if (random.nextBoolean()) {
            log.setBusy(true);
        } else {
            log.dropAppends();
        }
        // Mostly only for this turn of the decision loop.
        world.queue().after(random.nextInt(3) > 0 ? 1 : random.nextLong(BUSY_MAX_NS), () -> log.setBusy(false));
    }

    /** Any decision, also an empty one. */
    void follow(Command<?> command, Decision<?> decision) {
        if (command instanceof Balance) {
            hasBalanceBacklog = decision.rest() != null;
        }
    }

    /** True if the last piece of balancing was full, so that its later stages have not run. */
    public boolean hasBalanceBacklog() {
        return hasBalanceBacklog;
    }

    /** True while later pieces wait. */
    public boolean isDelaying() {
        return delaysPieces && world.queue().nowNs() < delayedUntilNs;
    }

    public long rejections() {
        return rejections;
    }

    public long delays() {
        return delays;
    }
}
