package io.muster.controller.duties;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.membership.FenceBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Counts the rounds of one duty, each of which has changed at once what a test says. Others are not answered. */
final class CountingQueue implements DutyQueue {
    private final Class<?> counted;
    int rounds;
    int changes;
    boolean hasPiecesWaiting;
    Runnable duringRound = () -> {};
    final List<Command<?>> submitted = new ArrayList<>();

    CountingQueue(Class<?> counted) {
        this.counted = counted;
    }

    @Override
    public <R> CompletionStage<R> submitUrgent(Command<R> command, long nowNs) {
        throw new AssertionError(command.name());
    }

    @Override
    public CompletionStage<Boolean> submitFencing(FenceBroker command, long nowNs) {
        throw new AssertionError(command.name());
    }

    @Override
    @SuppressWarnings("unchecked")
    public <R> CompletionStage<R> submit(Command<R> command, long nowNs) {
        if (counted.isInstance(command)) {
            rounds++;
            submitted.add(command);
            duringRound.run();
            return (CompletionStage<R>) CompletableFuture.completedFuture(changes);
        }
        return new CompletableFuture<>();
    }

    @Override
    public boolean hasPiecesWaiting() {
        return hasPiecesWaiting;
    }
}
