package io.muster.cli.command.node;

import io.muster.logging.SafeLogger;
import io.muster.text.OneLine;
import java.lang.Thread.UncaughtExceptionHandler;

/**
 * Logs threads that ended with an uncaught exception. If a library's thread ends while the node stops, one line is
 * enough; if a thread of Muster ends, that is a defect and is logged with its stack trace. Created only when a node
 * starts, because loading the logging library would take a third of a short command's run time.
 */
final class UncaughtErrors implements UncaughtExceptionHandler {
    private static final SafeLogger LOG = SafeLogger.of(UncaughtErrors.class);

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        StackTraceElement[] trace = failure.getStackTrace();
        boolean ours = trace.length > 0 && trace[0].getClassName().startsWith("io.muster.");
        if (ours) {
            LOG.error("Thread {} ended", thread.getName(), failure);
        } else {
            LOG.warn("Thread {} ended: {}", thread.getName(), OneLine.of(failure.toString(), 400));
        }
    }
}
