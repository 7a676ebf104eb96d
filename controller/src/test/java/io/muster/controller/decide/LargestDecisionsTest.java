package io.muster.controller.decide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.controller.decide.handover.GrantOverdue;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.handover.ReportReady;
import io.muster.controller.decide.handover.ReportReleased;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.SetFence;
import io.muster.controller.decide.membership.StopBroker;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.Released;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every kind of decision in clusters as large as the documented limits allow: {@link Decider} encodes each piece, which refuses what
 * no log entry holds, and applies it, which checks the invariants.
 */
@Tag("simulator-5")
class LargestDecisionsTest {
    /** Larger than in a real cluster: what fits then fits always, and there are fewer pieces to wait for. */
    private static final int LARGE_PIECES = 2_000_000;

    /** The largest clusters that may be: by partitions, by replicas of each, by the length of ids. */
    enum Shape {
        /** The limit of partitions, each on one broker. */
        TWO_MILLION_EXCLUSIVE(3, 1, 500_000, 4, 1, StateKind.STATE_NONE, OwnershipMode.LEASED),
        /** The limit of partitions, with standbys, and ids that take most bytes. */
        TWO_MILLION_WITH_STANDBYS(4, 999_990, 250_000, 8, 3, StateKind.STATE_DURABLE, OwnershipMode.TOKEN_FENCED),
        /** The limit of replicas, on brokers whose ids take most bytes. */
        MOST_REPLICAS(32, 999_960, 35_000, 4, PartitionState.MAX_REPLICAS, StateKind.STATE_NONE, OwnershipMode.LEASED);

        final int brokers;
        final int first;
        final int partitions;
        final int resources;
        final int replicas;
        final StateKind state;
        final OwnershipMode ownership;

        Shape(
                int brokers,
                int first,
                int partitions,
                int resources,
                int replicas,
                StateKind state,
                OwnershipMode ownership) {
            this.brokers = brokers;
            this.first = first;
            this.partitions = partitions;
            this.resources = resources;
            this.replicas = replicas;
            this.state = state;
            this.ownership = ownership;
        }

