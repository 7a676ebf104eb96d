package io.muster.controller.decide;

import io.muster.log.v1.Cause;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What was decided: facts, their cause, and the reply.
 *
 * <p>An empty decision, too, rests on everything the image holds: its reply is given only once all batches below the image's
 * next offset are committed.
 *
 * @param <R> what the asker gets
 * @param cause why
 * @param records the facts; empty when nothing has to change, only the clock goes on, or Raft holds the fact
 * @param reply makes the reply from the offset at which the facts stand (or would stand: the image's next offset)
 * @param rest what is still to be decided; null when all is said. Other decisions may come in between. The asker gets the
 *     reply of the last piece
 */
public record Decision<R>(
        Cause cause,
        List<Record> records,
        LongFunction<R> reply,
        @Nullable Command<R> rest) {
    /** The actor of what the controller decides unasked, and of requests that name none. */
    public static final String CONTROLLER = "controller";

    public Decision {
        records = List.copyOf(records);
    }

    /** A whole decision. */
    public Decision(Cause cause, List<Record> records, LongFunction<R> reply) {
        this(cause, records, reply, null);
    }

    /** A whole decision whose reply is true. */
    public static Decision<Boolean> of(CauseKind kind, String actor, String sentence, List<Record> records) {
        return new Decision<>(cause(kind, actor, sentence), records, offset -> true);
    }

    /** This as a piece, if there is a rest: {@code next} decides it. */
    public Decision<R> withRest(boolean hasRest, Command<R> next) {
        return new Decision<>(cause, records, reply, hasRest ? next : null);
    }

    /** Nothing has to change. */
    public static <R> Decision<R> nothing(R reply) {
        return new Decision<>(Cause.getDefaultInstance(), List.of(), offset -> reply);
    }

    /** The actor of what a broker asked for or reported. */
    public static String actor(int broker) {
        return "broker " + broker;
    }

    public static Cause cause(CauseKind kind, String actor, String sentence) {
        return Cause.newBuilder()
                .setKind(kind)
                .setActor(actor)
                .setSentence(sentence)
                .build();
    }

    /** Nothing is to be written. */
    public boolean isEmpty() {
        return records.isEmpty() && cause.getKind() != CauseKind.CLOCK && cause.getKind() != CauseKind.QUORUM_CHANGE;
    }
}
