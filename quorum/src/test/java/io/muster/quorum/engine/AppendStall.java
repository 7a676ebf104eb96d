package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.wire.RatisReflection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.MemoizedSupplier;

/** Blocks a follower's appends after Ratis has checked them, and before it changes the log, until it is closed. */
final class AppendStall implements AutoCloseable {
    private final CountDownLatch reached = new CountDownLatch(1);
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final Object state;
    private final Object original;

    AppendStall(Node follower) {
        state = RatisReflection.part(follower.log.division(), "state");
        original = RatisReflection.part(state, "log");
        RaftLog log = follower.log.division().getRaftLog();
        var stalling = MemoizedSupplier.valueOf(() -> RatisReflection.proxy(RaftLog.class, (_, method, args) -> {
            if (method.getName().equals("append")) {
                reached.countDown();
                closed.join();
            }
            return RatisReflection.forward(method, log, args);
        }));
        var _ = stalling.get();
        use(stalling);
    }

    private void use(Object log) {
        RatisReflection.write(RatisReflection.field(state.getClass(), "log"), state, log);
    }

    void awaitReached() throws InterruptedException {
        assertThat(reached.await(20, TimeUnit.SECONDS)).isTrue();
    }

    @Override
    public void close() {
        use(original);
        closed.complete(true);
    }
}
