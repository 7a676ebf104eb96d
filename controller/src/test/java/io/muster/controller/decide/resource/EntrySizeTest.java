package io.muster.controller.decide.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.rpc.v1.EntryRef;
import java.util.List;
import org.junit.jupiter.api.Test;

class EntrySizeTest {
    private final Decider decider = Decider.cluster(0);

    private static EntryRef entry(String name, long id) {
        return EntryRef.newBuilder().setName(name).setId(id).build();
    }

    @Test
    void theRunningSizeFollowsNewReplacedAndEndedEntries() {
        long epoch = decider.join(Decider.record(1).toBuilder()
                .setWorkload(HandledResources.ALL.toRecord())
                .build());
        long empty = decider.image().brokerBytes();

        for (EntryRef entry : List.of(entry("a", 1), entry("longer", 2), entry("a", 3))) {
            assertThat(decider.run(new EnterElection(1, epoch, entry))).isEmpty();
            assertThat(decider.image().brokerBytes())
                    .isGreaterThan(empty)
                    .isEqualTo(decider.reloaded().brokerBytes());
            assertThat(decider.reloaded().broker(1)).contains(decider.broker(1));
        }
        decider.run(new LeaveElections(1, epoch, List.of(entry("a", 3), entry("longer", 2))));

        assertThat(decider.image().brokerBytes()).isEqualTo(empty);
    }
}
