package io.muster.controller.decide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.operation.SetTraits;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.log.v1.BrokerTraitsRecord;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataSize;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.SetBrokerTraitsRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetadataQuotaTest {
    private final Decider decider = Decider.cluster(3);

    private static CreateResourceRequest tenant(String name) {
        var request = CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(4)
                .setReplicas(2);
        for (int i = 0; i < 30; i++) {
            request.putProperties("p" + i, "v".repeat(200));
        }
        return request.build();
    }

    private static AlterResourceRequest.Builder alter() {
        return AlterResourceRequest.newBuilder().setName("a");
    }

    private Decision<?> decide(Command<?> command, long quotaBytes) {
        return command.decide(
                decider.image(), DecisionContext.at(decider.wallMs()).withQuota(new MetadataQuota(quotaBytes, 2)));
    }

    @Test
    void everyKindOfGrowthFitsExactlyUpToTheQuota() {
        decider.run(new CreateResource(tenant("a")));
        var rack = SetBrokerTraitsRequest.newBuilder()
                .setTraits(BrokerTraitsRecord.newBuilder().setBrokerId(1).setRack("r"));
        for (Command<?> growth : List.<Command<?>>of(
                new CreateResource(tenant("b")),
                AlterResource.of(alter().setPartitions(5).setAcceptRemap(true).build()),
                AlterResource.of(alter().setReplicas(3).build()),
                AlterResource.of(alter().putProperties("new", "v").build()),
                new SetTraits(rack.build()))) {
            Decider unlimited = Decider.from(decider.image(), decider.wallMs(), PieceLimits.BYTES);
            unlimited.run(growth);
            long needed = unlimited.image().sizeBytes();
            assertThat(unlimited.reloaded().sizeBytes()).isEqualTo(needed);
            assertThat(decide(growth, needed).isEmpty()).isFalse();
            assertThatThrownBy(() -> decide(growth, needed - 1)).hasMessageContaining("heap of voter 2");
        }
    }

    @Test
    void aClusterAboveItsQuotaShrinksFailsOverReplacesBrokersAndDeletes() {
        long oneBroker = decider.image().sizeBytes() / 3;
        decider.run(new CreateResource(tenant("a")));
        for (Command<?> command : List.<Command<?>>of(
                AlterResource.of(alter().addRemovedProperties("p0").build()),
                AlterResource.of(alter().setReplicas(1).build()),
                new FenceBroker(1, decider.epoch(1), CauseKind.SESSION_TIMEOUT, "silent"),
                new RegisterBroker(Decider.record(4), false),
                AlterResource.of(alter().setPaused(true).build()),
                new DeleteResource(
                        DeleteResourceRequest.newBuilder().setName("a").build()))) {
            assertThat(decide(command, 0).isEmpty()).as(command.name()).isFalse();
            if (command instanceof DeleteResource) {
                decider.release("a");
            }
            decider.run(command);
        }
        assertThat(decider.image().sizeBytes()).isEqualTo(4 * oneBroker);
    }

    @Test
    void newBrokersAreRejectedBeyondTheirReserve() {
        assertThatThrownBy(() -> {
                    for (int id = 4; id < 200; id++) {
                        var large = new RegisterBroker(Decider.record(id, "r".repeat(15_000), 100, "i" + id), false);
                        decide(large, 0);
                        decider.run(large);
                    }
                })
                .hasMessageContaining("cannot register");
        assertThat(decider.image().brokerCount()).isGreaterThan(100);
    }

    @Test
    void aNewVoterMustHoldTheMetadataOrMatchTheSmallestVoter() {
        long size = decider.image().sizeBytes();
        MetadataQuota.UNLIMITED.checkNewVoter(decider.image(), 4, 4 * size);
        MetadataQuota.ofHeap(size, 1).checkNewVoter(decider.image(), 4, size);
        assertThatThrownBy(() -> MetadataQuota.UNLIMITED.checkNewVoter(decider.image(), 4, size))
                .hasMessageContaining("Node 4 cannot become a voter");
    }

    @Test
    void theWarningPrecedesTheLimit() {
        long size = decider.image().sizeBytes();
        assertThat(new MetadataQuota(size * 100 / 79, 1).warning(decider.image()))
                .isEmpty();
        assertThat(new MetadataQuota(size * 100 / 81, 1).warning(decider.image()))
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource({
        "256,1,297000,1",
        "512,1,390000,3",
        "512,1,780000,1",
        "1024,1,1760000,1",
        "2048,1,2000000,3",
        "512,100000,1,3"
    })
    void documentedSizesStayBelowTheWarning(long heapMb, int resources, int partitions, int replicas) {
        decider.create("tenant-100000", 1, replicas);
        long each =
                MetadataSize.of(decider.partition("tenant-100000", 0).resource().withPartitions(partitions));
        assertThat(resources * each)
                .isLessThan(MetadataQuota.ofHeap(heapMb << 20, 1).bytes() * 3 / 4);
    }

    @Test
    void storedRepliesStaySmallAndRetriesGetThemWhole() {
        for (AdminCommand<CreateResourceReply> command : List.<AdminCommand<CreateResourceReply>>of(
                new CreateResource(tenant("a")),
                AlterResource.of(alter().putProperties("p0", "w").build()))) {
            var change = new AdminChange<>(
                    command,
                    ChangeOptions.newBuilder().setRequestId(command.name()).build(),
                    CreateResourceReply.class);
            CreateResourceReply first = decider.run(change);
            assertThat(first.getResource().getPropertiesCount()).isEqualTo(30);
            assertThat(decider.image().answerTo(command.name()).orElseThrow().size())
                    .isLessThan(1_024);
            assertThat(decider.run(change)).isEqualTo(first);
        }
    }

    @Test
    void aReplayNeedsRoomForASecondImage() {
        long size = decider.image().sizeBytes();
        MetadataQuota.checkReplay(decider.image(), 4 * size);
        assertThatThrownBy(() -> MetadataQuota.checkReplay(decider.image(), 2 * size))
                .hasMessageContaining("second copy");
    }
}
