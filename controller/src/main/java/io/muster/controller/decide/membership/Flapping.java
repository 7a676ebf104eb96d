package io.muster.controller.decide.membership;

import io.muster.config.ControllerKeys;
import io.muster.config.Settings;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.Losses;
import io.muster.task.ExponentialBackoff;
import io.muster.text.Lengths;
import java.time.Duration;

/**
 * A broker that is lost again and again waits longer each time before it is unfenced, so that its work does not follow it to
 * and fro. The first few losses are free: a crash is no flapping, and neither is a rolling restart by {@code kill -9}. A
 * broker that asked to stop, or that an operator fenced, was not lost.
 *
 * @param freeLosses losses in a row that cost nothing
 * @param windowMs a loss longer than this after the one before begins the row anew
 * @param firstWaitMs how long the broker waits after the first loss that is not free; each further one doubles it
 * @param longestWaitMs the most that it ever waits
 */
public record Flapping(int freeLosses, long windowMs, long firstWaitMs, long longestWaitMs) {
    /** The documented defaults. */
    public static final Flapping DEFAULTS = of(Settings.DEFAULTS);

    public static Flapping of(Settings settings) {
        return new Flapping(
                settings.get(ControllerKeys.FLAP_FREE_LOSSES),
                settings.get(ControllerKeys.FLAP_WINDOW_MS),
                settings.get(ControllerKeys.FLAP_WAIT_MS),
                settings.get(ControllerKeys.FLAP_WAIT_MAX_MS));
    }

    /** True if a broker in this state, fenced for this reason, was lost. */
    static boolean isLoss(Broker broker, CauseKind kind) {
        return broker.isUnfenced()
                && switch (kind) {
                    case SESSION_TIMEOUT, PROOF_OF_DEATH, GRAY_FAILURE -> true;
                    default -> false;
                };
    }

    /** Whether the next loss would go on with the row of these. */
    public boolean counts(Losses losses, long clockMs) {
        return losses.count() > 0 && clockMs - losses.lastMs() <= windowMs;
    }

    /** What is known of the broker once it is lost at this time on the cluster's clock. */
    Losses lost(Losses before, long clockMs) {
        int count = counts(before, clockMs) ? before.count() + 1 : 1;
        long waitMs = new ExponentialBackoff(firstWaitMs, longestWaitMs).delay(count - freeLosses);
        return new Losses(count, clockMs, waitMs == 0 ? 0 : clockMs + waitMs);
    }

    /** "; it was lost 4 times in a row and waits for 2 s", or nothing if it need not wait. */
    static String clause(int broker, Losses losses, long clockMs) {
        return losses.isWaiting(clockMs)
                ? "; it was lost " + losses.count() + " times in a row and backs off for "
                        + Lengths.words(Duration.ofMillis(losses.waitUntilMs() - clockMs))
                        + ", or until 'muster brokers unfence "
                        + broker + "'"
                : "";
    }
}
