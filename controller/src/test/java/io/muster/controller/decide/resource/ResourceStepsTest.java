package io.muster.controller.decide.resource;

import static io.muster.controller.decide.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.request.AdminChange;
import io.muster.error.ErrorCode;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Large resources are created and deleted piece by piece. {@link Decider} applies every piece, which checks the invariants. */
class ResourceStepsTest {
    private final Decider decider = Decider.cluster(3);

    @BeforeEach
    void smallPieces() {
        decider.pieceBytes(100);
    }

    private static CreateResource creation(String name, int partitions) {
        return new CreateResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(2)
                .build());
    }

    private static DeleteResource deletion(String name) {
        return new DeleteResource(
                DeleteResourceRequest.newBuilder().setName(name).build());
    }

    private Resource resource(String name) {
        return decider.image().resource(name).orElseThrow();
    }

    private static AdminChange<CreateResourceReply> asked(CreateResource creation, String requestId) {
        return new AdminChange<>(
                creation, ChangeOptions.newBuilder().setRequestId(requestId).build(), CreateResourceReply.class);
    }

    @Test
    void allPartitionsAreCreatedAsEvenlyAsInOnePiece() {
        CreateResourceReply reply = decider.run(creation("orders", 60));
        assertThat(decider.pieces()).isGreaterThan(5);
        assertThat(reply.getResource().getPartitions()).isEqualTo(60);
        assertThat(reply.getResource().getResourceId())
                .isEqualTo(resource("orders").id());
        assertThat(reply.getOffset())
                .as("where it was decided")
                .isEqualTo(resource("orders").id());
        assertThat(decider.partitions()).hasSize(60).allMatch(p -> p.leader() == p.replica(0));
        for (int id = 1; id <= 3; id++) {
            assertThat(decider.leaders(id)).isEqualTo(20);
            assertThat(decider.replicas(id)).isEqualTo(40);
        }
        assertThat(decider.settle()).as("nothing is left to move").isZero();
    }

    @Test
    void anotherControllerGoesOnThoughABrokerDied() {
        assertThat(decider.runOnePiece(creation("orders", 60))).isNotNull();
        assertThat(resource("orders").isGrowing()).isTrue();
        decider.fence(1, CauseKind.SESSION_TIMEOUT);
        decider.run(new GrowResource(resource("orders").id()));
        assertThat(resource("orders").isComplete()).isTrue();
        assertThat(decider.partitions()).hasSize(60).noneMatch(p -> p.leader() == 1);
        assertThat(decider.image().sets().leaderlessCount()).isZero();
    }

    @Test
    void aPlannedLeaderThatDiedMeanwhileDoesNotLead() {
        Command<CreateResourceReply> rest = Objects.requireNonNull(decider.runOnePiece(creation("orders", 60)));
        decider.fence(1, CauseKind.SESSION_TIMEOUT);
        decider.run(rest);
        assertThat(decider.partitions()).hasSize(60).anyMatch(p -> p.replica(0) == 1);
        assertThat(decider.partitions()).allMatch(p -> p.leader() == 2 || p.leader() == 3);
    }

    @Test
    void otherResourcesLeaveRoomForOneThatGrows() {
        Command<CreateResourceReply> rest = Objects.requireNonNull(decider.runOnePiece(creation("orders", 60)));
        decider.run(creation("small", 2));
        assertThat(resource("small").slots().first()).isGreaterThanOrEqualTo(60);
        decider.run(rest);
        assertThat(decider.partitions()).hasSize(62);
        assertThat(decider.image().partitionCount()).isEqualTo(62);
    }

    @Test
    void aRetryIsAnsweredWhenAllPartitionsExist() {
        Command<CreateResourceReply> rest =
                Objects.requireNonNull(decider.runOnePiece(asked(creation("orders", 60), "a")));
        assertThatThrownBy(() -> decider.run(asked(creation("orders", 60), "a")))
                .hasMessageContaining("is still being created")
                .hasMessageContaining("of 60 partitions exist");
        assertThatThrownBy(() -> decider.run(asked(creation("orders", 60), "b")))
                .hasMessageContaining("already exists");
        decider.run(rest);
        CreateResourceReply again = decider.run(asked(creation("orders", 60), "a"));
        assertThat(again.getResource().getResourceId())
                .isEqualTo(resource("orders").id());
        assertThat(again.getOffset()).isEqualTo(resource("orders").id());
    }

    @Test
    void aResourceIsDeletedPieceByPieceAndItsNameIsFreeAfterwards() {
        decider.run(creation("orders", 60));
        decider.release("orders");
        Command<ChangeReply> rest = Objects.requireNonNull(decider.runOnePiece(deletion("orders")));
        assertThat(resource("orders").isShrinking()).isTrue();
        assertThat(decider.partitions()).isNotEmpty().hasSizeLessThan(60);
        assertThatThrownBy(() -> decider.run(creation("orders", 5))).hasMessageContaining("is still being deleted");
        assertThat(decider.run(rest).getMessage()).isEqualTo("Resource orders was deleted with its 60 partitions");
        assertThat(decider.image().partitionCount()).isZero();
        decider.run(creation("orders", 5));
        assertThat(decider.partitions()).hasSize(5);
    }

    @Test
    void aLeasedResourceKeepsItsPartitionsAndItsNameUntilItsOwnersHaveReleasedIt() {
        decider.run(creation("orders", 60));

        assertThatThrownBy(() -> decider.run(deletion("orders")))
                .hasMessageContaining("when its owners have ended their guarded actions");

        assertThat(decider.partitions()).hasSize(60).allMatch(PartitionState::isHandingOver);
        assertThat(CreateResource.info(decider.image(), resource("orders")).getPaused())
                .isFalse();
        assertRefused(decider, creation("orders", 5), ErrorCode.OVERLOADED, "is still being deleted");
        decider.agentsWork();
        assertThat(decider.partitions()).allMatch(state -> state.owner() == PartitionState.NONE);
        decider.run(new ShrinkResource(resource("orders")));
        assertThat(decider.image().partitionCount()).isZero();
    }

    @Test
    void oneThatIsDeletedWhileItIsCreatedDoesNotGrowOn() {
        Command<CreateResourceReply> rest = Objects.requireNonNull(decider.runOnePiece(creation("orders", 60)));
        Command<ChangeReply> deletion = Objects.requireNonNull(decider.runOnePiece(deletion("orders")));
        decider.agentsWork();
        decider.run(deletion);
        // The request was applied, so this is no refusal: a retry is answered from the log.
        assertRefused(decider, rest, ErrorCode.UNKNOWN_OUTCOME, "was deleted while it was being created");
        assertThat(decider.image().incompleteResources()).isEmpty();
    }
}
