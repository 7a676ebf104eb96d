package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.Ownership;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.membership.SetFence;
import io.muster.controller.decide.operation.ChangeOperation;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.OperationAction;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.testkit.invariant.InvariantBroken;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.rounds.Operator;
import io.muster.testkit.sim.rounds.SimSetup;
import io.muster.testkit.sim.work.CallFaults.Blocked;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whatever closes an ownership, no other one begins beside its guarded action. */
@Tag("gate")
class OneOwnerSimulationTest {
    private static final long SECOND = 1_000_000_000;
    private static final int VOTER = 1;
    private static final int OWNER = 2;
    private static final int OTHER = 3;
    private static final SimSetup.Work WORK =
            new SimSetup.Work("work", 2, 1, StateKind.STATE_NONE, OwnershipMode.LEASED);

    enum Cause {
        GAP,
        GAP_IN_DRAIN,
        VOTER_RESTART,
        CANCELLED_DRAIN,
        ACTION_IN_LEAD,
        NAME_USED_AGAIN,
        GROWTH,
        PAUSED_GROWTH
    }

    private boolean isVoterExiting;

    private final SimCluster cluster =
            new SimCluster(new ClusterShape(11, 1, 2, false, 500, 300_000), new PlantedBugs() {
                @Override
                public LeasePromise promised(LeasePromise promise) {
                    return isVoterExiting ? promise.toBuilder().setExiting(true).build() : promise;
                }
            });
    private final Operator operator = new Operator(cluster, new SplittableRandom(1));

    private Ownership start(Cause cause) {
        cluster.runFor(8 * SECOND);
        if (cause == Cause.ACTION_IN_LEAD) {
            cluster.calls().block(OWNER, Blocked.LEAD, () -> {});
        }
        operator.resources().create(WORK);
        cluster.runFor(5 * SECOND);
        return owner().core().ownerships().getFirst();
    }

    private SimBroker owner() {
        return Objects.requireNonNull(cluster.node(OWNER).broker());
    }

    private void happen(Cause cause) {
        switch (cause) {
            case GAP -> restartVoter();
            case GAP_IN_DRAIN -> {
                drain();
                restartVoter();
            }
            case VOTER_RESTART -> {
                isVoterExiting = true;
                cluster.runFor(SECOND);
                isVoterExiting = false;
                restartVoter();
            }
            case CANCELLED_DRAIN -> {
                drain();
                long id = cluster.invariants()
                        .image()
                        .operations()
                        .openOn(OWNER)
                        .orElseThrow()
                        .getOperationId();
                submit(new ChangeOperation(ChangeOperationRequest.newBuilder()
                        .setId(id)
                        .setAction(OperationAction.CANCEL)
                        .build()));
            }
            case ACTION_IN_LEAD -> drain();
            case NAME_USED_AGAIN -> {
                submit(new DeleteResource(
                        DeleteResourceRequest.newBuilder().setName(WORK.name()).build()));
                drain(); // so that another broker gets the new partition
                operator.resources().create(WORK);
            }
            case GROWTH -> submit(growth(false));
            case PAUSED_GROWTH -> {
                pause(true);
                submit(growth(false));
                pause(false);
            }
        }
    }

    private void submit(Command<?> command) {
        var unused = Objects.requireNonNull(cluster.controller()).unit().submit(command);
        cluster.runFor(3 * SECOND);
    }

    private void drain() {
        drain(OWNER);
    }

    private void drain(int broker) {
        submit(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(broker)
                .build()));
    }

    private void pause(boolean isPaused) {
        submit(AlterResource.of(AlterResourceRequest.newBuilder()
                .setName(WORK.name())
                .setPaused(isPaused)
                .build()));
    }

    private static AlterResource growth(boolean consents) {
        return new AlterResource(AlterResourceRequest.newBuilder()
                .setName(WORK.name())
                .setPartitions(3)
                .setAcceptRemap(consents)
                .build());
    }

    private void restartVoter() {
        cluster.kill(VOTER);
        cluster.runFor(4 * SECOND);
        cluster.start(VOTER);
    }

    private List<PartitionState> partitions() {
        var image = cluster.invariants().image();
        var resource = image.resource(WORK.name()).orElseThrow();
        return IntStream.range(0, resource.partitions())
                .mapToObj(p -> image.partitionAt(resource.slotOf(p)))
                .toList();
    }

    private void assertAllAreServed() {
        cluster.runFor(5 * SECOND);
        assertThat(Objects.requireNonNull(cluster.controller())
                        .status()
                        .getObserved()
                        .getServed())
                .isEqualTo(partitions().size());
    }

    @ParameterizedTest
    @EnumSource
    void theNextOwnershipFollowsTheAction(Cause cause) {
        Ownership ownership = start(cause);
        Ownership.Hold guard = ownership.hold();
        Runnable ends = cluster.invariants().actions().actionBegan(ownership);

        happen(cause);
        cluster.runFor(cause == Cause.NAME_USED_AGAIN ? 15 * SECOND : 100 * SECOND);
        ClusterStatus waiting = Objects.requireNonNull(cluster.controller()).status();

        if (cause != Cause.GROWTH && cause != Cause.NAME_USED_AGAIN) {
            assertThat(waiting.getWaitingHandOvers()).contains("a guarded action", "muster brokers fence " + OWNER);
            assertThat(waiting.getObserved().getWaiting()).isOne();
            assertThat(waiting.getObserved().getUnserved()).isOne();
        }
        assertThat(waiting.getPausedResourcesList()).isEmpty();
        cluster.calls().heal();
        ends.run();
        guard.close();
        assertAllAreServed();
    }

    /** The application leaves its guard, so Muster does not wait. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "GROWTH")
    void theOracleSeesAnActionThatIsOvertaken(Cause cause) {
        Ownership ownership = start(cause);
        var unused = cluster.invariants().actions().actionBegan(ownership);

        assertOverlap(() -> happen(cause));
    }

    @Test
    void theOracleSeesAGrowthWithoutConsent() {
        var unused = cluster.invariants().actions().actionBegan(start(Cause.GROWTH));

        assertOverlap(() -> submit(growth(true)));
    }

    private void assertOverlap(Runnable event) {
        assertThatThrownBy(() -> {
                    event.run();
                    cluster.runFor(100 * SECOND);
                })
                .isInstanceOf(InvariantBroken.class)
                .hasMessageContaining("beside a guarded action");
    }

    @Test
    void aDeletionThatWaitsDoesNotHoldUpTheDrainOfAnotherBroker() {
        var unused = start(Cause.NAME_USED_AGAIN).hold();
        submit(new DeleteResource(
                DeleteResourceRequest.newBuilder().setName(WORK.name()).build()));

        drain(OTHER);
        cluster.runFor(10 * SECOND);

        assertThat(cluster.invariants().image().operations().open()).isEmpty();
        assertThat(partitions()).hasSize(WORK.partitions()).noneMatch(state -> state.hasReplica(OTHER));
    }

    @Test
    void aFenceEndsTheWaitForAHungAction() {
        Ownership ownership = start(Cause.GAP);
        var unused = ownership.hold();
        happen(Cause.GAP);
        cluster.runFor(20 * SECOND);

        submit(new SetFence(
                SetBrokerFenceRequest.newBuilder().setId(OWNER).setFenced(true).build()));

        assertAllAreServed();
    }
}
