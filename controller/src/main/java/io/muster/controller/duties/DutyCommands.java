package io.muster.controller.duties;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.membership.FenceBroker;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The commands of one leadership. Answers that come after its end are dropped. Not thread-safe. */
final class DutyCommands {
    private final DutyQueue queue;
    private boolean ended;

    DutyCommands(DutyQueue queue) {
        this.queue = queue;
    }

    boolean hasPiecesWaiting() {
        return queue.hasPiecesWaiting();
    }

    void end() {
        ended = true;
    }

    <R> void urgent(Command<R> command, long nowNs, Consumer<R> done, Consumer<Throwable> failed) {
        answer(queue.submitUrgent(command, nowNs), done, failed);
    }

    void fencing(FenceBroker command, long nowNs, Consumer<Boolean> done, Consumer<Throwable> failed) {
        answer(queue.submitFencing(command, nowNs), done, failed);
    }

    <R> void normal(Command<R> command, long nowNs, Consumer<R> done, Consumer<Throwable> failed) {
        answer(queue.submit(command, nowNs), done, failed);
    }

    <R> void answer(CompletionStage<R> answer, Consumer<R> done, Consumer<Throwable> failed) {
        answer.whenComplete((reply, error) -> {
            if (ended) {
                return;
            }
            if (error == null) {
                done.accept(reply);
            } else {
                failed.accept(error);
            }
        });
    }
}
