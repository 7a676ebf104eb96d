package io.muster.metadata.image.broker;

import io.muster.log.v1.BrokerRemovedRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node id whose broker was removed from the cluster for good. A late process of it is refused.
 *
 * @param id the node id
 * @param epoch its last epoch
 * @param directories the storage directories of all brokers of this id that were removed, the last one first; they stay refused, unless one is a voter's
 * @param removedMs when the last one was removed, milliseconds since 1970
 * @param idIsFree whether another storage directory may use the id
 */
public record RemovedBroker(int id, long epoch, List<String> directories, long removedMs, boolean idIsFree) {
    /** An id that is removed more often than this is used again and again on purpose. */
    private static final int DIRECTORIES_MAX = 100;

    public RemovedBroker {
        directories = List.copyOf(directories);
    }

    /** @param earlier the last one of this id that was removed; null if there was none */
    public static RemovedBroker of(Broker broker, @Nullable RemovedBroker earlier, long nowMs) {
        List<String> directories = new ArrayList<>(List.of(broker.directoryId()));
        if (earlier != null) {
            directories.addAll(earlier.directories);
        }
        return new RemovedBroker(
                broker.id(),
                broker.epoch(),
                directories.subList(0, Math.min(directories.size(), DIRECTORIES_MAX)),
                nowMs,
                false);
    }

    public static RemovedBroker of(BrokerRemovedRecord record) {
        return new RemovedBroker(
                record.getBrokerId(),
                record.getBrokerEpoch(),
                record.getDirectoryIdsList(),
                record.getRemovedMs(),
                record.getIdIsFree());
    }

    /** True if this directory has joined again, as the one of {@code current}. */
    public boolean wasReadmitted(Optional<Broker> current, String directoryId) {
        return current.filter(broker -> broker.directoryId().equals(directoryId))
                .isPresent();
    }

    public RemovedBroker withFreeId() {
        return new RemovedBroker(id, epoch, directories, removedMs, true);
    }

    public BrokerRemovedRecord toRecord() {
        return BrokerRemovedRecord.newBuilder()
                .setBrokerId(id)
                .setBrokerEpoch(epoch)
                .addAllDirectoryIds(directories)
                .setRemovedMs(removedMs)
                .setIdIsFree(idIsFree)
                .build();
    }

    /** What an operator is told about a voter whose broker was removed. */
    public static String voterNotice(int id) {
        return "Broker " + id + " was removed from this cluster, and node " + id
                + " continues as a voter only. Keep its log.dir, and set process.roles=controller. To make it a broker again, run 'muster brokers free-id "
                + id + "' and restart it. To remove the node, run "
                + "'muster quorum remove-voter " + id
                + "' first.";
    }
}
