package io.muster.controller.decide.request;

import static io.muster.controller.decide.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.cluster.LiftHold;
import io.muster.controller.decide.membership.SetFence;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.error.ErrorCode;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.LiftFencingHoldRequest;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AdminChangeTest {
    private final Decider decider = Decider.cluster(3);

    @Test
    void aRetryGetsTheSameReplyAndChangesNothing() {
        ChangeOptions options =
                ChangeOptions.newBuilder().setRequestId("r-1").setActor("ann").build();
        CreateResourceReply first = decider.run(create(options));
        assertThat(decider.lastBatch().getCause().getActor()).isEqualTo("ann");
        assertThat(decider.lastBatch().getCause().getRequestId()).isEqualTo("r-1");
        long after = decider.image().nextOffset();
        assertThat(decider.run(create(options))).isEqualTo(first);
        assertThat(decider.image().nextOffset()).isEqualTo(after);
    }

    @Test
    void aKeyIsForOneKindOfRequest() {
        ChangeOptions options = ChangeOptions.newBuilder().setRequestId("r-1").build();
        decider.run(create(options));
        assertRefused(
                decider,
                new AdminChange<>(
                        new DeleteResource(DeleteResourceRequest.newBuilder()
                                .setName("orders")
                                .build()),
                        options,
                        ChangeReply.class),
                ErrorCode.INVALID_ARGUMENT,
                "r-1",
                "new id");
    }

    @Test
    void anotherRequestUnderAUsedIdIsRefusedAlsoOfTheSameKind() {
        ChangeOptions options =
                ChangeOptions.newBuilder().setRequestId("deploy-7").build();
        decider.run(create("a", options));
        long after = decider.image().nextOffset();
        assertRefused(
                decider, create("b", options), ErrorCode.INVALID_ARGUMENT, "deploy-7", "another request", "new id");
        assertThat(decider.image().resource("b")).isEmpty();
        assertThat(decider.image().nextOffset()).isEqualTo(after);
    }

    @Test
    void theSameRequestWithOtherOptionsOrAnotherOrderOfTagsIsARetry() {
        CreateResourceRequest.Builder request =
                CreateResourceRequest.newBuilder().setName("a").setPartitions(1).setReplicas(1);
        ChangeOptions options = ChangeOptions.newBuilder().setRequestId("r").build();
        CreateResourceReply first = decider.run(new AdminChange<>(
                new CreateResource(request.setOptions(options).build()), options, CreateResourceReply.class));
        ChangeOptions later =
                options.toBuilder().setActor("bob").setFirstSentOffset(1).build();
        assertThat(decider.run(new AdminChange<>(
                        new CreateResource(request.setOptions(later).build()), later, CreateResourceReply.class)))
                .isEqualTo(first);
        CreateResourceRequest tags = CreateResourceRequest.newBuilder()
                .putRequiredTags("x", "1")
                .putRequiredTags("y", "2")
                .build();
        assertThat(RequestDigest.of(tags))
                .isEqualTo(RequestDigest.of(CreateResourceRequest.newBuilder()
                        .putRequiredTags("y", "2")
                        .putRequiredTags("x", "1")
                        .build()));
    }

    @Test
    void aLateRetryOfADeleteDoesNotDeleteTheNewOne() {
        decider.run(create("t", id("c1")));
        decider.release("t");
        decider.run(delete("t", id("d1")));
        decider.run(create("t", id("c2")));
        lift(MetadataImage.MAX_KEPT_REQUESTS + 1);
        assertRefused(decider, delete("t", id("d1")), ErrorCode.ALREADY_EXISTS, "d1", "was already applied");
        assertThat(decider.image().resource("t")).isPresent();
    }

    @Test
    @Tag("gate")
    void aRetryOfWhatIsForgottenIsRefusedAndNotDoneAgain() {
        long sent = decider.image().nextOffset();
        ChangeOptions first = id("d1").toBuilder().setFirstSentOffset(sent).build();
        decider.run(create("t", id("c1")));
        decider.release("t");
        decider.run(delete("t", first));
        decider.run(create("t", id("c2")));
        lift(MetadataImage.MAX_KNOWN_REQUESTS);
        assertThat(decider.image().request("d1")).as("it is forgotten").isEmpty();
        assertRefused(decider, delete("t", first), ErrorCode.FAILED_PRECONDITION, "d1", "have expired", "new id");
        assertThat(decider.image().resource("t")).isPresent();
        ChangeOptions fresh = id("d2").toBuilder()
                .setFirstSentOffset(decider.image().nextOffset())
                .build();
        decider.release("t");
        decider.run(delete("t", fresh));
        assertThat(decider.image().resource("t")).isEmpty();
    }

    @Test
    void textThatBreaksALineOrSteersATerminalIsRefused() {
        assertRefused(decider, create("a", id("x\ny")), ErrorCode.INVALID_ARGUMENT, "request id", "\\n");
        assertRefused(
                decider,
                create("a", ChangeOptions.newBuilder().setActor("ann\u001b[2J").build()),
                ErrorCode.INVALID_ARGUMENT,
                "actor",
                "\\u001b");
        SetBrokerFenceRequest fence = SetBrokerFenceRequest.newBuilder()
                .setId(1)
                .setFenced(true)
                .setReason("x\r\n2026-11-28 ERROR all is lost")
                .build();
        assertRefused(
                decider,
                new AdminChange<>(new SetFence(fence), ChangeOptions.getDefaultInstance(), ChangeReply.class),
                ErrorCode.INVALID_ARGUMENT,
                "reason",
                "single line");
    }

    @Test
    void aDryRunAnswersAndWritesNothing() {
        long before = decider.image().nextOffset();
        CreateResourceReply reply = decider.run(create(
                ChangeOptions.newBuilder().setDryRun(true).setRequestId("r-2").build()));
        assertThat(reply.getOffset()).isEqualTo(-1);
        assertThat(reply.getResource().getPartitions()).isEqualTo(3);
        assertThat(decider.image().nextOffset()).isEqualTo(before);
        assertThat(decider.image().answerTo("r-2")).isEmpty();
    }

    @Test
    void anotherOffsetThanExpectedIsRefused() {
        long now = decider.image().nextOffset();
        assertRefused(
                decider,
                create(ChangeOptions.newBuilder().setExpectedOffset(now - 1).build()),
                ErrorCode.FAILED_PRECONDITION,
                "offset " + (now - 1),
                "" + now);
        decider.run(create(ChangeOptions.newBuilder().setExpectedOffset(now).build()));
    }

    @Test
    void keysHaveALimit() {
        assertRefused(
                decider,
                create(ChangeOptions.newBuilder().setRequestId("x".repeat(201)).build()),
                ErrorCode.INVALID_ARGUMENT,
                "201",
                "200");
    }

    @Test
    void anOperatorsFenceHoldsUntilItIsTakenBack() {
        decider.create("orders", 9, 2);
        ChangeReply fenced = decider.run(new SetFence(SetBrokerFenceRequest.newBuilder()
                .setId(1)
                .setFenced(true)
                .setReason("disk check.")
                .build()));
        assertThat(fenced.getMessage())
                .isEqualTo(
                        "Broker 1 was fenced: requested by an operator (disk check); 3 partitions being handed over");
        assertThat(decider.run(new UnfenceBroker(1, decider.epoch(1), "ready"))).isFalse();
        decider.settle();
        assertThat(decider.leaders(1)).isZero();
        decider.run(new SetFence(SetBrokerFenceRequest.newBuilder().setId(1).build()));
        assertThat(decider.run(new UnfenceBroker(1, decider.epoch(1), "ready"))).isTrue();
        decider.settle();
        assertThat(decider.leaders(1)).isEqualTo(3);
        assertRefused(
                decider,
                new SetFence(SetBrokerFenceRequest.newBuilder()
                        .setId(9)
                        .setFenced(true)
                        .build()),
                ErrorCode.NOT_FOUND,
                "no broker 9");
    }

    /** So many other changes. */
    private void lift(int times) {
        for (int i = 1; i <= times; i++) {
            decider.run(new AdminChange<>(
                    new LiftHold(
                            LiftFencingHoldRequest.newBuilder().setDurationMs(i).build()),
                    id("lift-" + i),
                    ChangeReply.class));
        }
    }

    private static ChangeOptions id(String requestId) {
        return ChangeOptions.newBuilder().setRequestId(requestId).build();
    }

    private static AdminChange<ChangeReply> delete(String name, ChangeOptions options) {
        return new AdminChange<>(
                new DeleteResource(
                        DeleteResourceRequest.newBuilder().setName(name).build()),
                options,
                ChangeReply.class);
    }

    private static AdminChange<CreateResourceReply> create(ChangeOptions options) {
        return create("orders", options);
    }

    private static AdminChange<CreateResourceReply> create(String name, ChangeOptions options) {
        CreateResourceRequest request = CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(3)
                .setReplicas(2)
                .build();
        return new AdminChange<>(new CreateResource(request), options, CreateResourceReply.class);
    }
}
