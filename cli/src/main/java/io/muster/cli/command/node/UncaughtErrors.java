package io.muster.cli.command.node;

import io.muster.logging.SafeLogger;
import io.muster.text.OneLine;
import java.lang.Thread.UncaughtExceptionHandler;

/**
 * Logs uncaught exceptions: one line for a library's, a stack trace for Muster's own, which are bugs. Created only when a node
 * starts, because loading the logging library would take a third of a short command's run time.
 */
final class UncaughtErrors implements UncaughtExceptionHandler {
    private static final SafeLogger LOG = SafeLogger.of(UncaughtErrors.class);

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        StackTraceElement[] trace = failure.getStackTrace();
        String thrower = trace.length == 0 ? "" : trace[0].getClassName();
        boolean ours = thrower.startsWith("io.muster.") && !thrower.startsWith("io.muster.shaded.");
        if (ours) {
            LOG.error("Uncaught exception in thread {}", thread.getName(), failure);
        } else {
            LOG.warn("Uncaught exception in thread {}: {}", thread.getName(), OneLine.of(failure.toString(), 400));
        }
    }
}
