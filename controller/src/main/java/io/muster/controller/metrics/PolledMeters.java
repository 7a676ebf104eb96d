package io.muster.controller.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.controller.placement.election.DormantSlots;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.log.v1.BrokerState;
import io.muster.metadata.image.MetadataImage;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The meters that each scrape reads from the controller. */
record PolledMeters(MeterRegistry registry, ControllerRuntime controller) {
    void register() {
        gauge("muster.controller.active", "1 while this node is the controller", u -> u.isActive() ? 1 : 0);
        gauge("muster.controller.epoch", "Epoch in which this node is the controller; 0 when it is not", u ->
                (double) u.epoch());
        gauge("muster.event.queue.size", "Commands queued for a decision", u -> u.queueSize());
        gauge("muster.metadata.offset", "Next offset of this node's committed image", u ->
                (double) u.image().nextOffset());
        gauge(
                "muster.fencing.held",
                "1 during a fencing hold: too many brokers failed at once, so new copies wait until the others are stable",
                u -> u.liveness().failures().hold().isActive() ? 1 : 0);
        gauge(
                "muster.fencing.held.brokers",
                "Brokers that look dead and are not fenced yet during a fencing hold",
                u -> u.liveness().failures().hold().failing().size());
        gauge(
                "muster.brokers.unreachable",
                "Brokers with a session that the controller cannot reach at their advertised address; alert on it: "
                        + "detecting their death takes the full session timeout",
                u -> u.liveness().unreachableAddresses());
        gauge(
                "muster.commit.wait.seconds",
                "How long the oldest uncommitted log entry has waited; 0 except on the controller",
                u -> u.commitWaitNs(System.nanoTime()) / 1e9);
        gauge(
                "muster.lease.links.broken",
                "Pairs of a running broker and a running voter that its lease requests do not reach; 0 except on the controller",
                u -> u.liveness().brokenLinks(System.nanoTime()).size());
        gauge(
                "muster.lease.reports.missing",
                "Running voters whose lease reports do not reach the controller; 0 except on the controller",
                u -> u.runningVotersWithoutReport(System.nanoTime()).size());
        counter("muster.heartbeats", "Heartbeats received", u -> u.liveness().heartbeats());
        counter(
                "muster.lease.renewals",
                "Lease requests that this voter granted",
                u -> u.liveness().leaseRenewals());
        counter(
                "muster.barriers",
                "Barriers appended to the log",
                u -> u.liveness().barriers());
        for (BrokerState state :
                List.of(BrokerState.FENCED, BrokerState.UNFENCED, BrokerState.STOPPING, BrokerState.FENCING)) {
            Gauge.builder(
                            "muster.brokers",
                            controller,
                            u -> u.image()
                                    .brokerStream()
                                    .filter(broker -> broker.state() == state)
                                    .count())
                    .tag("state", ControllerMetrics.lower(state))
                    .description("Registered brokers by state")
                    .register(registry);
        }
        partitions("all", i -> i.partitionCount());
        ScrapedCounts observed = new ScrapedCounts(controller, registry.config().clock());
        partitions(
                "leaderless",
                i -> Math.max(
                        0,
                        i.sets().leaderlessCount()
                                - new DormantSlots(i).restingCount()
                                - observed.of(i).getWaiting()));
        partitions("waiting", i -> observed.of(i).getWaiting());
        partitions("paused", i -> new DormantSlots(i).restingCount());
        partitions("unsettled", i -> i.sets().unsettledCount());
        partitions("not_preferred", i -> i.sets().notPreferredCount());
        partitions("not_ready", i -> new DormantSlots(i).notReadyCount());
        partitions(
                "unserved", i -> observed.of(i).getUnserved() - observed.of(i).getWaiting());
        partitions("unknown", i -> observed.of(i).getUnknown());
        partitions("failing", i -> observed.of(i).getFailing());
        partitions("stuck", i -> observed.of(i).getStuck());
        partitions("under_replicated", i -> observed.of(i).getUnderReplicated());
        partitions("below_min_ready", i -> i.sets().belowMinReadyCount());
        partitions("parked", i -> i.parkedCount());
        partitions("suspected", i -> i.suspectCount());
        counter(
                "muster.unserved.partition.seconds",
                "Time that partitions were unserved, summed over partitions; sum it over all voters",
                u -> u.unservedTime().partitionSeconds());
        gauge(
                "muster.brokers.up",
                "Unfenced brokers that have sent this controller a heartbeat within the lease duration",
                u -> u.observe(u.image()).brokersUp());
        gauge(
                "muster.brokers.departed",
                "Fenced brokers that have stopped gracefully and will be forgotten; no partition waits for their data",
                u -> u.observe(u.image()).brokersDeparted());
        gauge(
                "muster.brokers.refused",
                "Brokers whose registration this controller has rejected within the last minute",
                u -> u.observed().refusedBrokers(System.nanoTime()).size());
        gauge("muster.metadata.size.bytes", "Estimated heap that resources and brokers take on each voter", u ->
                (double) u.image().sizeBytes());
        gauge(
                "muster.metadata.quota.bytes",
                "Size beyond which metadata growth is rejected; it follows from the smallest voter's heap",
                u -> (double) u.quota().bytes());
        gauge("muster.checkpoints.size.bytes", "Estimated heap that checkpoints take on each voter", u ->
                (double) u.image().checkpoints().sizeBytes());
        gauge("muster.checkpoints.quota.bytes", "Size beyond which a first or a larger checkpoint is rejected", u ->
                (double) u.quota().checkpointBytes());
        gauge("muster.resources", "Resources", u -> u.image().resourceCount());
    }

    private void partitions(String state, ToDoubleFunction<MetadataImage> count) {
        Gauge.builder("muster.partitions", controller, u -> count.applyAsDouble(u.image()))
                .tag("state", state)
                .description(
                        "Partitions: all; leaderless; leaderless because their resource is paused or dormant; in a hand-over or move; not on "
                                + "the preferred leader; with an unready replica; under-replicated; with too few ready replicas for a write;"
                                + " parked, because successive owners failed or died leading them (alert on it: they are unserved until "
                                + "'muster partitions release'); suspected of causing such failures, including parked ones;"
                                + " unserved; waiting for a running owner in a hand-over, which counts as neither leaderless nor unserved; not known to be served; with a failing replica; with a stuck replica. Only the controller has the brokers' reports")
                .register(registry);
    }

    private void gauge(String name, String description, ToDoubleFunction<ControllerRuntime> value) {
        Gauge.builder(name, controller, value).description(description).register(registry);
    }

    private void counter(String name, String description, ToDoubleFunction<ControllerRuntime> value) {
        FunctionCounter.builder(name, controller, value)
                .description(description)
                .register(registry);
    }
}
