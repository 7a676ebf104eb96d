package io.muster.controller.decide.membership;

import static io.muster.controller.decide.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.error.ErrorCode;
import io.muster.log.v1.BrokerWorkload;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RegisterBrokerTest {
    private final Decider decider = Decider.cluster(3);

    @Test
    void aNewBrokerStartsFencedWithTheOffsetAsItsEpoch() {
        long offset = decider.image().nextOffset();
        assertThat(decider.run(new RegisterBroker(Decider.record(4), false))).isEqualTo(offset);
        assertThat(decider.broker(4).isFenced()).isTrue();
        assertThat(decider.epoch(4)).isEqualTo(offset);
        assertThat(decider.sentence()).isEqualTo("Broker 4 registered at host4:9000");
    }

    @Test
    @Tag("simulator-5")
    void aClusterKnowsSoManyBrokersAndNoMore() {
        for (int id = 4; id <= RegisterBroker.MAX_BROKERS; id++) {
            decider.run(new RegisterBroker(Decider.record(id), false));
        }
        assertRefused(
                decider,
                new RegisterBroker(Decider.record(RegisterBroker.MAX_BROKERS + 1), false),
                ErrorCode.OVERLOADED,
                "muster brokers list");
        assertThat(decider.run(new RegisterBroker(Decider.record(4), true)))
                .as("one that it knows")
                .isEqualTo(decider.epoch(4));
    }

    @Test
    void theSameIncarnationKeepsItsEpochAndChangesNothing() {
        long before = decider.image().nextOffset();
        assertThat(decider.run(new RegisterBroker(Decider.record(2), true))).isEqualTo(decider.epoch(2));
        assertThat(decider.image().nextOffset()).isEqualTo(before);
    }

    @Test
    void aRestartOfAProcessThatIsFencedTakesItsPlaceAtOnce() {
        decider.create("orders", 9, 2);
        long oldEpoch = decider.epoch(1);
        decider.kill(1);
        long epoch = decider.run(new RegisterBroker(started("another", 42), false));
        assertThat(epoch).isGreaterThan(oldEpoch);
        assertThat(decider.leaders(1)).isZero();
        assertThat(decider.sentence())
                .isEqualTo(
                        "Broker 1 registered at host1:9000: a new process took over from the one of epoch " + oldEpoch);
    }

    /** Shown with a copy of a living broker's directory on other ports: for as long as its lease lasted there were two owners. */
    @Test
    void aCopyOfALivingBrokersDirectoryIsRefusedAndTakesNothing() {
        decider.create("orders", 9, 2);
        long epoch = decider.epoch(1);
        Registration copy = started("copy", 42).toBuilder()
                .setHost("elsewhere")
                .setPort(7777)
                .build();
        assertRefused(
                decider,
                new RegisterBroker(copy, true),
                ErrorCode.ALREADY_EXISTS,
                "runs at host1:9000",
                "at elsewhere:7777, is a copy");
        assertThat(decider.epoch(1)).isEqualTo(epoch);
        assertThat(decider.leaders(1)).isEqualTo(3);
    }

    /** Its session may be on its way to another controller, or cut: nobody has proved anything yet. */
    @Test
    void aProcessWithoutASessionIsWaitedForUntilItIsFenced() {
        decider.create("orders", 9, 2);
        RegisterBroker next = new RegisterBroker(started("next", 42), false);
        assertRefused(decider, next, ErrorCode.OVERLOADED, "may still own partitions", "lease expires");
        assertThat(decider.leaders(1)).isEqualTo(3);
        decider.fence(1, CauseKind.SESSION_TIMEOUT);
        assertThat(decider.run(next)).isEqualTo(decider.epoch(1));
    }

    @Test
    void aStoppingProcessIsWaitedForToo() {
        decider.run(new StopBroker(1, decider.epoch(1)));
        RegisterBroker next = new RegisterBroker(started("next", 42), false);
        assertRefused(decider, next, ErrorCode.OVERLOADED, "may still own partitions");
        decider.fence(1, CauseKind.GRACEFUL_STOP);
        assertThat(decider.run(next)).isEqualTo(decider.epoch(1));
    }

    @Test
    void aProcessThatAnOperatorFencedIsWaitedForUntilItsLeaseIsOver() {
        decider.create("orders", 9, 2);
        decider.fence(1, CauseKind.OPERATOR);
        RegisterBroker next = new RegisterBroker(started("next", 42), false);
        assertRefused(decider, next, ErrorCode.OVERLOADED, "may still own partitions");
        decider.run(new LeaseOver(decider.expiredLease(1), "it ended"));
        assertThat(decider.run(next)).isEqualTo(decider.epoch(1));
    }

    @Test
    void twoProcessesWithTheSameStartAreNeverTheSameDirectory() {
        decider.kill(1);
        decider.run(new RegisterBroker(started("first", 42), false));
        assertRefused(
                decider,
                new RegisterBroker(started("second", 42), false),
                ErrorCode.ALREADY_EXISTS,
                "same process start 42",
                "copy");
    }

    @Test
    void anotherDirectoryIsRefusedWhileTheFirstProcessMayLive() {
        Registration copy = Decider.record(1, "", 100, "another").toBuilder()
                .setDirectoryId("elsewhere")
                .build();
        assertRefused(decider, new RegisterBroker(copy, true), ErrorCode.ALREADY_EXISTS, "node.id 1", "host1:9000");
        // The disk may have been replaced. A final refusal would end the node, and with it perhaps a voter.
        assertRefused(decider, new RegisterBroker(copy, false), ErrorCode.OVERLOADED, "may still own partitions");
        decider.fence(1, CauseKind.SESSION_TIMEOUT);
        assertRefused(decider, new RegisterBroker(copy, true), ErrorCode.ALREADY_EXISTS, "node.id 1");
        assertThat(decider.run(new RegisterBroker(copy, false))).isEqualTo(decider.epoch(1));
        assertThat(decider.broker(1).directoryId()).isEqualTo("elsewhere");
    }

    @Test
    void aProcessThatRegisteredBeforeTheRaiseKeepsItsEpoch() {
        Decider raised = Decider.cluster(1);
        Registration same = Decider.record(1).toBuilder()
                .setWorkload(BrokerWorkload.getDefaultInstance())
                .build();
        long epoch = raised.epoch(1);

        assertThat(raised.broker(1).workload().isKnown()).isFalse();
        assertThat(raised.run(new RegisterBroker(same, false))).isEqualTo(epoch);
    }

    /** Found by the model: the earlier process's message outlived it, and the later one's work would have been granted on. */
    @Test
    void aLateRegistrationOfAnEarlierProcessTakesNothingFromALaterOne() {
        decider.create("orders", 9, 2);
        Registration earlier = started("earlier", 41);
        Registration later = started("later", 42);
        decider.kill(1);
        long epoch = decider.run(new RegisterBroker(later, false));

        assertRefused(decider, new RegisterBroker(earlier, true), ErrorCode.ALREADY_EXISTS, "41");
        assertRefused(decider, new RegisterBroker(earlier, false), ErrorCode.ALREADY_EXISTS, "older than 42");
        assertThat(decider.epoch(1)).isEqualTo(epoch);
        assertThat(decider.run(new RegisterBroker(started("next", 43), false))).isGreaterThan(epoch);
    }

    private static Registration started(String incarnation, long startNumber) {
        return Decider.record(1, "", 100, incarnation).toBuilder()
                .setStartNumber(startNumber)
                .build();
    }

    @Test
    void anotherDirectoryWaitsForTheLeaseOfTheLastProcess() {
        decider.create("orders", 9, 2);
        decider.fence(1, CauseKind.OPERATOR);
        Registration other = Decider.record(1, "", 100, "another").toBuilder()
                .setDirectoryId("elsewhere")
                .build();
        assertRefused(decider, new RegisterBroker(other, false), ErrorCode.OVERLOADED, "may still own partitions");
        decider.run(new LeaseOver(decider.expiredLease(1), "it ended"));
        assertThat(decider.run(new RegisterBroker(other, false))).isEqualTo(decider.epoch(1));
    }

    @Test
    void anOperatorsHoldOutlivesARestart() {
        decider.run(new SetFence(SetBrokerFenceRequest.newBuilder()
                .setId(1)
                .setFenced(true)
                .setReason("disk check")
                .build()));
        decider.run(new LeaseOver(decider.expiredLease(1), "it ended"));
        long epoch = decider.run(new RegisterBroker(Decider.record(1, "", 100, "another"), false));
        assertThat(decider.broker(1).isFencedByOperator()).isTrue();
        assertThat(decider.run(new UnfenceBroker(1, epoch, "ready"))).isFalse();
    }

    @Test
    void whatMakesNoSenseIsRefusedWithTheReason() {
        refuse(b -> b.setBrokerId(-1), "node.id -1");
        refuse(b -> b.setIncarnation(""), "incarnation");
        refuse(b -> b.setDirectoryId(""), "format");
        refuse(b -> b.setHost(""), "advertised.listener");
        refuse(b -> b.setPort(0), "port 0");
        refuse(b -> b.setCapacity(-5), "broker.capacity -5");
        refuse(b -> b.setRack("r".repeat(20_000)), "16384");
        refuse(b -> withSingletons(b, 1_300), "singletons");
        refuse(b -> withSingletons(b, 10).setRack("r".repeat(20_000)), "16384");
    }

    @Test
    void aThousandSingletonsWithTheLongestNamesFit() {
        decider.join(withSingletons(Decider.record(9).toBuilder(), 1_000).build());

        assertThat(decider.image().broker(9).orElseThrow().workload().names()).hasSize(1_000);
    }

    private static Registration.Builder withSingletons(Registration.Builder broker, int count) {
        for (int i = 0; i < count; i++) {
            String name = "%0200d".formatted(i);
            broker.putAllTags(CodeTags.of(name)).getWorkloadBuilder().addResources(name);
        }
        return broker;
    }

    private void refuse(UnaryOperator<Registration.Builder> change, String fact) {
        Registration record = change.apply(Decider.record(9).toBuilder()).build();
        assertRefused(decider, new RegisterBroker(record, false), ErrorCode.INVALID_ARGUMENT, fact);
    }

    @Test
    void aVersionThatCannotReadTheLogIsRefused() {
        Registration record = Decider.record(9).toBuilder()
                .setMinFormatLevel(98)
                .setMaxFormatLevel(99)
                .build();
        assertRefused(decider, new RegisterBroker(record, false), ErrorCode.FAILED_PRECONDITION, "98 to 99");
    }

    @Test
    void aRunningProcessCannotChangeItsFacts() {
        Registration moved = Decider.record(1).toBuilder().setRack("r9").build();
        assertRefused(decider, new RegisterBroker(moved, true), ErrorCode.INVALID_ARGUMENT, "restart");
    }
}
