package io.muster.controller.decide.operation;

import static io.muster.controller.decide.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.error.ErrorCode;
import io.muster.log.v1.BrokerTraitsRecord;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.ImageLoader;
import io.muster.metadata.image.ImageWriter;
import io.muster.rpc.v1.SetBrokerTraitsRequest;
import org.junit.jupiter.api.Test;

class SetTraitsTest {
    private final Decider decider = Decider.cluster(3);

    private static BrokerTraitsRecord.Builder of(int id) {
        return BrokerTraitsRecord.newBuilder().setBrokerId(id);
    }

    private static SetTraits set(BrokerTraitsRecord.Builder traits) {
        return new SetTraits(
                SetBrokerTraitsRequest.newBuilder().setTraits(traits).build());
    }

    @Test
    void anotherCapacityMovesWorkAndOutlivesARestart() {
        decider.create("orders", 40, 1);
        assertThat(decider.run(set(of(3).setCapacity(200))).getMessage()).isEqualTo("Broker 3 now uses capacity 200");
        decider.settle();
        assertThat(decider.replicas(3)).isEqualTo(20);
        decider.run(set(of(3).setRack("b")));
        decider.fence(3, CauseKind.SESSION_TIMEOUT);
        decider.join(Decider.record(3, "a", 50, "again").toBuilder()
                .setDirectoryId("directory-3")
                .setStartNumber(2)
                .build());
        assertThat(decider.broker(3).capacity()).isEqualTo(200);
        assertThat(decider.broker(3).rack()).isEqualTo("b");

        ImageLoader loader = new ImageLoader(ImageWriter.header(decider.image()));
        ImageWriter.write(decider.image(), loader::add);
        assertThat(loader.finish().broker(3)).contains(decider.broker(3));

        decider.run(new SetTraits(SetBrokerTraitsRequest.newBuilder()
                .setTraits(of(3))
                .setReset(true)
                .build()));
        assertThat(decider.broker(3).capacity()).isEqualTo(50);
        assertThat(decider.broker(3).rack()).isEqualTo("a");
    }

    @Test
    void tagsAreReplacedNotAdded() {
        decider.run(set(of(1).setTags(BrokerTraitsRecord.Tags.newBuilder().putTags("disk", "ssd"))));
        decider.run(set(of(1).setTags(BrokerTraitsRecord.Tags.newBuilder().putTags("zone", "x"))));
        assertThat(decider.broker(1).tags()).containsOnlyKeys("zone");
    }

    @Test
    void whatMakesNoSenseIsRefused() {
        assertRefused(decider, set(of(9).setCapacity(1)), ErrorCode.NOT_FOUND, "There is no broker 9");
        assertRefused(decider, set(of(1).setCapacity(0)), ErrorCode.INVALID_ARGUMENT, "capacity 0 is outside 1 to");
        assertRefused(decider, set(of(1)), ErrorCode.INVALID_ARGUMENT, "names nothing to set");
        long offset = decider.image().nextOffset();
        decider.run(new SetTraits(SetBrokerTraitsRequest.newBuilder()
                .setTraits(of(1))
                .setReset(true)
                .build()));
        assertThat(decider.image().nextOffset()).isEqualTo(offset);
    }
}
