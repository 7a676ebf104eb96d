package io.muster.cli.command.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/** Drops the error that Ratis logs when a leader's message reaches a voter that is starting or stopping. The leader retries. */
final class ExpectedRaftErrors extends TurboFilter {
    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            @Nullable Object @Nullable [] arguments,
            @Nullable Throwable cause) {
        Object last = arguments == null || arguments.length == 0 ? cause : arguments[arguments.length - 1];
        boolean isExpected = last instanceof IOException
                && logger.getName().startsWith("org.apache.ratis.")
                && last.getClass().getSimpleName().equals("ServerNotReadyException");
        return isExpected ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
