package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.BrokerStatus;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Commands that change or list several brokers. */
class BrokerListsTest extends ControllerCommandTest {
    private List<ChangeOptions> applied() {
        return controller.cordons.stream()
                .map(SetBrokerCordonRequest::getOptions)
                .filter(options -> !options.getDryRun())
                .toList();
    }

    @Test
    void eachBrokerIsChangedOnceWithItsOwnRequestId() {
        Outcome outcome = muster("brokers uncordon 2,3 4 2 --request-id r --expected-offset 70");

        assertThat(outcome.out().lines()).hasSize(3).allMatch(line -> line.contains("is no longer cordoned"));
        assertThat(applied()).extracting(ChangeOptions::getRequestId).containsExactly("r-2", "r-3", "r-4");
        assertThat(applied()).extracting(ChangeOptions::getExpectedOffset).containsExactly(70L, 0L, 0L);
    }

    @Test
    void jsonStaysOneReply() {
        assertThat(JsonParser.parseString(muster("brokers free-id 2,3 -o json").out())
                        .getAsJsonObject()
                        .get("message")
                        .getAsString())
                .contains("id 2", "id 3");
    }

    @Test
    void aMistypedIdChangesNoBroker() {
        controller.unknownBroker = 33;

        assertThat(muster("brokers cordon 2,33").code()).isNotZero();
        assertThat(applied()).isEmpty();
    }

    @Test
    void aFailureHalfwayTellsWhatWasDone() {
        controller.failingBroker = 3;

        assertThat(muster("brokers cordon 2,3,4").err())
                .contains("Stopped at broker 3 (done: [2], not attempted: [4])", "No such broker.");
    }

    @Test
    void aDryRunForecastsAllBrokersTogether() {
        assertThat(muster("brokers set 2,3 --capacity 50 --dry-run").code()).isZero();
        assertThat(controller.forecasts.get(0).getSuppositionsList())
                .extracting(one -> one.getTraits().getTraits().getBrokerId())
                .containsExactly(2, 3);
    }

    @Test
    void theListShowsTheReasonOfADrainWhileTheBrokerIsCordoned() {
        OperationInfo.Builder drain = OperationInfo.newBuilder()
                .setId(71)
                .setKind(OperationKind.DRAIN)
                .addAllBrokers(List.of(2, 3))
                .setReason("new disks");
        BrokerInfo.Builder broker = BrokerInfo.newBuilder()
                .setState(BrokerState.UNFENCED)
                .setObserved(BrokerStatus.newBuilder().setUp(true));
        controller.looks.add(drain.setState(OperationState.DONE).build());
        controller.brokers.add(broker.setId(2).build());
        controller.brokers.add(broker.setId(3).setCordoned(true).build());
        controller.brokers.add(broker.setId(4).build());
        assertThat(muster("brokers list").out().lines().filter(line -> line.contains("last drain: new disks")))
                .singleElement()
                .asString()
                .contains("3  cordoned");

        controller.looks.clear();
        controller.looks.add(drain.setState(OperationState.RUNNING).build());
        controller.brokers.set(1, broker.setId(3).setOperation(71).build());
        assertThat(muster("brokers list").out()).containsOnlyOnce("new disks").doesNotContain("last drain");
    }
}
