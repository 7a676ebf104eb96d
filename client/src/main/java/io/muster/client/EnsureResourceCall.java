package io.muster.client;

import io.muster.client.locate.ControllerCall;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.text.Lengths;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** One run of {@link MusterAdmin#ensureResource} or {@link MusterAdmin#applyResource}. All its requests share one deadline. Blocks. Used once, by one thread. */
final class EnsureResourceCall {
    private static final SafeLogger LOG = SafeLogger.of(EnsureResourceCall.class);

    /** The wait for brokers ends this long before the deadline at most, so that a creation that follows can complete. */
    private static final long CREATE_RESERVE_MS_MAX = 1000;

    private final String name;
    private final ResourceSpec spec;

    private final ChangeOptions options;
    private final ControllerCall first;

    /** @param first an unused call; it sets the deadline */
    EnsureResourceCall(String name, ResourceSpec spec, ChangeOptions options, ControllerCall first) {
        this.name = name;
        this.spec = spec;
        this.options = options;
        this.first = first;
    }

    ResourceInfo ensure() {
        return createOr(this::checked);
    }

    /** @throws MusterException INVALID_ARGUMENT if the spec contradicts the resource, which tells it from a refused creation */
    void checkDeclaration(ResourceInfo found) {
        try {
            checked(found);
        } catch (MusterException e) {
            throw new MusterException(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()), e);
        }
    }

    ResourceInfo apply(boolean acceptsRemap) {
        return createOr(found -> altered(found, acceptsRemap));
    }

    private ResourceInfo createOr(UnaryOperator<ResourceInfo> ifExists) {
        Optional<ResourceInfo> existing = find(first);
        if (existing.isPresent()) {
            return ifExists.apply(existing.get());
        }
        try {
            return createWhenPossible();
        } catch (MusterException e) {
            if (e.code() != ErrorCode.ALREADY_EXISTS) {
                throw e;
            }
            return ifExists.apply(find(first.next()).orElseThrow(() -> e)); // another caller created it first
        }
    }

    private ResourceInfo createWhenPossible() {
        while (true) {
            try {
                return create(options);
            } catch (MusterException e) {
                if (!ErrorStatus.isBrokerShortage(e)) {
                    throw e;
                }
                awaitBrokers(e);
            }
        }
    }

    /** Polls with dry runs: a real request that the deadline cuts short would have an unknown outcome. */
    private void awaitBrokers(MusterException refusal) {
        MusterException latest = refusal;
        long reserveMs = Math.min(CREATE_RESERVE_MS_MAX, first.timeout().toMillis() / 4);
        while (first.pause(reserveMs)) {
            try {
                var unused = create(options.toBuilder().setDryRun(true).build());
                return;
            } catch (MusterException e) {
                if (ErrorStatus.isBrokerShortage(e)) {
                    latest = e;
                } else if (e.code() != ErrorCode.TIMED_OUT) {
                    throw e;
                }
            }
        }
        // Not TIMED_OUT, which means that the change may have been applied.
        throw new MusterException(
                ErrorCode.FAILED_PRECONDITION,
                "Too few brokers were available within " + Lengths.words(first.timeout()) + ". " + latest.getMessage(),
                latest);
    }

    private ResourceInfo create(ChangeOptions with) {
        return first.next()
                .change(
                        with,
                        (stub, sent) -> stub.createResource(
                                spec.toRequest(name).setOptions(sent).build()))
                .getResource();
    }

    /** Empty also while the resource is being deleted; its creation then waits. */
    private Optional<ResourceInfo> find(ControllerCall call) {
        return call
                .ask(stub -> stub.listResources(
                        ListResourcesRequest.newBuilder().setName(name).build()))
                .getResourcesList()
                .stream()
                .filter(resource -> resource.getName().equals(name))
                .filter(resource -> !resource.hasPlannedPartitions() || resource.getPlannedPartitions() > 0)
                .findFirst();
    }

    private ResourceInfo checked(ResourceInfo found) {
        refuseIfAny(
                spec.differences(found),
                "To add partitions, see 'muster resources grow --help'; for other changes, delete the resource first, which drops its data.");
        List<String> differences = new ResourceChange(found, spec).differences();
        if (!differences.isEmpty()) {
            LOG.warn(
                    "The resource {} differs from its spec and was left unchanged: it has {}. {}",
                    name,
                    String.join("; ", differences),
                    ResourceChange.partitions(found) > spec.partitions()
                            ? "The partition count cannot decrease, so raise it in the spec; MusterAdmin.applyResource applies other changes."
                            : "To change it, use 'muster resources alter' or MusterAdmin.applyResource.");
        }
        return found;
    }

    private ResourceInfo altered(ResourceInfo found, boolean acceptsRemap) {
        refuseIfAny(spec.unalterable(found), "That cannot be changed; correct the spec, or delete the resource first.");
        ResourceInfo latest = found;
        List<AlterResourceRequest> requests = new ResourceChange(found, spec).requests();
        if (requests.size() > 1 && !acceptsRemap) { // a refused growth must leave the policy unchanged
            ChangeOptions dryRun = options.toBuilder().setDryRun(true).build();
            var unused = first.next()
                    .ask(stub -> stub.alterResource(
                            requests.getLast().toBuilder().setOptions(dryRun).build()));
        }
        for (AlterResourceRequest request : requests) {
            latest = alter(request.toBuilder()
                    .setAcceptRemap(acceptsRemap && request.hasPartitions())
                    .build());
        }
        return latest;
    }

    private ResourceInfo alter(AlterResourceRequest request) {
        try {
            return first.next()
                    .change(
                            options,
                            (stub, sent) -> stub.alterResource(
                                    request.toBuilder().setOptions(sent).build()))
                    .getResource();
        } catch (MusterException e) {
            if (!e.code().isRefusal() || request.getRemovedPropertiesCount() == 0) {
                throw e;
            }
            // Another caller with the same spec may have removed the properties first.
            return find(first.next())
                    .filter(now -> new ResourceChange(now, spec)
                            .requests().stream().allMatch(AlterResourceRequest::hasPartitions))
                    .orElseThrow(() -> e);
        }
    }

    private void refuseIfAny(List<String> conflicts, String advice) {
        if (!conflicts.isEmpty()) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The resource " + name + " exists with " + String.join("; ", conflicts) + ". " + advice);
        }
    }
}
