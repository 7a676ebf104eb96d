package io.muster.controller.rpc.admin;

import io.grpc.stub.StreamObserver;
import io.muster.client.transport.MessageLimits;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.decide.resource.BrokerShortage;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.JoiningBrokers;
import io.muster.controller.rpc.Replies;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.controller.submit.Errors;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.EnsureResourcesReply;
import io.muster.rpc.v1.EnsureResourcesReply.Outcome;
import io.muster.rpc.v1.EnsureResourcesRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Creates many resources in one call, so that they share log entries. Thread-safe. */
final class EnsureHandler {
    private final ControllerRuntime controller;
    private final AdminReads reads;
    private final AdminChanges changes;
    private final Replies replies;
    /** The members of an application start together and declare the same resources. They share one command for each. */
    private final Map<CreateResourceRequest, CompletableFuture<Outcome>> underWay = new ConcurrentHashMap<>();

    EnsureHandler(ControllerRuntime controller, AdminReads reads, AdminChanges changes, Replies replies) {
        this.controller = controller;
        this.reads = reads;
        this.changes = changes;
        this.replies = replies;
    }

    void ensure(EnsureResourcesRequest request, StreamObserver<EnsureResourcesReply> reply) {
        reads.withImage(false, reply, image -> {
            check(request);
            Optional<CompletableFuture<Outcome>> postponed = JoiningBrokers.refusal(image, controller.clockMs(image))
                    .map(refusal -> CompletableFuture.completedFuture(refused(refusal)));
            List<CompletableFuture<Outcome>> outcomes = request.getResourcesList().stream()
                    .map(resource -> existing(resource)
                            .map(CompletableFuture::completedFuture)
                            .or(() -> postponed)
                            .orElseGet(() -> create(resource, request.getOptions())))
                    .toList();
            var unused = CompletableFuture.allOf(outcomes.toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> replies.answer(
                            reply,
                            EnsureResourcesReply.newBuilder()
                                    .addAllOutcomes(outcomes.stream()
                                            .map(CompletableFuture::join)
                                            .toList())
                                    .build()));
        });
    }

    private static void check(EnsureResourcesRequest request) {
        if (request.getResourcesCount() > MessageLimits.ENSURED_RESOURCES_MAX) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The request has " + request.getResourcesCount() + " resources, and the limit is "
                            + MessageLimits.ENSURED_RESOURCES_MAX + "; send several requests.");
        }
        if (!request.getOptions().toBuilder().clearActor().build().equals(ChangeOptions.getDefaultInstance())) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "EnsureResources takes no option but the actor; use CreateResource for the others.");
        }
    }

    private Optional<Outcome> existing(CreateResourceRequest wanted) {
        MetadataImage image = controller.image();
        return image.resource(wanted.getName())
                .filter(resource -> !resource.isShrinking())
                .map(resource -> Outcome.newBuilder()
                        .setResource(CreateResource.info(image, resource).setPartitions(resource.planned()))
                        .build());
    }

    private CompletableFuture<Outcome> create(CreateResourceRequest wanted, ChangeOptions options) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        CompletableFuture<Outcome> earlier = underWay.putIfAbsent(wanted, outcome);
        if (earlier != null) {
            return earlier;
        }
        var unused = changes.submit(new AdminChange<>(new CreateResource(wanted), options, CreateResourceReply.class))
                .whenComplete((created, error) -> {
                    underWay.remove(wanted);
                    outcome.complete(
                            error == null
                                    ? Outcome.newBuilder()
                                            .setResource(created.getResource())
                                            .build()
                                    : existing(wanted).orElseGet(() -> refused(Errors.of(error))));
                });
        return outcome;
    }

    private static Outcome refused(MusterException refusal) {
        return Outcome.newBuilder()
                .setErrorCode(refusal.code().name())
                .setErrorMessage(String.valueOf(refusal.getMessage()))
                .setBrokerShortage(refusal.getCause() instanceof BrokerShortage)
                .build();
    }
}
