package io.muster.controller.decide.copies;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.PieceLimits;
import io.muster.controller.decide.cluster.BeginGeneration;
import io.muster.controller.decide.handover.CorrectReplicas;
import io.muster.controller.decide.handover.ElectLeader;
import io.muster.controller.decide.handover.ReassignPartition;
import io.muster.controller.decide.handover.ReportLostReplicas;
import io.muster.controller.decide.handover.ReportReady;
import io.muster.controller.decide.handover.ReportWritten;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.LostReplica;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.List;
import java.util.stream.IntStream;

/** A {@link Decider} with the durable resource "d", and the events that concern its data. */
final class DurableCluster {
    Decider decider;
    private int starts;

    DurableCluster(int brokers, int partitions, int replicas) {
        this(brokers, partitions, replicas, FailurePolicy.newBuilder());
    }

    DurableCluster(int brokers, int partitions, int replicas, FailurePolicy.Builder failures) {
        this(Decider.cluster(brokers), partitions, replicas, failures);
    }

    DurableCluster(Decider decider, int partitions, int replicas, FailurePolicy.Builder failures) {
        this.decider = decider;
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("d")
                .setPartitions(partitions)
                .setReplicas(replicas)
                .setStateKind(StateKind.STATE_DURABLE)
                .setFailures(failures)
                .build()));
        decider.settle();
    }

    /** With three replicas and a minimum of two. */
    static DurableCluster replicated(int brokers, int partitions) {
        return new DurableCluster(
                brokers,
                partitions,
                3,
                FailurePolicy.newBuilder().setReplicated(true).setMinReady(2));
    }

    /** A broker without a replica of the first partition. */
    int spare() {
        return IntStream.iterate(1, id -> id + 1)
                .filter(id -> !at(0).hasReplica(id))
                .findFirst()
                .orElseThrow();
    }

    /** Sends a copy report about the first partition. */
    boolean report(int id, CopyReport.Builder report) {
        return decider.run(new CorrectReplicas(
                id,
                decider.epoch(id),
                List.of(report.setResourceId(at(0).resource().id()).build())));
    }

    PartitionState at(int partition) {
        return decider.partition("d", partition);
    }

    void kill(int... brokers) {
        for (int id : brokers) {
            decider.kill(id);
        }
    }

    /** The same process is back. */
    void unfence(int id) {
        decider.run(new UnfenceBroker(id, decider.epoch(id), "it is back"));
    }

    void restart(int id) {
        start(id, decider.broker(id).directoryId());
    }

    void startBlank(int id) {
        start(id, "blank-" + starts);
    }

    private void start(int id, String directory) {
        decider.advance(3_600_000); // past any back-off for flapping
        decider.join(Decider.record(id, "", 100, "start-" + starts++).toBuilder()
                .setDirectoryId(directory)
                .build());
    }

    void restore(MetadataImage backup) {
        long generation = Generation.of(decider.image().nextOffset()) + 1;
        decider = Decider.from(
                Generation.begin(generation, backup, backup.clusterId()), decider.wallMs(), PieceLimits.BYTES);
        decider.run(new BeginGeneration());
    }

    PartitionRefs.Builder refs(int partition) {
        return PartitionRefs.newBuilder()
                .setResourceId(at(partition).resource().id())
                .addPartitions(partition);
    }

    boolean ready(int id, int partition, long preparedAt) {
        return ready(id, refs(partition).addLeaderEpochs(preparedAt));
    }

    boolean ready(int id, PartitionRefs.Builder refs) {
        return decider.run(new ReportReady(id, decider.epoch(id), List.of(refs.build()), List.of()));
    }

    boolean prepareFails(int id, int partition) {
        return decider.run(new ReportReady(
                id, decider.epoch(id), List.of(), List.of(refs(partition).build())));
    }

    /** Broker 1 reports a write of the first partition. */
    boolean written(long leaderEpoch) {
        return decider.run(new ReportWritten(
                1,
                decider.epoch(1),
                List.of(refs(0).addLeaderEpochs(leaderEpoch).build())));
    }

    /** A new process registers, and stays fenced. */
    void register(Registration process) {
        decider.run(new RegisterBroker(process, false));
    }

    /** Declares that the broker has lost its data of the first partition; the acknowledged offset. */
    long loseData(int id) {
        LostReplica lost = LostReplica.newBuilder()
                .setResourceId(at(0).resource().id())
                .setReason("bad checksum")
                .build();
        return decider.run(new ReportLostReplicas(id, decider.epoch(id), List.of(lost)));
    }

    String reassign(int partition, Integer... brokers) {
        return decider.run(new ReassignPartition(ReassignPartitionRequest.newBuilder()
                        .setResource("d")
                        .setPartition(partition)
                        .addAllReplicas(List.of(brokers))
                        .build()))
                .getMessage();
    }

    static ElectLeaderRequest.Builder unclean(int partition) {
        return ElectLeaderRequest.newBuilder()
                .setResource("d")
                .setPartition(partition)
                .setUnclean(true);
    }

    String elect(ElectLeaderRequest.Builder request) {
        return decider.run(new ElectLeader(request.build())).getMessage();
    }

    void pause(boolean paused) {
        alter(AlterResourceRequest.newBuilder().setPaused(paused));
    }

    void allowUncleanElections() {
        alter(AlterResourceRequest.newBuilder()
                .setFailures(FailurePolicy.newBuilder().setUncleanElection(true)));
    }

    void alter(AlterResourceRequest.Builder request) {
        decider.run(AlterResource.of(request.setName("d").build()));
    }

    void start(OperationKind kind, int broker, boolean acceptsLoss) {
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(kind)
                .addBrokers(broker)
                .setAcceptsLoss(acceptsLoss)
                .build()));
    }
}
