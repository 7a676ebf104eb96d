package io.muster.client;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.rpc.v1.Supposition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlanTest {
    private static ForecastReply forecast(String problem) {
        return ForecastReply.newBuilder()
                .setOffset(1)
                .addSuppositions(Supposition.newBuilder().setOperation(StartOperationRequest.getDefaultInstance()))
                .addProblems(problem)
                .build();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a/2 would have fewer ready replicas than wanted.              | a/2 would have fewer ready replicas than configured.
            2 leaderships would stay, because nobody else can lead        | 2 leaderships would stay, because no other broker can lead
            Operation 2 would not end, with 1 replica left.               | Operation 2 would not complete, with 1 replica left.
            It is paused; go on with 'muster operations resume 2'.        | Paused; resume with 'muster operations resume 2'.
            It waits for 2 partitions on the way.                         | Waiting for 2 partitions to finish moving.
            It waits for broker 2, which takes the place and is FENCED.   | Waiting for broker 2, the replacement, which is FENCED.
            It waits for a/2: it moves when it is its turn.               | Waiting for a/2: its move is queued.
            It waits for a/1: broker 2 gives all its work away.           | Waiting for a/1: broker 2 is being drained.
            broker 2 is in maintenance and leads only what nobody else can | broker 2 is in maintenance and leads only as a last resort
            or give the data up with 'muster partitions elect a/2         | or accept data loss with 'muster partitions elect a/2
            """)
    void aRewordedProblemIsNotNewButAChangedOneIs(String earlier, String current) {
        Plan saved = new Plan(forecast(earlier));

        assertThatCode(() -> saved.check(forecast(current))).doesNotThrowAnyException();
        assertThatCode(() -> new Plan(forecast(current)).check(forecast(earlier)))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> saved.check(forecast(current.replace('2', '3'))))
                .hasMessageContaining("a new problem");
    }
}
