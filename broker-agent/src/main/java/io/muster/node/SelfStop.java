package io.muster.node;

import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.work.Boundary;
import java.util.Arrays;

/**
 * Finds work that has itself closed the node or called {@link System#exit}. It cannot end before the stop does, so the stop must not wait
 * for it. Guards keep no record of their threads, because that would slow every action; their stacks show them. That misses a hold and
 * a subtask, which look like a long job, so the stop waits its full time for them. Thread-safe.
 */
final class SelfStop {
    private volatile boolean isClosedByWork;

    /** The current thread is about to wait for the stop, or for the shutdown hooks. */
    void noteCaller() {
        if (isWork(Thread.currentThread().getStackTrace())) {
            isClosedByWork = true;
        }
    }

    boolean isFound() {
        return isClosedByWork
                || Boundary.borrowedThreads().anyMatch(thread -> has(thread.getStackTrace(), Runtime.class, "exit"))
                || Thread.getAllStackTraces().values().stream()
                        .anyMatch(stack -> has(stack, Runtime.class, "exit") && isWork(stack));
    }

    private static boolean isWork(StackTraceElement[] stack) {
        return has(stack, OwnershipHandle.class, "guard")
                || has(stack, Boundary.class, "make")
                || has(stack, Boundary.class, "makeOnBorrowedThread");
    }

    private static boolean has(StackTraceElement[] stack, Class<?> type, String method) {
        return Arrays.stream(stack)
                .anyMatch(frame -> frame.getClassName().equals(type.getName())
                        && frame.getMethodName().equals(method));
    }
}
