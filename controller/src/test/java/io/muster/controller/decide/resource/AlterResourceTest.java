package io.muster.controller.decide.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decider;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.ImageLoader;
import io.muster.metadata.image.ImageWriter;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AlterResourceTest {
    private final Decider decider = Decider.cluster(4);

    private static AlterResource partitions(String name, int count) {
        return new AlterResource(AlterResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(count)
                .setAcceptRemap(true)
                .build());
    }

    private static AlterResource withoutConsent(String name, int count) {
        return new AlterResource(
                partitions(name, count).request().toBuilder().clearAcceptRemap().build());
    }

    @Test
    void aLeasedResourceGrowsWithoutConsentOnlyWhenItIsPausedAndReleased() {
        decider.create("orders", 2, 1);
        AlterResource grow = withoutConsent("orders", 3);
        assertThatThrownBy(() -> decider.run(grow))
                .hasMessageContainingAll("grow orders --partitions 3", "alter orders --partitions 3 --accept-remap");

        decider.run(AlterResource.of(AlterResourceRequest.newBuilder()
                .setName("orders")
                .setPaused(true)
                .build()));
        decider.balance();
        assertThatThrownBy(() -> decider.run(grow)).hasMessageContaining("its owners have not released it yet");

        decider.agentsWork();
        decider.run(grow);
        assertThat(decider.partitions()).hasSize(3).allMatch(state -> state.owner() == PartitionState.NONE);
    }

    @Test
    void aPauseDoesNotMakeTheGrowthOfATokenFencedResourceSafe() {
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("ledger")
                .setPartitions(2)
                .setReplicas(1)
                .setOwnership(OwnershipMode.TOKEN_FENCED)
                .build()));
        decider.release("ledger");

        assertThatThrownBy(() -> decider.run(withoutConsent("ledger", 3)))
                .hasMessageContainingAll("token-fenced", "--accept-remap");
    }

    private Resource resource(String name) {
        return decider.image().resource(name).orElseThrow();
    }

    private List<PartitionState> first(int count) {
        return decider.partitions().subList(0, count);
    }

    @Test
    void newPartitionsAreLedAtOnceAndOldOnesStay() {
        decider.create("orders", 20, 2);
        List<PartitionState> old = first(20);
        CreateResourceReply reply = decider.run(partitions("orders", 52));
        assertThat(reply.getResource().getPartitions()).isEqualTo(52);
        assertThat(decider.partitions()).hasSize(52).allMatch(p -> p.leader() == p.replica(0));
        assertThat(decider.settle()).as("nothing has to move").isZero();
        for (int p = 0; p < 20; p++) {
            assertThat(first(20).get(p).replicas()).isEqualTo(old.get(p).replicas());
        }
        for (int id = 1; id <= 4; id++) {
            assertThat(decider.replicas(id)).isEqualTo(26);
            assertThat(decider.leaders(id)).isEqualTo(13);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDurableResourceGrowsOnlyWithConsent(boolean isReplicated) {
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("store")
                .setPartitions(2)
                .setReplicas(2)
                .setStateKind(StateKind.STATE_DURABLE)
                .setFailures(FailurePolicy.newBuilder().setReplicated(isReplicated))
                .build()));
        AlterResource grow = withoutConsent("store", 3);

        assertThatThrownBy(() -> decider.run(grow))
                .hasMessageContainingAll("alter store --partitions 3 --accept-remap", "acceptsRemap");
        decider.run(withoutConsent("store", 2));
        assertThat(resource("store").partitions()).isEqualTo(2);

        decider.run(new AlterResource(
                grow.request().toBuilder().setAcceptRemap(true).build()));
        assertThat(resource("store").partitions()).isEqualTo(3);
    }

    @Test
    void aResourceGrowsAroundOthers() {
        decider.create("a", 5, 1);
        decider.create("b", 5, 1);
        decider.run(partitions("a", 12));
        decider.run(partitions("b", 9));
        decider.run(partitions("a", 30));
        assertThat(resource("a").slots().later()).isNotEmpty();
        assertThat(decider.image().partitionCount()).isEqualTo(39);
        for (String name : List.of("a", "b")) {
            for (int p = 0; p < resource(name).partitions(); p++) {
                int slot = resource(name).slotOf(p);
                assertThat(resource(name).partitionAt(slot)).isEqualTo(p);
                assertThat(decider.image().partitionAt(slot).partition()).isEqualTo(p);
            }
        }
        int held = 0;
        for (int id = 1; id <= 4; id++) {
            held += decider.image().work(id).replicasIn(resource("a"));
        }
        assertThat(held).isEqualTo(30);
        MetadataImage restored = restored();
        assertThat(restored.resource("a")).isEqualTo(decider.image().resource("a"));
        assertThat(restored.partition(resource("a").id(), 29)).isPresent();
        decider.release("a");
        decider.run(new DeleteResource(
                DeleteResourceRequest.newBuilder().setName("a").build()));
        assertThat(decider.image().partitionCount()).isEqualTo(9);
        decider.create("c", 30, 1);
        assertThat(decider.image().tableSize()).as("free slots are used again").isLessThanOrEqualTo(60);
    }

    private MetadataImage restored() {
        ImageLoader loader = new ImageLoader(ImageWriter.header(decider.image()));
        ImageWriter.write(decider.image(), loader::add);
        return loader.finish();
    }

    @Test
    void othersMayTakeThePlacesOfAGrownResourceWhileItIsDeleted() {
        decider.create("z", 60, 1);
        decider.create("b", 1, 1);
        decider.run(partitions("z", 120));
        decider.release("z");
        decider.pieceBytes(100);
        Command<ChangeReply> rest = new DeleteResource(
                DeleteResourceRequest.newBuilder().setName("z").build());
        while (resource("z").partitions() > 50) {
            rest = Objects.requireNonNull(decider.runOnePiece(rest));
        }
        decider.create("c", 45, 1);
        assertThat(resource("c").slots().first()).isEqualTo(61);
        assertThat(restored().partition(resource("c").id(), 44)).isPresent();
    }

    @Test
    void anotherControllerGoesOn() {
        decider.pieceBytes(100);
        decider.create("orders", 6, 2);
        Command<CreateResourceReply> rest = decider.runOnePiece(partitions("orders", 60));
        assertThat(rest).isNotNull();
        assertThat(resource("orders").isGrowing()).isTrue();
        assertThatThrownBy(() -> decider.run(partitions("orders", 70))).hasMessageContaining("is still being created");
        decider.run(new GrowResource(resource("orders").id()));
        assertThat(decider.partitions()).hasSize(60).allMatch(p -> p.leader() != PartitionState.NONE);
        decider.run(Objects.requireNonNull(rest));
        assertThat(decider.partitions()).hasSize(60);
    }

    @Test
    void aGrowthInPiecesIsAnsweredWithWhereItBegan() {
        decider.pieceBytes(100);
        decider.create("orders", 6, 2);
        long offset = decider.image().nextOffset();
        assertThat(decider.run(partitions("orders", 60)).getOffset()).isEqualTo(offset);
        assertThat(decider.pieces()).isGreaterThan(2);
    }

    @Test
    void whatMakesNoSenseIsRefused() {
        decider.create("orders", 6, 2);
        assertThatThrownBy(() -> decider.run(partitions("order", 9)))
                .hasMessageContaining("There is no resource 'order'");
        assertThatThrownBy(() -> decider.run(partitions("orders", 5)))
                .hasMessageContaining("it has 6 partitions, and the count cannot decrease");
        assertThatThrownBy(() -> decider.run(partitions("orders", -1))).hasMessageContaining("cannot decrease");
        assertThatThrownBy(() -> decider.run(partitions("orders", 2_000_000))).hasMessageContaining("the limit");
        assertThatThrownBy(() -> decider.run(AlterResource.of(
                        AlterResourceRequest.newBuilder().setName("orders").build())))
                .hasMessageContaining("names nothing to change");
        long offset = decider.image().nextOffset();
        decider.run(partitions("orders", 6));
        assertThat(decider.image().nextOffset()).isEqualTo(offset);
    }
}
