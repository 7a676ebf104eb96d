package io.muster.agent.core;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.handover.Ownerships;
import io.muster.agent.core.lease.Lease;
import io.muster.agent.core.port.AgentOutputs;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.DropPermit;
import io.muster.agent.core.port.PreparationHandle;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.ReplicatedReplicas;
import io.muster.agent.core.report.Reports;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Starts and cancels the calls into the application, and tracks those in progress. Not thread-safe. */
final class ReplicaCalls {
    private final Ownerships ownerships;
    private final ReplicatedReplicas replicated;
    private final Reports reports;
    private final AgentOutputs outputs;
    private final Map<Long, LocalReplica> running = new HashMap<>();
    private long nextId = 1;
    private boolean cancelledAll;

    ReplicaCalls(Ownerships ownerships, ReplicatedReplicas replicated, Reports reports, AgentOutputs outputs) {
        this.ownerships = ownerships;
        this.replicated = replicated;
        this.reports = reports;
        this.outputs = outputs;
    }

    void start(LocalReplica replica, CallbackKind kind, Lease lease, long nowNs) {
        long id = nextId++;
        Partition partition = replica.partition();
        Map<String, String> properties = replica.target().properties();
        Callback call = switch (kind) {
            case PREPARE ->
                new Callback.Prepare(id, new PreparationHandle(partition, properties, reports::addProgress));
            case LEAD -> new Callback.Lead(id, ownershipOf(replica));
            case BEFORE_RELEASE ->
                new Callback.BeforeRelease(id, ownershipOf(replica), ownerships.timeLeft(replica, nowNs));
            case RELEASE -> new Callback.Release(id, ownershipOf(replica), ownerships.timeLeft(replica, nowNs));
            case DROP -> new Callback.Drop(id, partition, new DropPermit(lease));
            case REPLICAS_CHANGED ->
                new Callback.ReplicasChanged(id, partition, epochOf(replica), replicated.viewOf(replica));
            case PROPERTIES_CHANGED -> new Callback.PropertiesChanged(id, partition, epochOf(replica), properties);
        };
        replica.begin(call);
        running.put(id, replica);
        outputs.run(call);
    }

    private static OptionalLong epochOf(LocalReplica replica) {
        Ownership ownership = replica.ownership();
        return ownership == null ? OptionalLong.empty() : OptionalLong.of(ownership.epoch());
    }

    private static Ownership ownershipOf(LocalReplica replica) {
        return Objects.requireNonNull(replica.ownership());
    }

    /** An application without {@code propertiesChanged} is not called. */
    void skipUnwanted(LocalReplica replica) {
        if (replica.owesProperties() && !outputs.isImplemented(CallbackKind.PROPERTIES_CHANGED, replica.partition())) {
            replica.noteProperties();
        }
    }

    /** A new replica without durable data is prepared at once if the application has no {@code prepare}. Returns true if it was. */
    boolean skipPrepare(LocalReplica replica) {
        boolean skips = replica.isNewAndStateless() && outputs.skipPrepare(replica.partition());
        if (skips) {
            replica.skipPrepare();
        }
        return skips;
    }

    /** Forgets a call that has returned. Returns its replica, or null if the call is unknown. */
    @Nullable
    LocalReplica remove(long callbackId) {
        return running.remove(callbackId);
    }

    /** Cancels the replica's running {@code prepare}, if it has one. Idempotent. */
    void cancelPrepare(LocalReplica replica) {
        if (replica.call() instanceof Callback.Prepare prepare
                && prepare.preparation().cancel()) {
            outputs.cancel(prepare);
        }
    }

    /** For a broker that is leaving, and starts no further {@code prepare}. */
    void cancelAllPrepares() {
        if (!cancelledAll) {
            cancelledAll = true;
            List.copyOf(running.values()).forEach(this::cancelPrepare);
        }
    }

    int running() {
        return running.size();
    }
}
