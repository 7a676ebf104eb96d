package io.muster.agent.core.handover;

import io.muster.agent.Partition;
import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.port.AgentOutputs;
import io.muster.agent.core.port.HandOverGate;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.PartitionKey;
import io.muster.agent.core.replica.ReplicaPhase;
import io.muster.agent.core.replica.ReplicaTarget;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.HandOverRequest;
import io.muster.rpc.v1.Heartbeat;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers the controller's requests to give up partitions for optional moves. Not thread-safe. */
public final class HandOverConsent {
    /** How often the open requests are checked, because a gate has no timer for its backoff. */
    private static final long CHECK_INTERVAL_NS = 250_000_000L;

    private static final class Request {
        private final HandOverRequest message;
        private @Nullable HandOverGate asked;
        private long askFromNs = Long.MIN_VALUE;
        private boolean isAgreed;

        Request(HandOverRequest message) {
            this.message = message;
        }

        boolean offers() {
            return !isAgreed && asked != null && asked.offers();
        }
    }

    private final LongSupplier clock;
    private final boolean canDelay;
    private final Supplier<HandOverLimits> limits;
    private final List<Long> unsent = new ArrayList<>();
    private Map<PartitionKey, Request> requests = Map.of();
    private long nextNs = Nanos.NEVER;
    private boolean hasNewOffer;

    /** @param canDelay see {@link AgentOutputs#canDelayActions} */
    public HandOverConsent(LongSupplier clock, boolean canDelay, Supplier<HandOverLimits> limits) {
        this.clock = clock;
        this.canDelay = canDelay;
        this.limits = limits;
    }

    /** Replaces the requests. The next {@link #takeDue} returns their partitions. */
    public void replace(List<HandOverRequest> messages, long nowNs) {
        Map<PartitionKey, Request> next = new LinkedHashMap<>();
        for (HandOverRequest message : messages) {
            PartitionKey key = new PartitionKey(message.getResourceId(), message.getPartition());
            Request known = requests.get(key);
            next.put(key, known != null && known.message.equals(message) ? known : new Request(message));
        }
        requests.forEach((key, request) -> {
            if (request.asked != null && next.get(key) != request) {
                request.asked.withdraw();
            }
        });
        requests = next;
        nextNs = next.isEmpty() ? Nanos.NEVER : nowNs;
    }

    /** A new session has no requests, and other ids. */
    public void clear() {
        replace(List.of(), 0);
        unsent.clear();
    }

    /** The replica has taken a step. A running {@code lead} is awaited like an action, and so is the first one before it begins. */
    public void update(LocalReplica replica) {
        Request request = requests.isEmpty() ? null : requests.get(PartitionKey.of(replica.partition()));
        if (request == null || request.isAgreed || replica.leadEpoch() != request.message.getLeaderEpoch()) {
            return;
        }
        OwnershipHandle ownership = replica.ownership();
        boolean wasLed = ownership != null && ownership.epoch() == replica.leadEpoch();
        if (replica.phase() == ReplicaPhase.STARTING
                || (!wasLed && replica.attempts().failures() == 0)) {
            // The first job usually begins just after lead has returned.
            request.askFromNs = clock.getAsLong() + 2 * CHECK_INTERVAL_NS;
            return;
        }
        if (ownership == null || ownership.refusesActions()) {
            request.isAgreed = true;
        } else if (clock.getAsLong() >= request.askFromNs) {
            ask(request, ownership.gate(clock, canDelay), replica.target());
        }
        if (request.isAgreed) {
            unsent.add(request.message.getId());
        }
    }

    private void ask(Request request, HandOverGate gate, ReplicaTarget target) {
        request.asked = gate;
        request.isAgreed = gate.request(limits.get().action(target));
        hasNewOffer |= request.offers();
    }

    /** The partitions to {@link #update} now, as far as {@code image} has their resources. */
    public List<Partition> takeDue(MetadataImage image, long nowNs) {
        List<Partition> due = new ArrayList<>();
        requests.forEach((key, request) -> image.resource(key.resourceId())
                .filter(resource -> !request.isAgreed)
                .ifPresent(resource -> due.add(new Partition(resource.name(), resource.id(), key.number()))));
        nextNs = requests.isEmpty() ? Nanos.NEVER : nowNs + CHECK_INTERVAL_NS;
        return due;
    }

    /** When {@link #takeDue} is due; {@link Nanos#NEVER} for never. */
    public long nextNs() {
        return nextNs;
    }

    public boolean hasUnsent() {
        return hasNewOffer || !unsent.isEmpty();
    }

    public void fill(Heartbeat.Builder heartbeat) {
        heartbeat.addAllAgreedHandOvers(unsent);
        unsent.clear();
        hasNewOffer = false;
        // The controller accepts one offer at a time, so one of each resource is enough.
        Set<Long> resources = new HashSet<>();
        for (Request request : requests.values()) {
            if (!resources.contains(request.message.getResourceId()) && request.offers()) {
                resources.add(request.message.getResourceId());
                heartbeat.addOfferedHandOvers(request.message.getId());
            }
        }
    }
}
