package io.muster.it.jvm;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Collects the log of all nodes in this JVM, including Muster's INFO messages, until it is closed. Thread-safe. */
public final class CapturedLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Logger muster = (Logger) LoggerFactory.getLogger("io.muster");
    private final @Nullable Level previousLevel = muster.getLevel();
    private final Queue<ILoggingEvent> events = new ConcurrentLinkedQueue<>();

    public CapturedLog() {
        start();
        root.addAppender(this);
        muster.setLevel(Level.INFO);
    }

    @Override
    protected void append(ILoggingEvent event) {
        events.add(event);
    }

    public List<String> containing(String text) {
        return messages(event -> event.getFormattedMessage().contains(text));
    }

    /** Omits Ratis and Netty, whose stack traces the distribution does not print. */
    List<String> withStackTrace() {
        return messages(event -> event.getThrowableProxy() != null
                && !event.getLoggerName().startsWith("org.apache.ratis.")
                && !event.getLoggerName().startsWith("io.muster.shaded.io.netty."));
    }

    private List<String> messages(Predicate<ILoggingEvent> filter) {
        return events.stream()
                .filter(filter)
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    @Override
    public void close() {
        muster.setLevel(previousLevel);
        root.detachAppender(this);
    }
}
