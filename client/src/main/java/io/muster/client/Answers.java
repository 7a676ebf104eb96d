package io.muster.client;

import io.muster.error.MusterException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Waits for replies from the cluster. Stateless. */
public final class Answers {
    private Answers() {}

    /**
     * Waits for the reply and returns it.
     *
     * @throws RuntimeException the call's failure: a {@link MusterException}, or an exception from its consumer
     */
    public static <T> T await(CompletionStage<T> answer) {
        try {
            return answer.toCompletableFuture().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw e;
        }
    }
}
