package lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import lock.GuardedWrites.Verdict;
import org.junit.jupiter.api.Test;

class GuardedWritesTest {
    private Verdict verdict = Verdict.SEND;
    private final EmbeddedChannel channel = new EmbeddedChannel(new GuardedWrites(() -> verdict));

    private ChannelFuture write(Verdict given, String message) {
        verdict = given;
        channel.freezeTime();
        return channel.writeAndFlush(message);
    }

    private void retry(Verdict given) {
        verdict = given;
        channel.advanceTimeBy(GuardedWrites.RETRY_MS, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
    }

    private List<Object> sent() {
        return List.copyOf(channel.outboundMessages());
    }

    @Test
    void waitingWritesKeepTheirOrder() {
        assertTrue(write(Verdict.SEND, "a").isSuccess());
        assertFalse(write(Verdict.WAIT, "b").isDone());
        retry(Verdict.WAIT);
        assertFalse(write(Verdict.SEND, "c").isDone());
        assertEquals(List.of("a"), sent());

        retry(Verdict.SEND);
        assertTrue(write(Verdict.SEND, "d").isSuccess());
        assertEquals(List.of("a", "b", "c", "d"), sent());
    }

    @Test
    void waitingWritesAreDroppedWithTheLock() {
        ChannelFuture write = write(Verdict.WAIT, "a");
        retry(Verdict.CLOSE);
        assertNotNull(write.cause());
        assertFalse(channel.isOpen());
        assertEquals(List.of(), sent());
    }

    @Test
    void aWriteWithoutTheLockClosesTheConnection() {
        assertNotNull(write(Verdict.CLOSE, "a").cause());
        assertFalse(channel.isOpen());
        assertEquals(List.of(), sent());
    }
}
