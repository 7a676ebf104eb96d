package io.muster.controller.placement.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import org.junit.jupiter.api.Test;

/** The load of each broker is its share, whatever the partitions of a resource weigh. */
class WeightsTest {
    private final Decider decider = Decider.cluster(6);

    private void create(String name, int partitions, int replicas, int weight) {
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(replicas)
                .setWeight(weight)
                .build()));
    }

    private double load(int broker) {
        MetadataImage image = decider.image();
        double load = 0;
        for (Resource resource : image.resources()) {
            load += image.work(broker).replicasIn(resource) * resource.policy().weight() / 100.0;
        }
        return load;
    }

    @Test
    void aBrokerWithAHeavyPartitionHasFewerLightOnes() {
        create("heavy", 3, 1, 10_000);
        create("light", 600, 1, 100);
        for (int id = 1; id <= 6; id++) {
            assertThat(load(id)).isBetween(149.0, 151.0);
        }
        assertThat(decider.settle()).as("new ones are placed like that at once").isLessThanOrEqualTo(1);
    }

    @Test
    void whatBecomesHeavyMakesOthersMove() {
        create("a", 6, 2, 100);
        create("b", 300, 2, 100);
        create("c", 9, 1, 100);
        decider.settle();
        decider.run(AlterResource.of(
                AlterResourceRequest.newBuilder().setName("c").setWeight(3_000).build()));
        decider.settle();
        for (int id = 1; id <= 6; id++) {
            assertThat(load(id)).isBetween(145.0, 149.0);
        }
    }

    @Test
    void replicasFindPlacesBesideWhatFillsABroker() {
        create("heavy", 1, 1, 1_000_000);
        create("everywhere", 10, 6, 100);
        decider.kill(2);
        decider.settle();
        for (int id = 1; id <= 6; id++) {
            assertThat(decider.replicas(id)).isBetween(10, 11);
        }
    }
}
