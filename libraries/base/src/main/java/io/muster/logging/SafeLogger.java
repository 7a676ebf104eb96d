package io.muster.logging;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/**
 * A logger that never throws. Muster logs through the logging library of its host program. That program's appenders may
 * fail, its slf4j may be older than the one that Muster was built with, or its binding may be broken. A line that
 * cannot be written is lost, but the calling thread continues, because a lease may depend on it. Uses only the API of
 * slf4j 1.7. Thread-safe.
 */
public final class SafeLogger {
    private static final String SELF = SafeLogger.class.getName();
    private static final long SAY_EVERY_MS = 60_000;
    /** When a failure was last reported on stderr, milliseconds since 1970. */
    private static final AtomicLong SAID_MS = new AtomicLong();

    private static final ScopedValue<Boolean> IS_QUIET = ScopedValue.newInstance();

    private final @Nullable Logger logger;

    SafeLogger(@Nullable Logger logger) {
        this.logger = logger;
    }

    /** The logger of a class. Never fails; a class for which no logger can be created logs nothing. */
    public static SafeLogger of(Class<?> owner) {
        try {
            return new SafeLogger(LoggerFactory.getLogger(owner));
        } catch (RuntimeException | LinkageError e) {
            told(e);
            return new SafeLogger(null);
        }
    }

    /** Runs simulated nodes, whose faults are intended. What they log on this thread is written at DEBUG. */
    public static void quietly(Runnable nodes) {
        ScopedValue.where(IS_QUIET, true).run(nodes);
    }

    public void debug(String format, @Nullable Object... arguments) {
        log(Level.DEBUG, format, arguments);
    }

    public void info(String format, @Nullable Object... arguments) {
        log(Level.INFO, format, arguments);
    }

    public void warn(String format, @Nullable Object... arguments) {
        log(Level.WARN, format, arguments);
    }

    public void error(String format, @Nullable Object... arguments) {
        log(Level.ERROR, format, arguments);
    }

    /**
     * Writes at a level that is chosen at run time. If the last argument is a throwable, its stack trace is written
     * too.
     */
    public void log(Level level, String format, @Nullable Object... arguments) {
        Logger to = logger;
        if (to == null) {
            return;
        }
        try {
            Level written = IS_QUIET.isBound() ? Level.DEBUG : level;
            if (isEnabled(to, written)) {
                write(to, written, format, arguments);
            }
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            told(e);
        }
    }

    private static boolean isEnabled(Logger to, Level level) {
        return switch (level) {
            case ERROR -> to.isErrorEnabled();
            case WARN -> to.isWarnEnabled();
            case INFO -> to.isInfoEnabled();
            case DEBUG -> to.isDebugEnabled();
            case TRACE -> to.isTraceEnabled();
        };
    }

    private static void write(Logger to, Level level, String format, @Nullable Object... arguments) {
        FormattingTuple line = MessageFormatter.arrayFormat(format, arguments);
        if (level.toInt() >= Level.INFO.toInt()) {
            RecentLog.add(level, line.getMessage(), line.getThrowable());
        }
        if (to instanceof LocationAwareLogger aware) {
            // the reported source location is the caller's, not this class
            aware.log(null, SELF, level.toInt(), line.getMessage(), null, line.getThrowable());
            return;
        }
        switch (level) {
            case ERROR -> to.error(line.getMessage(), line.getThrowable());
            case WARN -> to.warn(line.getMessage(), line.getThrowable());
            case INFO -> to.info(line.getMessage(), line.getThrowable());
            case DEBUG -> to.debug(line.getMessage(), line.getThrowable());
            case TRACE -> to.trace(line.getMessage(), line.getThrowable());
        }
    }

    static void told(Throwable failure) {
        long nowMs = System.currentTimeMillis();
        long lastMs = SAID_MS.get();
        if (nowMs - lastMs >= SAY_EVERY_MS && SAID_MS.compareAndSet(lastMs, nowMs)) {
            System.err.println("muster: the application's logger failed, so Muster's log lines are lost: " + failure);
        }
    }
}
