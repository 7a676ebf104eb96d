package io.muster.bench.placement;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.balance.ReportLoads;
import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.forecast.InstantBrokers;
import io.muster.controller.placement.AllocationLimits;
import io.muster.controller.placement.rules.ReplacementDelay;
import io.muster.log.v1.Batch;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.PartitionChange;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.record.LogCodec;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.LoadReport;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * A controller without log or network, whose moves are counted, and the agents of its brokers, which do at once what they are asked.
 * Begins at any image. Not thread-safe.
 */
final class MeasuredCluster {
    private static final long REPLACEMENT_DELAY_MS = 300_000;

    private final AllocationLimits limits;
    private final List<List<Member>> memberships = new ArrayList<>();
    private MetadataImage image;
    private long clockMs;
    private long starts;
    private long copies;

    /** @param movesMax most partitions that may move at once */
    MeasuredCluster(MetadataImage image, int movesMax) {
        this.image = image;
        this.limits = new AllocationLimits(movesMax, Integer.MAX_VALUE, new ReplacementDelay(REPLACEMENT_DELAY_MS));
        this.clockMs = image.clockMs() + 1000;
        memberships.add(members());
    }

    /** Brokers 1 to {@code brokers} without work. */
    static MetadataImage ofBrokers(int brokers, Layout layout) {
        MeasuredCluster cluster = new MeasuredCluster(MetadataImage.EMPTY, 1);
        cluster.run(new Bootstrap("measured"));
        for (int id = 1; id <= brokers; id++) {
            cluster.join(layout.member(id));
        }
        return cluster.image;
    }

    MetadataImage image() {
        return image;
    }

    /** How many replicas brokers have gained; one that moves twice counts twice. */
    long copies() {
        return copies;
    }

    /** The brokers that had a share of the work, at the beginning and whenever the cluster came to rest. */
    List<List<Member>> memberships() {
        return memberships;
    }

    private <R> R run(Command<R> command) {
        return command.decideAll(this::image, DecisionContext.at(clockMs).withLimits(limits), this::apply);
    }

    private void apply(Decision<?> decision) {
        if (decision.isEmpty()) {
            return;
        }
        Applied applied = image.apply(Batch.newBuilder()
                .setControllerEpoch(1)
                .setBaseOffset(image.nextOffset())
                .setTimestampMs(clockMs)
                .setClockMs(clockMs)
                .setCause(decision.cause())
                .addAllRecords(decision.records())
                .build());
        applied.delta().partitions().forEach(this::countCopies);
        image = applied.after();
    }

    private void countCopies(PartitionChange change) {
        PartitionState before = change.before();
        PartitionState after = change.after();
        if (before != null && after != null) {
            for (int i = 0; i < after.replicaCount(); i++) {
                copies += before.hasReplica(after.replica(i)) ? 0 : 1;
            }
        }
    }

    /** A process of a broker starts: of a new one, or of one that was fenced. */
    void join(Member member) {
        int id = member.id();
        long epoch = run(new RegisterBroker(
                Registration.newBuilder()
                        .setBrokerId(id)
                        .setIncarnation("incarnation-" + id + "-" + image.nextOffset())
                        .setStartNumber(image.nextOffset() + ++starts)
                        .setDirectoryId("directory-" + id)
                        .setHost("127.0.0.1")
                        .setPort(9000)
                        .setRack(member.rack())
                        .setCapacity(member.capacity())
                        .setMinFormatLevel(1)
                        .setMaxFormatLevel(LogCodec.NEWEST_LEVEL)
                        .build(),
                false));
        run(new UnfenceBroker(id, epoch, "it is caught up and ready"));
    }

    void die(int id) {
        run(new FenceBroker(id, epoch(id), CauseKind.SESSION_TIMEOUT, "no heartbeat for 3000 ms"));
    }

    void report(int id, List<LoadReport> loads) {
        run(new ReportLoads(id, epoch(id), loads));
    }

    void begin(OperationKind kind, int id) {
        run(new StartOperation(
                StartOperationRequest.newBuilder().setKind(kind).addBrokers(id).build()));
    }

    void create(String name, int partitions, int replicas, StateKind state) {
        run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(replicas)
                .setStateKind(state)
                .build()));
    }

    /** Who is away is away for longer than its place is kept. */
    void waitForReplacement() {
        clockMs += 2 * REPLACEMENT_DELAY_MS;
    }

    /** Lets balance, operations and agents work until nothing changes any more. */
    void settle() {
        boolean changed = true;
        while (changed) {
            agentsWork();
            changed = run(new Balance(limits.movesInFlightMax(), REPLACEMENT_DELAY_MS)) > 0;
            if (!image.operations().open().isEmpty()) {
                changed |= run(new AdvanceOperations()) > 0;
            }
        }
        memberships.add(members());
    }

    /** The brokers that have a share of the work. */
    List<Member> members() {
        List<Member> members = new ArrayList<>();
        for (Broker broker : image.brokers()) {
            if (broker.isUnfenced() && !broker.isCordoned()) {
                members.add(new Member(broker.id(), broker.rack(), broker.capacity()));
            }
        }
        return members;
    }

    private void agentsWork() {
        InstantBrokers brokers = new InstantBrokers(this::image, this::run);
        while (brokers.work()) {
            // one step enables the next
        }
    }

    private Broker broker(int id) {
        return image.broker(id).orElseThrow();
    }

    private long epoch(int id) {
        return broker(id).epoch();
    }
}
