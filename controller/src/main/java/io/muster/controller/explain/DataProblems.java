package io.muster.controller.explain;

import io.muster.controller.decide.Sentences;
import io.muster.log.v1.ResourceCopies;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.TreeSet;

/** Names the data that the cluster waits for or cannot use, for its health. Stateless. */
public final class DataProblems {
    private static final int NAMED = 5;

    /** The status is read every second, so only this many partitions without a leader are searched. */
    private static final int SEARCHED = 50_000;

    private DataProblems() {}

    /** Empty unless a partition without a ready replica waits for files. */
    public static String missingFiles(MetadataImage image) {
        List<String> names = new ArrayList<>();
        Set<Integer> brokers = new TreeSet<>();
        int count = 0;
        PrimitiveIterator.OfInt slots = image.sets().leaderless();
        for (int i = 0; i < SEARCHED && slots.hasNext(); i++) {
            PartitionState state = image.partitionAt(slots.nextInt());
            if (state.missingMask() != 0 && state.readyCount() == 0 && image.mayBeLed(state)) {
                Arrays.stream(state.brokersIn(state.missingMask())).forEach(brokers::add);
                if (count++ < NAMED) {
                    names.add(state.name());
                }
            }
        }
        return count == 0
                ? ""
                : "The files of " + Sentences.some(names, count) + " are missing on "
                        + Sentences.first(NAMED, "broker", brokers)
                        + ", where the last complete replicas were. Check the data paths and mounts there, and restart. Start the brokers that are"
                        + " down, or remove those that are retired. Service then resumes automatically; if the files are lost, run an unclean election.";
    }

    /** Empty unless a broker keeps forgotten copies. */
    public static String forgottenCopies(MetadataImage image) {
        Set<String> names = new TreeSet<>();
        Set<Integer> brokers = new TreeSet<>();
        for (Broker broker : image.brokers()) {
            for (ResourceCopies copies : broker.inventory().getForgottenList()) {
                brokers.add(broker.id());
                names.add(copies.getResource());
            }
        }
        return brokers.isEmpty()
                ? ""
                : "Data of " + Sentences.first(NAMED, names) + " on "
                        + Sentences.first(NAMED, "broker", brokers)
                        + " is from lost history or another metadata log. Muster neither uses nor overwrites it; each broker's log lists the"
                        + " partitions. Stop the broker, move that data away, and start it again.";
    }
}
