package io.muster.node;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.task.Waits;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An admin client whose requests share one deadline. Thread-safe.
 *
 * @param deadlineNs by {@link System#nanoTime}
 */
record BoundedAdmin(MusterAdmin admin, long deadlineNs) {
    /** @throws MusterException if the request fails, or has no reply at the deadline */
    <T extends @Nullable Object> T ask(Function<MusterAdmin, CompletionStage<T>> request) {
        CompletionStage<T> reply = request.apply(admin);
        CountDownLatch done = new CountDownLatch(1);
        var unused = reply.whenComplete((value, failure) -> done.countDown());
        if (!Waits.uninterruptibly(done, deadlineNs)) {
            throw new MusterException(ErrorCode.UNAVAILABLE, "No controller responded in time.");
        }
        return Answers.await(reply);
    }
}
