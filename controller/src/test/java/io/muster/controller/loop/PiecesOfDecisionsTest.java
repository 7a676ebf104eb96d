package io.muster.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Note;
import io.muster.controller.Rig;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.runtime.ControllerEvents;
import io.muster.controller.runtime.ControllerSettings;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.CreateResourceRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How the event loop goes on with decisions that come in pieces, and what another controller makes of those left half done. */
@Tag("gate")
class PiecesOfDecisionsTest {
    private final Rig rig = new Rig(ofFewPartitions(), ControllerEvents.NONE);

    private static ControllerSettings ofFewPartitions() {
        return ControllerSettings.DEFAULTS.withBytesPerPieceMax(50);
    }

    private void create() {
        rig.lead();
        rig.join(1);
        rig.join(2);
        rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("r")
                .setPartitions(100)
                .setReplicas(2)
                .build()));
    }

    private FenceBroker fence() {
        return new FenceBroker(1, rig.brokerState(1).epoch(), CauseKind.SESSION_TIMEOUT, "it fell silent");
    }

    @AfterEach
    void close() {
        rig.close();
    }

    @Test
    void othersPassBetweenThePiecesAndTheCallerIsAnsweredAfterTheLast() {
        create();
        List<Long> answers = new ArrayList<>();
        List<Long> others = new ArrayList<>();
        rig.submit(fence()).thenAccept(done -> answers.add(rig.log.image().nextOffset()));
        rig.submit(new Note("a")).thenAccept(done -> others.add(rig.log.image().nextOffset()));
        rig.settle();
        assertThat(rig.brokerState(1).isFenced()).isTrue();
        assertThat(answers).containsExactly(rig.log.image().nextOffset());
        assertThat(others).hasSize(1);
        assertThat(others.get(0)).isLessThan(answers.get(0));
        assertThat(rig.log.image().work(2).leaders()).isEqualTo(100);
    }

    /** What brokers are handed waits for what they have shown that they can take up; other decisions do not wait. */
    @Test
    void piecesWaitForTheBrokersToApplyThoseBefore() {
        rig.lead();
        List<Rig.Client> clients = List.of(rig.client(1), rig.client(2), rig.client(3));
        clients.forEach(client -> client.applied = rig.log.image().nextOffset());
        CompletableFuture<?> created = rig.submit(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("r")
                .setPartitions(1000)
                .setReplicas(2)
                .build()));
        rig.settle();
        long ahead = rig.log.image().nextOffset();
        assertThat(ahead - clients.get(0).applied).isBetween(PiecePace.AHEAD / 2L, PiecePace.AHEAD + 1L);
        assertThat(rig.submit(new Note("passes"))).satisfies(passes -> {
            rig.settle();
            assertThat(passes).isCompleted();
        });

        rig.pass(5000, () -> clients.forEach(Rig.Client::beat));
        assertThat(created).as("most brokers stand still").isNotDone();
        assertThat(rig.log.image().nextOffset()).as("it goes on slowly").isBetween(ahead + 2, ahead + 3);

        clients.forEach(client -> client.applied = -1);
        rig.pass(1000, () -> clients.forEach(Rig.Client::beat));
        assertThat(created)
                .as("the stall was an overload, which ends a second later")
                .isNotDone();
        rig.pass(1000, () -> clients.forEach(Rig.Client::beat));
        assertThat(created).isCompleted();
    }

    @Test
    void aControllerThatDiedBetweenTwoPiecesIsFollowedByOneThatGoesOn() {
        create();
        rig.maker = afterOnePiece();
        rig.submit(fence());
        rig.loop();
        rig.quorum.settle();
        assertThat(rig.brokerState(1).isFencing()).isTrue();
        assertThat(rig.log.image().work(1).leaders()).isPositive();

        rig.maker = DecisionMaker.HONEST;
        rig.quorum.lead(1);
        rig.settle();
        assertThat(rig.brokerState(1).isFenced()).isTrue();
        assertThat(rig.brokerState(1).reason()).isEqualTo("it fell silent");
        assertThat(rig.controller.liveness().failures().leaseOverNs(1, rig.nowNs))
                .isPresent();
        Rig.Client other = rig.new Client(2).register();
        rig.pass(ControllerSettings.DEFAULTS.duties().sessionTimeoutMs() + 1000, other::beat);
        assertThat(rig.log.image().work(2).leaders()).isEqualTo(100);
    }

    @Test
    void aBrokerThatIsFencingIsGivenNoLease() {
        create();
        Rig.Client client = rig.new Client(1).register();
        client.beat();
        rig.settle();
        long before = client.renewals();
        assertThat(before).isPositive();
        rig.maker = afterOnePiece();
        rig.submit(fence());
        rig.loop();
        rig.quorum.settle();
        client.beat();
        rig.controller.tick();
        rig.quorum.settle();
        rig.controller.tick();
        assertThat(rig.brokerState(1).isFencing()).isTrue();
        assertThat(client.renewals()).isEqualTo(before);
    }

    @Test
    void aDutyThatIsRefusedIsTriedEverMoreRarely() {
        create();
        int[] tries = {0};
        rig.maker = new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                if (command instanceof FenceBroker) {
                    tries[0]++;
                    throw new MusterException(ErrorCode.INVALID_ARGUMENT, "It does not fit.");
                }
                return command.decide(image, context);
            }
        };
        rig.pass(60_000);
        assertThat(tries[0]).as("for two silent brokers in a minute").isBetween(2, 100);
    }

    /** A controller that gets no further than the first piece of a fencing. */
    private static DecisionMaker afterOnePiece() {
        return new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                boolean second = command instanceof FenceBroker fence
                        && image.broker(fence.id()).orElseThrow().isFencing();
                if (second) {
                    throw new MusterException(ErrorCode.UNKNOWN_OUTCOME, "It died.");
                }
                return command.decide(image, context);
            }
        };
    }

    private List<Rig.Client> createOnBrokers(int brokers) {
        rig.lead();
        List<Rig.Client> clients = IntStream.rangeClosed(1, brokers)
                .mapToObj(id -> rig.new Client(id).register())
                .toList();
        rig.pass(300L * brokers, () -> clients.forEach(Rig.Client::beat));
        clients.forEach(client -> client.applied = rig.log.image().nextOffset());
        clients.forEach(Rig.Client::beat);
        var unused = rig.submit(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("r")
                .setPartitions(5000)
                .setReplicas(2)
                .build()));
        rig.settle();
        return clients;
    }

    /** Half a second passes, and these brokers have applied the whole log. Returns the number of pieces that follow by the loop's next look. */
    private long piecesAfterHeartbeat(List<Rig.Client> all, List<Rig.Client> caughtUp) {
        long lookMs = PiecePace.LOOK_NS / 1_000_000;
        rig.pass(500 - lookMs);
        long before = rig.log.image().nextOffset();
        caughtUp.forEach(client -> client.applied = before);
        all.forEach(Rig.Client::beat);
        rig.pass(lookMs);
        rig.settle();
        return rig.log.image().nextOffset() - before;
    }

    @Test
    void brokersThatKeepUpGetMorePiecesForEachHeartbeat() {
        List<Rig.Client> clients = createOnBrokers(3);
        piecesAfterHeartbeat(clients, clients);
        piecesAfterHeartbeat(clients, clients);
        assertThat(piecesAfterHeartbeat(clients, clients))
                .isBetween(PiecePace.AHEAD_MAX - 1L, 2L * PiecePace.AHEAD_MAX);
    }

    @Test
    void oneSlowBrokerDelaysNothingButASlowThirdDoes() {
        List<Rig.Client> clients = createOnBrokers(9);
        assertThat(piecesAfterHeartbeat(clients, clients.subList(1, 9))).isPositive();
        assertThat(piecesAfterHeartbeat(clients, clients.subList(3, 9))).isZero();
    }

    @Test
    void aStalledThirdSlowsACreationToAPieceInFiveSeconds() {
        List<Rig.Client> clients = createOnBrokers(9);
        clients.subList(3, 9).forEach(client -> client.applied = -1);
        long before = rig.log.image().nextOffset();
        rig.pass(8000, () -> clients.forEach(Rig.Client::beat));
        assertThat(rig.log.image().nextOffset() - before).isBetween(1L, 2L);
    }

    @Test
    void aStalledThirdStillLetsAPieceOfAFailoverPassEachSecond() {
        List<Rig.Client> clients = createOnBrokers(9);
        clients.forEach(client -> client.applied = -1);
        rig.pass(30_000, () -> clients.forEach(Rig.Client::beat));
        clients.subList(6, 9).forEach(client -> client.applied = rig.log.image().nextOffset());
        rig.submit(fence());
        rig.settle();
        long before = rig.log.image().nextOffset();
        rig.pass(8000, () -> clients.subList(1, 9).forEach(Rig.Client::beat));
        assertThat(rig.batches(CauseKind.GRAY_FAILURE))
                .filteredOn(piece -> piece.getBaseOffset() >= before)
                .hasSizeBetween(7, 12);
        assertThat(rig.log.image().work(1).releasingCount())
                .as("the lease is over, so the grants do not wait for the last piece")
                .isZero();
    }
}
