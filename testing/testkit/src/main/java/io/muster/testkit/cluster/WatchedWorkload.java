package io.muster.testkit.cluster;

import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Preparation;
import io.muster.agent.ReplicaView;
import io.muster.agent.Workload;
import io.muster.agent.work.Forwarding;
import io.muster.agent.work.Restricted;
import io.muster.agent.work.TestWorkload;
import io.muster.metadata.image.broker.HandledResources;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Passes every call on to the workload of the test, and knows what that leads. Thread-safe. */
final class WatchedWorkload implements Forwarding, TestWorkload {
    private final Workload workload;
    private final Map<Partition, Ownership> led = new ConcurrentHashMap<>();

    WatchedWorkload(Workload workload) {
        this.workload = workload;
    }

    /** The ownerships whose {@code lead} has returned, until their {@code release}. */
    Stream<Ownership> led() {
        return led.values().stream();
    }

    @Override
    public void prepare(Partition partition) throws Exception {
        workload.prepare(partition);
    }

    @Override
    public @Nullable CompletionStage<?> prepareAsync(Preparation preparation) throws Exception {
        return workload.prepareAsync(preparation);
    }

    @Override
    public void leaseSuspended() throws Exception {
        workload.leaseSuspended();
    }

    @Override
    public void leaseResumed() throws Exception {
        workload.leaseResumed();
    }

    @Override
    public void lead(Ownership ownership) throws Exception {
        workload.lead(ownership);
        led.put(ownership.partition(), ownership);
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) throws Exception {
        led.remove(ownership.partition());
        workload.release(ownership, timeLeft);
    }

    @Override
    public void replicasChanged(ReplicaView view) throws Exception {
        workload.replicasChanged(view);
    }

    @Override
    public @Nullable LogPosition position(Partition partition) throws Exception {
        return workload.position(partition);
    }

    @Override
    public HandledResources handled() {
        return Restricted.of(workload);
    }

    @Override
    public @Nullable Workload targetOf(Partition partition) {
        return workload;
    }

    @Override
    public void beforeRelease(Ownership ownership, Duration timeLeft) throws Exception {
        workload.beforeRelease(ownership, timeLeft);
    }

    @Override
    public void propertiesChanged(Partition partition, Map<String, String> properties) throws Exception {
        workload.propertiesChanged(partition, properties);
    }

    @Override
    public void drop(Partition partition) throws Exception {
        workload.drop(partition);
    }

    @Override
    public @Nullable String unhealthyReason() {
        return workload.unhealthyReason();
    }
}
