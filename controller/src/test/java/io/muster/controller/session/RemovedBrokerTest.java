package io.muster.controller.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.log.v1.OperationKind;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.SessionRefused;
import io.muster.rpc.v1.StartOperationRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Agents of every version end their node on DUPLICATE_NODE, and retry on OVERLOADED. Node 1 is the voter. */
class RemovedBrokerTest {
    @AutoClose
    private final Rig rig = new Rig().lead();

    private SessionRefused registerAfterRemoval(int id) {
        rig.join(id);
        rig.ask(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DECOMMISSION)
                .addBrokers(id)
                .build()));
        rig.ask(new AdvanceOperations());
        return rig.new Client(id).register().last().getRefused();
    }

    @Test
    void aVoterIsNeitherEndedNorToldToFormat() {
        SessionRefused refusal = registerAfterRemoval(1);

        assertThat(refusal.getCode()).isEqualTo(RefusalCode.OVERLOADED);
        assertThat(refusal.getMessage()).contains("process.roles=controller").doesNotContain("format");
    }

    @Test
    void aNodeThatIsOnlyABrokerIsEnded() {
        assertThat(registerAfterRemoval(2).getCode()).isEqualTo(RefusalCode.DUPLICATE_NODE);
    }
}
