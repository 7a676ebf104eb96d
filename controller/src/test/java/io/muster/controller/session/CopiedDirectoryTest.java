package io.muster.controller.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.liveness.SessionEnd;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.SessionUp;
import org.junit.jupiter.api.Test;

/** Two processes of one node id, over sessions. */
class CopiedDirectoryTest {
    private final Rig rig = new Rig().lead();
    private final Rig.Client original = rig.client(2);

    private Rig.Client copy(long startNumber) {
        Rig.Client copy =
                register(Rig.broker(2, "copy").toBuilder().setHost("elsewhere").setStartNumber(startNumber));
        rig.settle();
        return copy;
    }

    private Rig.Client register(Registration.Builder record) {
        Rig.Client client = rig.new Client(2);
        client.session.onMessage(
                SessionUp.newBuilder()
                        .setRegister(
                                Register.newBuilder().setClusterId(Rig.CLUSTER).setBroker(record))
                        .build(),
                rig.nowNs);
        return client;
    }

    private int led() {
        return rig.log.image().work(2).leaders();
    }

    @Test
    void oneMessageThatNamesALivingBrokersDirectoryTakesNothingFromIt() {
        rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(3)
                .setReplicas(1)
                .build()));
        Rig.Client copy = copy(1000);
        assertThat(copy.last().getRefused().getCode()).isEqualTo(RefusalCode.DUPLICATE_NODE);
        assertThat(copy.last().getRefused().getMessage()).contains("runs at host2:9002", "is a copy");
        assertThat(copy.ended).isTrue();
        assertThat(led()).isEqualTo(3);
        long renewals = original.renewals();
        original.beat();
        rig.pass(300);
        assertThat(original.ended).isFalse();
        assertThat(original.renewals()).isGreaterThan(renewals);
    }

    @Test
    void whileTheOriginalIsOnlySilentACopyWaits() {
        rig.pass(1000, original::beat); // its lease now outlasts the promise that the voter assumed at its start
        original.session.onClosed(SessionEnd.UNKNOWN, rig.nowNs);
        assertThat(copy(1000).last().getRefused().getCode()).isEqualTo(RefusalCode.OVERLOADED);
        rig.pass(1500);
        assertThat(copy(1000).last().getRefused().getCode()).isEqualTo(RefusalCode.OVERLOADED);
        rig.pass(1000);
        assertThat(copy(1000).last().hasRegistered()).as("its lease is over").isTrue();
    }

    /** Start numbers do not order the processes of different directories, and neither process had a session when the other one asked. */
    @Test
    void ofTwoPendingRegistrationsTheSecondDoesNotReplaceTheFirst() {
        original.session.onClosed(SessionEnd.BY_PEER, rig.nowNs);
        rig.addresses.refuse(2);
        rig.pass(20);
        Registration.Builder other = Rig.broker(2, "second").toBuilder().setDirectoryId("second-disk");
        Rig.Client first = register(Rig.broker(2, "first").toBuilder().setDirectoryId("first-disk"));
        Rig.Client second = register(other);
        rig.settle();

        assertThat(rig.log.image().broker(2).orElseThrow().incarnation()).isEqualTo("first");
        assertThat(first.ended).isFalse();
        assertThat(second.last().getRefused().getCode()).isEqualTo(RefusalCode.OVERLOADED);

        Rig.Client retry = register(other);
        rig.settle();
        assertThat(retry.last().getRefused().getCode()).isEqualTo(RefusalCode.DUPLICATE_NODE);
    }

    @Test
    void aRestartDoesNotWaitForThePendingRegistrationOfItsPredecessor() {
        original.session.onClosed(SessionEnd.BY_PEER, rig.nowNs);
        rig.addresses.refuse(2);
        rig.pass(20);
        register(Rig.broker(2, "dead").toBuilder().setStartNumber(1000));
        Rig.Client next = register(Rig.broker(2, "next").toBuilder().setStartNumber(1001));
        rig.settle();

        assertThat(next.last().hasRegistered()).isTrue();
    }

    @Test
    void theNextProcessOfOneThatIsProvedDeadIsLetInAtOnce() {
        original.session.onClosed(SessionEnd.BY_PEER, rig.nowNs);
        rig.addresses.refuse(2);
        rig.pass(20);
        assertThat(copy(1000).last().hasRegistered()).isTrue();
    }
}
