package io.muster.controller.session;

import io.muster.controller.decide.copies.RecordInventory;
import io.muster.controller.decide.handover.CorrectReplicas;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CopyUpdate;
import io.muster.text.OneLine;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The copy reports of one session. Its heartbeats write them one at a time; any thread may read. */
final class SessionCopies {
    private static final int CORRECTIONS_AT_ONCE = 10_000;
    private static final int NAME_CHARS_MAX = 255;

    private record Key(long resourceId, int partition) {}

    private final Map<Key, CopyReport> reports = new ConcurrentHashMap<>();
    /** The reports that may still contradict the image. */
    private final Map<Key, CopyReport> unchecked = new LinkedHashMap<>();

    private final UnlistedCopies unlisted = new UnlistedCopies();

    private boolean hasOtherLogDir;

    private volatile long offset;
    private volatile boolean isExhaustive;

    /** Of unknown partitions only the names are kept, which bounds the memory. */
    void add(MetadataImage image, CopyUpdate update) {
        hasOtherLogDir = update.getOtherLogDir();
        for (CopyReport report : update.getReportsList()) {
            updateUnlisted(image, report);
            Key key = new Key(report.getResourceId(), report.getPartition());
            if (report.getPresence() == CopyReport.Presence.WITHDRAWN
                    || image.partition(key.resourceId(), key.partition()).isEmpty()) {
                reports.remove(key);
                unchecked.remove(key);
            } else {
                reports.put(key, report);
                unchecked.put(key, report);
            }
        }
        isExhaustive = update.getExhaustive();
        offset = update.getOffset();
    }

    private void updateUnlisted(MetadataImage image, CopyReport report) {
        long resourceId = report.getResourceId();
        String name = OneLine.of(report.getResource(), NAME_CHARS_MAX);
        boolean mayBeForgotten = hasOtherLogDir || Generation.of(resourceId) != Generation.of(image.nextOffset());
        if (mayBeForgotten && !name.isEmpty() && report.getPresence() == CopyReport.Presence.STORED) {
            unlisted.add(name, resourceId, report.getPartition());
        } else {
            unlisted.remove(resourceId, report.getPartition());
        }
    }

    /** The change of the broker's inventory that its reports call for. */
    Optional<RecordInventory> inventoryChange(MetadataImage image, Broker broker) {
        return RecordInventory.mayChange(image, broker, hasOtherLogDir) && isCompleteFor(image)
                ? Optional.of(new RecordInventory(broker.id(), broker.epoch(), unlisted.toList(), hasOtherLogDir))
                        .filter(change -> change.isNeeded(image, broker))
                : Optional.empty();
    }

    /** True while the broker must stay fenced, because it could be given a replica in the place of a forgotten copy. */
    boolean awaitsInventory(MetadataImage image, Broker broker) {
        return RecordInventory.mayChange(image, broker, hasOtherLogDir)
                && (!isCompleteFor(image) || inventoryChange(image, broker).isPresent());
    }

    /** The first reports that contradict the image. */
    List<CopyReport> corrections(MetadataImage image, int broker) {
        List<CopyReport> needed = new ArrayList<>();
        Iterator<CopyReport> each = unchecked.values().iterator();
        while (each.hasNext() && needed.size() < CORRECTIONS_AT_ONCE) {
            CopyReport report = each.next();
            if (CorrectReplicas.isNeeded(image, broker, report)) {
                needed.add(report);
            } else if (!report.getAwaitsCorrection()) {
                each.remove();
            }
        }
        return needed;
    }

    boolean isCompleteFor(MetadataImage image) {
        long reported = offset;
        return reported > 0 && Generation.of(reported) == Generation.of(image.nextOffset());
    }

    boolean stores(String resource, int from) {
        return unlisted.contains(resource, from);
    }

    boolean isExhaustive() {
        return isExhaustive;
    }

    @Nullable
    CopyReport of(PartitionState partition) {
        return reports.get(new Key(partition.resource().id(), partition.partition()));
    }
}
