package io.muster.testkit.invariant;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Singleton;
import io.muster.metadata.image.resource.Resource;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;

/** Invariant 2 for a broker that holds an excerpt: it agrees with the voter's image at the same offset, as far as it concerns the broker. */
final class ExcerptAgreement {
    private final Tally tally;

    ExcerptAgreement(Tally tally) {
        this.tally = tally;
    }

    void check(int broker, MetadataImage excerpt, MetadataImage whole) {
        tally.checked(2);
        long concerning = 0;
        Set<Integer> needed = new TreeSet<>(Set.of(broker));
        for (Resource resource : whole.resources()) {
            for (int p = 0; p < resource.partitions(); p++) {
                PartitionState state = whole.partitionAt(resource.slotOf(p));
                if (state.concerns(broker)) {
                    concerning++;
                    check(broker, state, excerpt, whole);
                    if (Singleton.is(resource)) {
                        whole.brokers().forEach(each -> needed.add(each.id()));
                    } else if (resource.isReplicated()) {
                        Arrays.stream(state.replicas()).forEach(needed::add);
                        needed.add(state.releasing());
                    }
                }
            }
        }
        if (excerpt.partitionCount() != concerning) {
            throw tally.broken(
                    2,
                    "broker " + broker + " holds " + excerpt.partitionCount() + " partitions, and " + concerning
                            + " concern it");
        }
        excerpt.brokers().forEach(known -> needed.add(known.id()));
        for (int id : needed) {
            if (!excerpt.broker(id).equals(whole.broker(id))) {
                throw tally.broken(2, "broker " + broker + " knows broker " + id + " as " + excerpt.broker(id));
            }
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
}
