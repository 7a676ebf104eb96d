package io.muster.controller.duties;

import io.muster.log.v1.Record;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.Suspect;
import java.util.function.Supplier;

/** Tells operators of partitions that owner after owner fails to lead, parked or not. */
final class ParkingLog {
    private static final SafeLogger LOG = SafeLogger.of(ParkingLog.class);

    private final Supplier<DutySettings> settings;

    ParkingLog(Supplier<DutySettings> settings) {
        this.settings = settings;
    }

    void onApplied(Applied applied) {
        for (Record record : applied.batch().getRecordsList()) {
            if (record.hasSuspect()) {
                tell(Suspect.of(record.getSuspect()), applied.after());
            }
        }
    }

    private void tell(Suspect suspect, MetadataImage image) {
        int owners = settings.get().parking().owners();
        if (suspect.strikes() < owners) {
            return;
        }
        PartitionState state = image.partitionAt(suspect.slot());
        String name = state.name();
        if (suspect.parked()) {
            LOG.error(
                    "{} is parked: {} owners in a row failed to lead it. It has no leader until 'muster partitions release "
                            + "{}'. The last failure: {}",
                    name,
                    suspect.strikes(),
                    name,
                    suspect.reason());
        } else if (suspect.strikes() == owners) {
            LOG.error(
                    "{} owners in a row failed to lead {}. It is not parked, because other partitions fail too ({} are"
                            + " parked): look for a common cause. The last failure: {}",
                    suspect.strikes(),
                    name,
                    image.parkedCount(),
                    suspect.reason());
        }
    }
}
