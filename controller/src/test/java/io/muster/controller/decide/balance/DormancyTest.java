package io.muster.controller.decide.balance;

import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.decide.operation.SetTraits;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.operation.StopCheck;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.controller.placement.election.Dormancy;
import io.muster.log.v1.BrokerTraitsRecord;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.metadata.image.resource.Reserved;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.SetBrokerTraitsRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An optional singleton among brokers that handle all resources. At first, only broker 1 has its code. */
class DormancyTest {
    private static final Map<String, String> CODE = CodeTags.of("job");

    private final Decider decider = Decider.cluster(0);

    @BeforeEach
    void createJob() {
        join(1, CODE);
        join(2, Map.of());
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("job")
                .setPartitions(1)
                .setReplicas(1)
                .putAllRequiredTags(CODE)
                .putAllProperties(Reserved.OPTIONAL_PROPERTIES)
                .build()));
    }

    private void join(int id, Map<String, String> tags) {
        decider.join(Decider.record(id, "", 100, "i" + decider.image().nextOffset()).toBuilder()
                .setWorkload(HandledResources.ALL.toRecord())
                .putAllTags(tags)
                .build());
    }

    private void kill(int id) {
        decider.kill(id);
        decider.run(new LeaseOver(decider.expiredLease(id), "it ended"));
    }

    private PartitionState job() {
        return decider.partition("job", 0);
    }

    private List<String> objections(int id) {
        return new StopCheck(decider.image(), Voters.NONE, Set.of(id), decider.context()).reasons();
    }

    @Test
    void aBrokerThatRestartsWithoutTheCodeDoesNotLeadItsReplica() {
        kill(1);
        join(1, Map.of());
        decider.settle();
        assertThat(job().leader()).isEqualTo(NONE);
        assertThat(Dormancy.partitions(decider.image())).containsExactly(job());

        join(3, CODE);
        decider.settle();
        assertThat(job().leader()).isEqualTo(3);
        assertThat(Dormancy.partitions(decider.image())).isEmpty();
    }

    /** Each applied batch counts the dormant partitions, so that must not read every job. */
    @Test
    void theImageListsAJobOnlyWhileItCouldBeDormant() {
        decider.create("orders", 4, 1);
        assertThat(decider.image().sets().maybeDormant()).isEmpty();

        kill(1);
        decider.settle();
        assertThat(decider.reloaded().sets().maybeDormant()).containsExactly(job().slot());

        decider.run(AlterResource.of(
                AlterResourceRequest.newBuilder().setName("job").setPaused(true).build()));
        assertThat(decider.image().sets().maybeDormant()).isEmpty();
        assertThat(decider.image().pausedLeaderlessCount()).isEqualTo(1);
        assertThat(decider.reloaded().pausedLeaderlessCount()).isEqualTo(1);
    }

    @Test
    void itsLastBrokerMayStopUnlessTheResourceIsRequired() {
        assertThat(objections(1)).isEmpty();

        decider.run(AlterResource.of(AlterResourceRequest.newBuilder()
                .setName("job")
                .addAllRemovedProperties(Reserved.OPTIONAL_PROPERTIES.keySet())
                .build()));
        assertThat(objections(1)).singleElement().asString().contains("job/0 would have no leader");
        kill(1);
        assertThat(Dormancy.partitions(decider.image())).isEmpty();
    }

    /** Its brokers would refuse to lead it, and the count cannot decrease again. */
    @Test
    void itCannotGrowWhetherOptionalOrNot() {
        AlterResourceRequest.Builder alter = AlterResourceRequest.newBuilder().setName("job");
        AlterResource grow = new AlterResource(alter.clone().setPartitions(2).build());
        assertThatThrownBy(() -> decider.run(grow)).hasMessageContaining("it is a singleton");

        decider.run(AlterResource.of(alter.addAllRemovedProperties(Reserved.OPTIONAL_PROPERTIES.keySet())
                .build()));
        assertThatThrownBy(() -> decider.run(grow)).hasMessageContaining("it is a singleton");
    }

    @Test
    void itCanBeDeletedOnlyWhenNoRunningBrokerHasItsCode() {
        DeleteResource delete = deletion("job");
        Set<Integer> responding = new HashSet<>(Set.of(1, 2, 3));
        decider.reports(onlyResponding(responding), CopyReports.ASSUMED);
        join(3, CODE);
        assertThatThrownBy(() -> decider.run(delete))
                .hasMessageContainingAll("brokers 1, 3", "'muster resources pause job'");

        kill(1);
        responding.remove(1);
        kill(3);
        assertThatThrownBy(() -> decider.run(delete))
                .as("a fenced process that responds")
                .hasMessageContaining("running on broker 3.");

        responding.remove(3);
        decider.run(delete);
        assertThat(decider.image().resource("job")).isEmpty();
    }

    @Test
    void anOrdinaryResourceOfAJobsNameStaysDeletable() {
        join(3, CodeTags.of("report"));
        decider.create("report", 1, 1);
        decider.release("report");
        decider.run(deletion("report"));
        assertThat(decider.image().resource("report")).isEmpty();
    }

    private static DeleteResource deletion(String name) {
        return new DeleteResource(
                DeleteResourceRequest.newBuilder().setName(name).build());
    }

    private static Evidence onlyResponding(Set<Integer> brokers) {
        return new Evidence() {
            @Override
            public boolean isResponding(int broker) {
                return brokers.contains(broker);
            }

            @Override
            public boolean confirmsCopy(PartitionState partition, int broker) {
                return brokers.contains(broker);
            }
        };
    }

    @Test
    void aRunningBrokerWithTheCodeThatMayNotLeadIsAnOutage() {
        join(3, CODE);
        start(OperationKind.DRAIN, 3);
        assertThat(objections(1)).singleElement().asString().contains("job/0 would have no leader");

        kill(1);
        assertThat(job().leader()).isEqualTo(NONE);
        assertThat(Dormancy.partitions(decider.image())).isEmpty();
    }

    private void start(OperationKind kind, int broker) {
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(kind)
                .addBrokers(broker)
                .build()));
    }

    @Test
    void aDormantReplicaDoesNotKeepItsBrokerFromBeingRemoved() {
        kill(1);
        decider.settle();
        assertThat(job().replicas()).containsExactly(1);
        decider.advance(Decider.DELAY_MS + 1);
        decider.settle();
        assertThat(job().replicas()).containsExactly(2);

        join(3, Map.of());
        start(OperationKind.DECOMMISSION, 2);
        decider.settle();
        decider.run(new AdvanceOperations());
        assertThat(decider.image().broker(2)).isEmpty();
        assertThat(job().replicas()).containsExactly(3);
        assertThat(job().leader()).isEqualTo(NONE);
    }

    private void setTags(int broker, Map<String, String> tags) {
        BrokerTraitsRecord.Builder traits = BrokerTraitsRecord.newBuilder().setBrokerId(broker);
        traits.getTagsBuilder().putAllTags(tags);
        decider.run(new SetTraits(
                SetBrokerTraitsRequest.newBuilder().setTraits(traits).build()));
    }

    @Test
    void anOperatorsTagsNeitherRemoveNorAddTheCode() {
        Map<String, String> ssd = Map.of("disk", "ssd");
        join(3, CODE);
        setTags(2, CODE);
        setTags(3, ssd);
        decider.run(AlterResource.of(AlterResourceRequest.newBuilder()
                .setName("job")
                .setRequiredTags(AlterResourceRequest.Tags.newBuilder().putAllTags(ssd))
                .build()));
        decider.settle();

        assertThat(job().leader()).isEqualTo(3);
        assertThat(job().resource().requiredTags()).containsAllEntriesOf(CODE).containsAllEntriesOf(ssd);
        assertThat(decider.broker(2).tags()).isEmpty();
    }
}
