package io.muster.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.read.ListAppender;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.event.Level;

class SafeLoggerTest {
    private final LoggerContext context = new LoggerContext();
    private final ch.qos.logback.classic.Logger logback = context.getLogger("test");
    private final SafeLogger log = new SafeLogger(logback);

    @Test
    void linesAreTheCallersAndCarryTheThrowableThatComesLast() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>() {
            @Override
            protected void append(ILoggingEvent event) {
                event.getCallerData(); // is taken from the stack, so now
                super.append(event);
            }
        };
        lines.start();
        logback.addAppender(lines);
        IllegalStateException cause = new IllegalStateException("why");

        log.warn("broker {} of {}", 1, 3, cause);
        log.log(Level.INFO, "plain");
        logback.setLevel(ch.qos.logback.classic.Level.INFO);
        log.debug("not wanted");

        assertThat(lines.list).extracting(ILoggingEvent::getFormattedMessage).containsExactly("broker 1 of 3", "plain");
        assertThat(lines.list.get(0).getThrowableProxy().getMessage()).isEqualTo("why");
        assertThat(lines.list.get(0).getCallerData()[0].getClassName()).isEqualTo(SafeLoggerTest.class.getName());
    }

    @Test
    void anAppenderThatThrowsCostsTheLineOnly() {
        AppenderBase<ILoggingEvent> broken = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                throw new IllegalStateException("disk full");
            }

            @Override
            public synchronized void doAppend(ILoggingEvent event) {
                append(event);
            }
        };
        broken.start();
        logback.addAppender(broken);

        assertThatCode(() -> log.error("lost")).doesNotThrowAnyException();
    }

    @Test
    void aLoggerThatLacksAMethodCostsTheLineOnly() {
        Logger old = (Logger) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Logger.class}, (proxy, method, args) -> {
                    throw new NoSuchMethodError(method.getName());
                });

        assertThatCode(() -> new SafeLogger(old).warn("lost {}", 1)).doesNotThrowAnyException();
    }

    @Test
    void anArgumentThatCannotBePrintedCostsTheLineAtMost() {
        Object unprintable = new Object() {
            @Override
            public String toString() {
                throw new IllegalStateException("no");
            }
        };

        assertThatCode(() -> log.warn("of {}", unprintable)).doesNotThrowAnyException();
    }

    @Test
    void recentLogKeepsTheNewestLinesWithinItsBounds() {
        var context = new LoggerContext();
        var log = new SafeLogger(context.getLogger("recent"));
        for (int i = 0; i < 600; i++) {
            log.info("line {}.\n pg://user:{}@host", i, "x".repeat(5_000));
        }
        log.debug("detail");
        assertThat(RecentLog.text())
                .hasLineCount(500)
                .hasSizeLessThan(520_000)
                .contains("line 599.")
                .doesNotContain("line 99.", "detail", "pg://");
    }
}
