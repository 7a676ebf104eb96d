package io.muster.testkit.invariant;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.List;

/** Invariant 2 for a broker that holds an excerpt: it agrees with the voter's image at the same offset, as far as it concerns the broker. */
final class ExcerptAgreement {
    private final Tally tally;

    ExcerptAgreement(Tally tally) {
        this.tally = tally;
    }

    void check(int broker, MetadataImage excerpt, MetadataImage whole) {
        tally.checked(2);
        long concerning = 0;
        for (Resource resource : whole.resources()) {
            for (int p = 0; p < resource.partitions(); p++) {
                PartitionState state = whole.partitionAt(resource.slotOf(p));
                if (state.concerns(broker)) {
                    concerning++;
                    check(broker, state, excerpt, whole);
                }
            }
        }
        if (excerpt.partitionCount() != concerning) {
            throw tally.broken(
                    2,
                    "broker " + broker + " holds " + excerpt.partitionCount() + " partitions, and " + concerning
                            + " concern it");
        }
        if (!brokers(excerpt).equals(brokers(whole))) {
            throw tally.broken(2, "broker " + broker + " knows the brokers " + brokers(excerpt));
        }
    }

    private void check(int broker, PartitionState state, MetadataImage excerpt, MetadataImage whole) {
        boolean same = excerpt.partition(state.resource().id(), state.partition())
                        .filter(held -> held.isSameTo(broker, state))
                        .isPresent()
                && excerpt.suspect(state.slot()).equals(whole.suspect(state.slot()));
        if (!same) {
            throw tally.broken(2, "broker " + broker + " holds another state than " + state);
        }
    }

    private static List<Broker> brokers(MetadataImage image) {
        List<Broker> brokers = new ArrayList<>();
        image.brokers().forEach(brokers::add);
        return brokers;
    }
}