        Decider build() {
            Decider decider = Decider.from(MetadataImage.EMPTY, 1_000_000, LARGE_PIECES);
            decider.run(new Bootstrap("cluster-a"));
            for (int id = first; id < first + brokers; id++) {
                decider.join(Decider.record(id));
            }
            for (int r = 0; r < resources; r++) {
                decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                        .setName("r" + r)
                        .setPartitions(partitions)
                        .setReplicas(replicas)
                        .setStateKind(state)
                        .setOwnership(ownership)
                        .build()));
            }
            return decider;
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyDecisionFitsTheLogHoweverLargeTheCluster(Shape shape) {
        Decider built = shape.build();
        MetadataImage whole = built.image();
        long wallMs = built.wallMs() + 60_000;
        int one = shape.first;

        // The largest decision there is: all work on one broker.
        Decider last = Decider.from(whole, wallMs, LARGE_PIECES);
        for (int id = one + 1; id < one + shape.brokers; id++) {
            assertThat(last.fence(id, CauseKind.SESSION_TIMEOUT)).isTrue();
            last.advance(10_000);
            for (int round = 0; round < 100 && last.run(new GrantLeaderless()); round++) {
                last.advance(10_000);
            }
        }
        if (shape.state == StateKind.STATE_NONE) {
            assertThat(last.leaders(one)).isEqualTo(shape.partitions * shape.resources);
        }
        MetadataImage allOnOne = last.image();
        long laterMs = last.wallMs() + 10_000;

        List<Consumer<Decider>> kinds = List.of(
                // lost, with and without a lease that is over
                d -> d.kill(one),
                d -> {
                    d.fence(one, CauseKind.GRAY_FAILURE);
                    List<PartitionState> late = new ArrayList<>();
                    d.image()
                            .work(one)
                            .releasing()
                            .forEachRemaining((int slot) -> late.add(d.image().partitionAt(slot)));
                    d.run(GrantOverdue.of(one, late));
                    d.run(new LeaseOver(d.expiredLease(one), "it is over"));
                },
                d -> {
                    SetBrokerFenceRequest fence = SetBrokerFenceRequest.newBuilder()
                            .setId(one)
                            .setFenced(true)
                            .build();
                    ChangeOptions options =
                            ChangeOptions.newBuilder().setRequestId("fence-it").build();
                    d.run(new AdminChange<>(new SetFence(fence), options, ChangeReply.class));
                    assertThat(d.broker(one).isFencedByOperator()).isTrue();
                    assertThat(d.image().answerTo("fence-it")).isPresent();
                    releaseAll(d, one);
                },
                d -> {
                    d.fence(one, CauseKind.SESSION_TIMEOUT);
                    d.run(new RegisterBroker(Decider.record(one, "", 100, "again"), false));
                    d.advance(10_000);
                    d.run(new UnfenceBroker(one, d.epoch(one), "ready"));
                },
                d -> {
                    d.run(new StopBroker(one, d.epoch(one)));
                    releaseAll(d, one);
                },
                // and what is asked of it
                d -> d.run(new ReportReady(one, d.epoch(one), List.of(), all(d))),
                d -> {
                    DeleteResource deletion = new DeleteResource(
                            DeleteResourceRequest.newBuilder().setName("r0").build());
                    assertThatThrownBy(() -> d.run(deletion)).hasMessageContaining("is still being deleted");
                    releaseAll(d, one);
                    d.run(deletion);
                });
        for (Consumer<Decider> kind : kinds) {
            Decider decider = Decider.from(allOnOne, laterMs, LARGE_PIECES);
            kind.accept(decider);
            decider.image().brokers().forEach(b -> assertThat(b.isFencing()).isFalse());
        }
        Decider replaced = Decider.from(whole, wallMs, LARGE_PIECES);
        replaced.fence(one, CauseKind.SESSION_TIMEOUT);
        replaced.advance(10_000);
        // Exclusive stateless work was given to others with the fence, so only standbys are left to replace.
        boolean hasReplicas = replaced.replicas(one) > 0;
        assertThat(hasReplicas).isEqualTo(shape.replicas > 1);
        assertThat(replaced.run(new Balance(Integer.MAX_VALUE, 1)) > 0).isEqualTo(hasReplicas);
        allWereLostAndComeBack(shape, Decider.from(whole, wallMs, LARGE_PIECES));
    }

    private static void allWereLostAndComeBack(Shape shape, Decider decider) {
        for (int id = shape.first; id < shape.first + shape.brokers; id++) {
            decider.fence(id, CauseKind.SESSION_TIMEOUT);
        }
        assertThat(decider.image().sets().leaderlessCount()).isEqualTo(shape.partitions * shape.resources);
        for (int id = shape.first; id < shape.first + shape.brokers; id++) {
            decider.run(new UnfenceBroker(id, decider.epoch(id), "ready"));
        }
        assertThat(decider.image().sets().leaderlessCount()).isZero();
    }

    private static void releaseAll(Decider decider, int id) {
        List<Released> released = new ArrayList<>();
        decider.image().sets().unsettled().forEachRemaining((int slot) -> {
            PartitionState state = decider.image().partitionAt(slot);
            if (state.releasing() == id) {
                released.add(Released.newBuilder()
                        .setResourceId(state.resource().id())
                        .setPartition(state.partition())
                        .setLeaderEpoch(state.leaderEpoch())
                        .build());
            }
        });
        decider.run(new ReportReleased(id, decider.epoch(id), released));
    }

    private static List<PartitionRefs> all(Decider decider) {
        List<PartitionRefs> refs = new ArrayList<>();
        for (Resource resource : decider.image().resources()) {
            PartitionRefs.Builder ref = PartitionRefs.newBuilder().setResourceId(resource.id());
            for (int p = 0; p < resource.partitions(); p++) {
                ref.addPartitions(p);
            }
            refs.add(ref.build());
        }
        return refs;
    }
}
