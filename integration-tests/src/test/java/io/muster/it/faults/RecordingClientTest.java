package io.muster.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.transport.Channels;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.it.history.Change;
import io.muster.it.history.Outcome;
import io.muster.rpc.v1.ChangeOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Which refusals the nemesis records as "not applied". The checker fails the run if such a change is in the log. */
class RecordingClientTest {
    private static final long OFFSET = 7;
    private static final MusterException ACCESS_DENIAL =
            new MusterException(ErrorCode.PERMISSION_DENIED, ErrorStatus.accessDenial("The certificate has expired."));

    @Test
    void aRepeatThatIsDeniedAccessSaysNothingAboutTheFirstRequest() {
        assertThat(outcomes(1, ACCESS_DENIAL)).containsExactly(Outcome.OK);
    }

    @Test
    void aRepeatThatTheControllerRefusesIsRecorded() {
        for (ErrorCode code : List.of(ErrorCode.FAILED_PRECONDITION, ErrorCode.PERMISSION_DENIED)) {
            assertThat(outcomes(1, new MusterException(code, "refused"))).containsExactly(Outcome.OK, Outcome.REFUSED);
        }
    }

    @Test
    void aFirstRequestThatIsDeniedAccessIsRecorded() {
        assertThat(outcomes(0, ACCESS_DENIAL)).containsExactly(Outcome.REFUSED);
    }

    /** Requests one change, and repeats it if it is acknowledged. The replies are made here, so the channel never connects. */
    private static List<Outcome> outcomes(int acknowledged, MusterException then) {
        Random alwaysRepeats = new Random() {
            @Override
            public int nextInt(int bound) {
                return 0;
            }
        };
        HistoryRecorder recorder = new HistoryRecorder();
        AtomicInteger calls = new AtomicInteger();
        try (AdminClient client =
                new AdminClient(List.of(Channels.plain().to("127.0.0.1:1").build()), alwaysRepeats)) {
            new RecordingClient("request-", client, alwaysRepeats, recorder, new ArrayList<>())
                    .change("move", ChangeOptions.newBuilder(), Long::longValue, options -> stub -> {
                        if (calls.getAndIncrement() < acknowledged) {
                            return OFFSET;
                        }
                        throw ErrorStatus.of(then, "");
                    });
        }
        assertThat(calls).hasValue(acknowledged + 1);
        return recorder.history().changes().stream().map(Change::outcome).toList();
    }
}
