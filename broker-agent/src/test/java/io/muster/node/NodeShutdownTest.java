package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.exit.ExitHandler;
import io.muster.exit.NodeExit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("gate")
class NodeShutdownTest {
    private static final Duration LONG = Duration.ofSeconds(50);

    private final List<String> happened = new CopyOnWriteArrayList<>();
    private final CountDownLatch released = new CountDownLatch(1);

    @AfterEach
    void release() {
        released.countDown();
    }

    private NodeShutdown ending(ExitHandler handler) {
        return new NodeShutdown(1, handler, () -> happened.add("aborted"));
    }

    @Test
    void aFailureFirstClosesThenTellsTheHandlerOnce() throws Exception {
        NodeShutdown ending = ending(exit -> happened.add("told " + exit.reason() + " " + exit.code()));
        ending.fail("the disk is gone", null);
        ending.fail("and more", new IllegalStateException());
        ending.close(() -> happened.add("closed"));
        assertThat(ending.awaitClosed(LONG)).isTrue();
        assertThat(ending.await(LONG))
                .hasValueSatisfying(exit -> assertThat(exit.code()).isEqualTo(NodeExit.FAILED));
        assertThat(happened).containsExactly("aborted", "told the disk is gone 1");
    }

    @Test
    void aHandlerThatEndsTheProcessIsToldAtOnce() {
        NodeShutdown ending = ending(new ExitHandler() {
            @Override
            public void exit(NodeExit exit) {
                happened.add("told");
                await().atMost(LONG).until(() -> released.getCount() == 0);
            }

            @Override
            public boolean endsProcess() {
                return true;
            }
        });
        ending.fail("no memory", null);
        await().atMost(LONG).until(() -> !happened.isEmpty());
        assertThat(happened).containsExactly("told");
    }

    @Test
    void insideTheHandlerNothingIsWaitedFor() throws Exception {
        NodeShutdown[] one = new NodeShutdown[1];
        one[0] = ending(exit -> {
            assertThat(one[0].isInsideHandler()).isTrue();
            assertThat(one[0].awaitClosed(Duration.ZERO)).isTrue();
            try {
                happened.add(one[0].await(LONG).orElseThrow().reason());
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        one[0].fail("refused", null);
        assertThat(one[0].await(LONG)).isPresent();
        assertThat(happened).containsExactly("aborted", "refused");
    }

    @Test
    void aHandlerThatThrowsHasReturned() throws Exception {
        NodeShutdown ending = ending(exit -> {
            throw new NoClassDefFoundError("planted");
        });
        ending.fail("refused", null);
        assertThat(ending.await(LONG)).isPresent();
    }

    @Test
    void aHandlerThatHangsKeepsNobodyWaitingForLong() throws Exception {
        NodeShutdown ending = ending(exit -> await().atMost(LONG).until(() -> released.getCount() == 0));
        ending.fail("refused", null);
        assertThat(ending.awaitClosed(LONG)).isTrue();
        assertThat(ending.await(LONG)).isPresent();
    }

    @Test
    void aCloseInOrderThatFailsIsOverToo() throws Exception {
        NodeShutdown ending = ending(exit -> happened.add("told"));
        ending.close(() -> {
            throw new OutOfMemoryError("planted");
        });
        assertThat(ending.await(LONG))
                .hasValueSatisfying(exit -> assertThat(exit.isOrderly()).isTrue());
        ending.fail("too late", null);
        assertThat(happened).isEmpty();
    }

    @Test
    void waitsOfAnInterruptedThreadGoOn() {
        NodeShutdown ending = ending(exit -> {});
        Thread.currentThread().interrupt();
        ending.close(() -> await().atMost(LONG).until(() -> happened.contains("go")));
        happened.add("go");
        assertThat(ending.awaitClosed(LONG)).isTrue();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(ending.isDecided()).isTrue();
    }
}
