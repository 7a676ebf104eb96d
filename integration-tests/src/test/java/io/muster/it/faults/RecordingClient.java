package io.muster.it.faults;

import io.muster.it.history.Change;
import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.muster.rpc.v1.ChangeOptions;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Requests changes, each with its own request id, and records their outcomes in the history. Not thread-safe. */
final class RecordingClient {
    /** One in this many acknowledged changes is requested again with the same request id. */
    private static final int REPEATED_ONE_IN = 10;

    private final String idPrefix;
    private final AdminClient client;
    private final Random random;
    private final HistoryRecorder recorder;
    private final List<String> defects;
    private int sequence;

    /** @param defects receives the internal errors that controllers report; thread-safe */
    RecordingClient(
            String idPrefix, AdminClient client, Random random, HistoryRecorder recorder, List<String> defects) {
        this.idPrefix = idPrefix;
        this.client = client;
        this.random = random;
        this.recorder = recorder;
        this.defects = defects;
    }

    <R> void change(
            String what,
            ChangeOptions.Builder options,
            ToLongFunction<R> offset,
            Function<ChangeOptions, Function<AdminServiceBlockingStub, R>> call) {
        String requestId = idPrefix + sequence++;
        ChangeOptions with = options.setRequestId(requestId).setActor("nemesis").build();
        long invoked = System.nanoTime();
        Change done = recorded(what, requestId, invoked, offset, client.call(call.apply(with)));
        if (done.isDone() && random.nextInt(REPEATED_ONE_IN) == 0) {
            // Any other reply than the first one shows as a refused change in the log, or as a change applied twice.
            AdminClient.Answer<R> again = client.call(call.apply(with));
            if (again.reached()) {
                recorded(what + ", asked again", requestId, invoked, offset, again);
            }
        }
    }

    private <R> Change recorded(
            String what, String requestId, long invoked, ToLongFunction<R> offset, AdminClient.Answer<R> answer) {
        if (!answer.defect().isEmpty()) {
            defects.add(what + ": " + answer.defect());
        }
        R reply = answer.reply();
        long at = reply == null ? -1 : offset.applyAsLong(reply);
        Change change = new Change(requestId, what, invoked, System.nanoTime(), answer.outcome(), at);
        recorder.add(change, answer.reached());
        return change;
    }
}
