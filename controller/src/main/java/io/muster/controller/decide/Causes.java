package io.muster.controller.decide;

import io.muster.log.v1.Cause;
import io.muster.log.v1.CauseKind;
import java.util.EnumSet;
import java.util.Set;

/** Tells the causes of changes apart. Stateless. */
public final class Causes {
    private static final Set<CauseKind> ROUTINE = EnumSet.of(
            CauseKind.READY_CHANGE,
            CauseKind.HAND_OVER,
            CauseKind.BALANCE,
            CauseKind.REPLACEMENT,
            CauseKind.LOAD_CHANGE,
            CauseKind.CHECKPOINT,
            CauseKind.CLOCK,
            CauseKind.TIMING);

    private Causes() {}

    /** True for a step that nobody has asked for and that comes by the thousand, such as that of a hand-over. */
    public static boolean isRoutine(Cause cause) {
        return ROUTINE.contains(cause.getKind()) && cause.getRequestId().isEmpty();
    }
}
