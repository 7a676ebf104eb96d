package io.muster.client;

import io.muster.client.transport.ErrorStatus;
import io.muster.client.transport.MessageLimits;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.EnsureResourcesReply;
import io.muster.rpc.v1.EnsureResourcesReply.Outcome;
import io.muster.rpc.v1.EnsureResourcesRequest;
import io.muster.rpc.v1.ResourceInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** One attempt to create many resources, which does not wait for brokers. Blocks. Used once, by one thread. */
final class EnsureResourcesCall {
    /** Only a single resource makes a request larger than this. */
    private static final int REQUEST_BYTES = 1 << 20;

    private final AdminCalls calls;
    private final ChangeOptions options;
    private final Map<String, ResourceSpec> specs;
    private final Map<String, MusterException> failures = new HashMap<>();
    private Consumer<ResourceInfo> onFound = found -> {};

    EnsureResourcesCall(AdminCalls calls, Map<String, ResourceSpec> specs) {
        this.calls = calls;
        this.options = calls.by(ChangeOptions.getDefaultInstance());
        this.specs = specs;
    }

    EnsureResourcesCall onFound(Consumer<ResourceInfo> action) {
        onFound = action;
        return this;
    }

    /** Returns, by name, why a resource is not as specified; see {@link EnsureResourceCall#checkDeclaration}. */
    Map<String, MusterException> run() {
        List<CreateResourceRequest> next = new ArrayList<>();
        long bytes = 0;
        for (Map.Entry<String, ResourceSpec> spec : specs.entrySet()) {
            CreateResourceRequest resource =
                    spec.getValue().toRequest(spec.getKey()).build();
            bytes += resource.getSerializedSize();
            if (next.size() == MessageLimits.ENSURED_RESOURCES_MAX || (bytes > REQUEST_BYTES && !next.isEmpty())) {
                send(next);
                next.clear();
                bytes = resource.getSerializedSize();
            }
            next.add(resource);
        }
        send(next);
        return failures;
    }

    private void send(List<CreateResourceRequest> resources) {
        EnsureResourcesRequest request = EnsureResourcesRequest.newBuilder()
                .addAllResources(resources)
                .setOptions(options)
                .build();
        EnsureResourcesReply reply;
        try {
            reply = calls.call().ask(stub -> stub.ensureResources(request));
        } catch (MusterException e) {
            resources.forEach(resource -> failures.put(resource.getName(), e));
            return;
        }
        for (int i = 0; i < request.getResourcesCount(); i++) {
            String name = request.getResources(i).getName();
            Outcome outcome = reply.getOutcomes(i);
            if (outcome.hasResource()) {
                onFound.accept(outcome.getResource());
                check(name, outcome.getResource());
            } else {
                failures.put(name, refusal(outcome));
            }
        }
    }

    private void check(String name, ResourceInfo found) {
        try {
            new EnsureResourceCall(name, Objects.requireNonNull(specs.get(name)), options, calls.call())
                    .checkDeclaration(found);
        } catch (MusterException e) {
            failures.put(name, e);
        }
    }

    private static MusterException refusal(Outcome outcome) {
        ErrorCode code = ErrorStatus.codeNamed(outcome.getErrorCode()).orElse(ErrorCode.FAILED_PRECONDITION);
        MusterException refusal = new MusterException(code, outcome.getErrorMessage());
        return outcome.getBrokerShortage()
                ? new MusterException(code, outcome.getErrorMessage(), ErrorStatus.ofBrokerShortage(refusal))
                : refusal;
    }
}
