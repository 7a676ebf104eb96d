package io.muster.client;

import io.muster.client.locate.ControllerCall;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.text.Lengths;
import java.util.List;
import java.util.Optional;

/** One run of {@link MusterAdmin#ensureResource}. All its requests share one deadline. Blocks. Used once, by one thread. */
final class EnsureResourceCall {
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

    ResourceInfo run() {
        Optional<ResourceInfo> existing = find(first);
        if (existing.isPresent()) {
            return checked(existing.get());
        }
        try {
            return createWhenPossible();
        } catch (MusterException e) {
            if (e.code() != ErrorCode.ALREADY_EXISTS) {
                throw e;
            }
            return checked(find(first.next()).orElseThrow(() -> e)); // another caller created it first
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
                        (stub, sent) -> PolicyLevel.checked(stub, spec.failures())
                                .createResource(
                                        spec.toRequest(name).setOptions(sent).build()))
                .getResource();
    }

    private Optional<ResourceInfo> find(ControllerCall call) {
        return call
                .ask(stub -> stub.listResources(
                        ListResourcesRequest.newBuilder().setName(name).build()))
                .getResourcesList()
                .stream()
                .filter(resource -> resource.getName().equals(name))
                .findFirst();
    }

    private ResourceInfo checked(ResourceInfo found) {
        List<String> differences = spec.differences(found);
        if (!differences.isEmpty()) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The resource " + name + " exists with " + String.join("; ", differences)
                            + ". 'muster resources alter' adds partitions; for other changes, delete the resource first.");
        }
        return found;
    }
}
