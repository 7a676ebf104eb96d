package io.muster.controller.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.controller.decide.handover.ReportReleased;
import io.muster.controller.decide.membership.AnnounceEndpoints;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.membership.StopBroker;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.loop.DecisionMaker;
import io.muster.controller.loop.LoopSettings;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.Farewell;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.Released;
import io.muster.rpc.v1.SessionUp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The controller's side of a stop. */
class StoppingBrokerTest {
    private final Rig rig = new Rig().lead();
    private final Rig.Client owner = rig.client(2);
    private final Rig.Client standby = rig.client(3);
    private final List<Command<?>> decided = new ArrayList<>();
    private int unknownFences;

    @BeforeEach
    void recordDecisions() {
        rig.maker = new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                decided.add(command);
                if (command instanceof FenceBroker && unknownFences-- > 0) {
                    throw new MusterException(ErrorCode.UNKNOWN_OUTCOME, "The append was lost.");
                }
                return command.decide(image, context);
            }
        };
    }

    @AfterEach
    void close() {
        rig.close();
    }

    private void sayFarewell() {
        owner.session.onMessage(
                SessionUp.newBuilder()
                        .setFarewell(Farewell.newBuilder().setBrokerEpoch(owner.epoch))
                        .build(),
                rig.nowNs);
    }

    private void announce(Heartbeat.Builder heartbeat) {
        heartbeat.getEndpointsBuilder().putEndpoints("http", "host2:80");
        owner.beat(heartbeat);
    }

    private void assertFencedAtOnce() {
        rig.pass(20);
        assertThat(rig.brokerState(owner.id).isFenced()).isTrue();
    }

    @Test
    void aFarewellPassesAFullQueue() {
        for (int i = 0; i < LoopSettings.DEFAULTS.maxQueue(); i++) {
            var unused = rig.submit(new GrantLeaderless());
        }
        assertThat(Rig.codeOf(rig.submit(new GrantLeaderless()))).isEqualTo(ErrorCode.OVERLOADED);
        sayFarewell();
        assertFencedAtOnce();
    }

    @Test
    void theFenceOfAFarewellIsRepeatedIfItsOutcomeIsUnknown() {
        unknownFences = 2;
        sayFarewell();
        assertFencedAtOnce();
    }

    @Test
    void theEndOfAStoppedSessionCountsBesideAnotherChangeOfState() {
        owner.beat(Heartbeat.newBuilder().setWantsToStop(true));
        rig.settle();
        announce(Heartbeat.newBuilder().setWantsToStop(true));
        owner.giveUp();
        assertFencedAtOnce();
    }

    @Test
    void theEndOfAFarewellAdmitsNoSecondChangeOfState() {
        sayFarewell();
        rig.loop();
        announce(Heartbeat.newBuilder());
        rig.quorum.settle();
        rig.loop();
        announce(Heartbeat.newBuilder());
        assertFencedAtOnce();
        assertThat(decided).filteredOn(AnnounceEndpoints.class::isInstance).hasSize(1);
    }

    @Test
    void aFastApplicationReleasesMoreAtOnce() {
        List<Integer> rounds = stopWithReleasesOf(10);
        assertThat(rounds).hasSizeLessThan(15);
        assertThat(decided).filteredOn(StopBroker.class::isInstance).hasSize(1);
    }

    @Test
    void aSlowApplicationReleasesASixteenthAtOnce() {
        List<Integer> rounds = stopWithReleasesOf(100);
        assertThat(rounds).startsWith(2000 / 16).isSortedAccordingTo(Comparator.reverseOrder());
    }

    @Test
    void theFastReleasesOfOneResourceDoNotSetThePaceOfAnother() {
        create("cache", 3000);
        create("ledger", 400);
        long ledger = rig.log.image().resource("ledger").orElseThrow().id();
        List<Long> rounds = stop(10).stream()
                .map(round -> round.stream()
                        .filter(ack -> ack.getResourceId() == ledger)
                        .count())
                .filter(count -> count > 0)
                .toList();
        assertThat(rounds.get(0)).isLessThanOrEqualTo(2 * 16);
    }

    /** Stops a broker with 2,000 leaderships. Returns how many it releases in each round. */
    private List<Integer> stopWithReleasesOf(long releaseMs) {
        create("orders", 4000);
        return stop(releaseMs).stream().map(List::size).toList();
    }

    private void create(String name, int partitions) {
        rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(2)
                .build()));
    }

    private List<List<Released>> stop(long releaseMs) {
        List<List<Released>> rounds = new ArrayList<>();
        owner.beat(Heartbeat.newBuilder().setWantsToStop(true));
        rig.settle();
        while (!rig.log.image().hasNothing(owner.id)) {
            MetadataImage image = rig.log.image();
            Heartbeat.Builder heartbeat = Heartbeat.newBuilder().setWantsToStop(true);
            image.work(owner.id)
                    .releasing()
                    .forEachRemaining((int slot) -> heartbeat.addReleased(ReportReleased.of(image.partitionAt(slot))));
            assertThat(heartbeat.getReleasedCount()).isPositive();
            rounds.add(heartbeat.getReleasedList());
            rig.pass(releaseMs, standby::beat);
            owner.beat(heartbeat);
            rig.settle();
        }
        return rounds;
    }
}
