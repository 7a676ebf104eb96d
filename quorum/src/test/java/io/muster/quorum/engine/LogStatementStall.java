package io.muster.quorum.engine;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Blocks a thread of Ratis at a log statement until it is closed. */
final class LogStatementStall extends TurboFilter implements AutoCloseable {
    final CountDownLatch reached = new CountDownLatch(1);

    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final String text;
    private final String argument;

    static LogStatementStall inTruncation(Path dir) {
        return new LogStatementStall("Truncated log file", dir.toString());
    }

    LogStatementStall(String text, String argument) {
        this.text = text;
        this.argument = argument;
        start();
        logging.addTurboFilter(this);
    }

    @Override
    public FilterReply decide(
            Marker marker, Logger logger, Level level, @Nullable String format, Object[] args, Throwable cause) {
        if (format != null && format.contains(text) && Arrays.toString(args).contains(argument)) {
            reached.countDown();
            closed.join();
        }
        return FilterReply.NEUTRAL;
    }

    @Override
    public void close() {
        logging.getTurboFilterList().remove(this);
        closed.complete(true);
    }
}
