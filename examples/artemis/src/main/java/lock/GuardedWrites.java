package lock;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Asks for a verdict before each write of one connection, and keeps the order of the writes. Runs on that connection's I/O thread. */
final class GuardedWrites extends ChannelOutboundHandlerAdapter {
    enum Verdict {
        SEND,
        /** Ask again shortly. */
        WAIT,
        /** Drop the write and close the connection, so that the client fails over. */
        CLOSE
    }

    static final long RETRY_MS = 5;

    private final Supplier<Verdict> verdict;
    /** Null unless writes are waiting. They count against the channel's write buffer, so Artemis stops producing more. */
    private @Nullable PendingWriteQueue waiting;

    GuardedWrites(Supplier<Verdict> verdict) {
        this.verdict = verdict;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the promise reports the result
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (waiting != null) {
            waiting.add(message, promise);
        } else if (verdict.get() == Verdict.SEND) {
            context.write(message, promise);
        } else {
            PendingWriteQueue writes = new PendingWriteQueue(context);
            waiting = writes;
            writes.add(message, promise);
            decide(context, writes);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the promises of the writes report the results
    private void decide(ChannelHandlerContext context, PendingWriteQueue writes) {
        switch (context.channel().isActive() ? verdict.get() : Verdict.CLOSE) {
            case WAIT -> context.executor().schedule(() -> decide(context, writes), RETRY_MS, TimeUnit.MILLISECONDS);
            case SEND -> {
                writes.removeAndWriteAll();
                waiting = null;
                context.flush();
            }
            case CLOSE -> {
                context.close();
                writes.removeAndFailAll(new ClosedChannelException());
                waiting = null;
            }
        }
    }
}
