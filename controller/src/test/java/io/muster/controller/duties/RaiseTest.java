package io.muster.controller.duties;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.controller.decide.cluster.RaiseLevel;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.loop.DecisionMaker;
import io.muster.error.ErrorCode;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.LogCodec;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.SessionUp;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RaiseTest {
    private static final long OLD_BOUND_MS = 60_000;

    @AutoClose
    private final Rig rig = new Rig();

    /** The first term writes a log as an earlier release did, without lease terms. The second one finds it. */
    private void leadOldLog(int level) {
        rig.maker = new DecisionMaker() {
            @Override
            @SuppressWarnings("unchecked")
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                return command instanceof Bootstrap
                        ? (Decision<R>) new Bootstrap(Rig.CLUSTER, OLD_BOUND_MS, level, null).decide(image, context)
                        : command.decide(image, context);
            }
        };
        rig.lead();
        assertThat(RaiseLevel.isNeeded(rig.log.image())).isTrue();
        rig.lead();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 7, 8, 9})
    void oneBatchBringsTheLevelAndTheTermsAndKeepsTheLongerBound(int level) {
        leadOldLog(level);
        rig.lead();

        MetadataImage image = rig.log.image();
        assertThat(image.formatLevel()).isEqualTo(LogCodec.OLDEST_RUNNING_LEVEL);
        assertThat(image.leases().terms().getLeaseMs()).isPositive();
        assertThat(image.leases().termsOffset()).isOne();
        assertThat(image.longestSessionTimeoutMs()).isEqualTo(OLD_BOUND_MS);
        assertThat(rig.batches(CauseKind.OPERATOR)).hasSize(1);
    }

    @Test
    void nothingIsDecidedWhileAnOlderVoterAnswers() {
        var objection = new AtomicReference<>(Optional.of("Voter 2 is too old."));
        rig.controller.checkRaiseBy(() -> CompletableFuture.completedStage(objection.get()));
        leadOldLog(8);

        assertThat(rig.new Client(1).register().last().getRefused().getCode()).isEqualTo(RefusalCode.OVERLOADED);
        assertThat(Rig.codeOf(rig.submit(new RegisterBroker(Rig.broker(2, "i2"), false))))
                .isEqualTo(ErrorCode.OVERLOADED);
        rig.pass(5_000);
        assertThat(rig.log.image().nextOffset()).isOne();
        assertThat(rig.quorum.committed()).allMatch(slot -> slot.entry().getFormatLevel() <= 8);

        objection.set(Optional.empty());
        rig.pass(1_100);
        assertThat(rig.new Client(1).register().last().hasRegistered()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 0.5.0+13cd04c8, false", "0, '', false", "1, 0.6.0, true", "2, 0.7.0, true"})
    void aBrokerBefore060IsRefusedEvenIfItIsRegistered(int protocol, String version, boolean isAccepted) {
        rig.lead().join(1);
        Rig.Client client = rig.new Client(1);
        Register.Builder register = Register.newBuilder()
                .setClusterId(Rig.CLUSTER)
                .setBroker(Rig.broker(1, "i1").toBuilder().setProtocol(protocol).setVersion(version));

        client.session.onMessage(SessionUp.newBuilder().setRegister(register).build(), rig.nowNs);
        rig.settle();

        assertThat(client.heard.get(0).hasRegistered()).isEqualTo(isAccepted);
        if (!isAccepted) {
            assertThat(client.last().getRefused().getCode()).isEqualTo(RefusalCode.UNSUPPORTED_VERSION);
            assertThat(client.last().getRefused().getMessage()).contains("stop all nodes, copy their directories");
        }
    }
}
