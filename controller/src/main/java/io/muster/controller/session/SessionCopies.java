package io.muster.controller.session;

import io.muster.controller.decide.handover.CorrectReplicas;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CopyUpdate;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The copy reports of one session. Its heartbeats write them one at a time; any thread may read. */
final class SessionCopies {
    private static final int CORRECTIONS_AT_ONCE = 10_000;

    private record Key(long resourceId, int partition) {}

    private final Map<Key, CopyReport> reports = new ConcurrentHashMap<>();
    /** The reports that may still contradict the image. */
    private final Map<Key, CopyReport> unchecked = new LinkedHashMap<>();

    /** By resource id: the highest stored partition that the image lacked. */
    private final Map<Long, Integer> highestUnknown = new ConcurrentHashMap<>();

    private volatile long offset;
    private volatile boolean isExhaustive;

    /** Reports of unknown partitions are not kept, which bounds the memory. */
    void add(MetadataImage image, CopyUpdate update) {
        for (CopyReport report : update.getReportsList()) {
            Key key = new Key(report.getResourceId(), report.getPartition());
            if (report.getPresence() == CopyReport.Presence.WITHDRAWN
                    || image.partition(key.resourceId(), key.partition()).isEmpty()) {
                reports.remove(key);
                unchecked.remove(key);
                if (report.getPresence() == CopyReport.Presence.STORED
                        && image.resource(key.resourceId()).isPresent()) {
                    highestUnknown.merge(key.resourceId(), key.partition(), Math::max);
                }
            } else {
                reports.put(key, report);
                unchecked.put(key, report);
            }
        }
        isExhaustive = update.getExhaustive();
        offset = update.getOffset();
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

    boolean storesBeyond(Resource resource) {
        return highestUnknown.getOrDefault(resource.id(), -1) >= resource.partitions();
    }

    boolean isExhaustive() {
        return isExhaustive;
    }

    @Nullable
    CopyReport of(PartitionState partition) {
        return reports.get(new Key(partition.resource().id(), partition.partition()));
    }
}
