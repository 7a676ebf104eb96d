package io.muster.quorum.engine;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.muster.quorum.engine.QuorumHarness.Node;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.RaftServer;
import org.junit.platform.commons.support.ReflectionSupport;
import org.slf4j.LoggerFactory;

/** Records what the election timers of this JVM's voters do when they expire, which Ratis reports only in its log. Thread-safe. */
final class ElectionTimers implements AutoCloseable {
    private final Logger logger = (Logger) LoggerFactory.getLogger("org.apache.ratis.server.impl.FollowerState");
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

    ElectionTimers() {
        logged.list = new CopyOnWriteArrayList<>();
        logged.start();
        logger.addAppender(logged);
        logger.setLevel(Level.INFO);
    }

    /** The messages of this voter's timer, without the warnings about pauses. */
    List<String> eventsOf(Node voter) {
        return logged.list.stream()
                .filter(event -> event.getLevel().equals(Level.INFO))
                .map(ILoggingEvent::getFormattedMessage)
                .filter(message -> message.startsWith(voter.log.raftId() + "@"))
                .toList();
    }

    /**
     * Restarts a follower's timer with the configured timeout. After a start, the timeout is at most 300 ms until the voter changes its
     * role, and Ratis has no event for the end of that phase.
     */
    static void endStartupPhase(Node follower) {
        RaftServer.Division division = follower.log.division();
        Method changeToFollower = ReflectionSupport.findMethod(
                        division.getClass(),
                        "changeToFollower",
                        long.class,
                        boolean.class,
                        boolean.class,
                        Object.class,
                        AtomicBoolean.class)
                .orElseThrow();
        long term = division.getInfo().getCurrentTerm();
        // Twice, because Ratis starts the new timer before it ends the phase.
        for (int i = 0; i < 2; i++) {
            ReflectionSupport.invokeMethod(changeToFollower, division, term, true, false, "test", new AtomicBoolean());
        }
    }

    @Override
    public void close() {
        logger.setLevel(null);
        logger.detachAppender(logged);
    }
}
