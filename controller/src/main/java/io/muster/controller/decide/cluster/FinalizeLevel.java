package io.muster.controller.decide.cluster;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.FormatLevelRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.Feature;
import io.muster.metadata.record.LogCodec;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.FinalizeFeaturesRequest;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * An operator raises the format level of the log. Until then, everything is written so that the older version can read it, and going back
 * to that is starting it. From then on, a node that cannot read the level is refused, so this is refused while there is one.
 *
 * @param request the level
 * @param software what the nodes can read
 */
public record FinalizeLevel(FinalizeFeaturesRequest request, ClusterSoftware software)
        implements AdminCommand<ChangeReply> {
    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        int now = image.formatLevel();
        int level = level();
        if (level < LogCodec.FIRST_LEVEL || level > LogCodec.NEWEST_LEVEL) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "There is no format level " + level + " in the controller's version; it supports "
                            + LogCodec.FIRST_LEVEL + " to " + LogCodec.NEWEST_LEVEL + ".");
        }
        if (level < now) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The cluster is at format level " + now + " and cannot be downgraded to " + level + ".");
        }
        if (level == now) {
            return OperatorDecision.nothing("The cluster is already at format level " + now);
        }
        List<String> obstacles = software.obstacles(image, level);
        if (!obstacles.isEmpty()) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Format level " + level + " cannot be finalized yet. " + String.join(" ", obstacles));
        }
        return OperatorDecision.of(
                "The format level is " + level + " (was " + now + "): " + brings(now, level), List.of(record(level)));
    }

    /** The requested level; by default the newest. */
    public int level() {
        return request.getFormatLevel() == 0 ? LogCodec.NEWEST_LEVEL : request.getFormatLevel();
    }

    private static String brings(int from, int to) {
        return Arrays.stream(Feature.values())
                .filter(feature -> feature.level() > from && feature.level() <= to)
                .map(Feature::meaning)
                .collect(Collectors.joining("; "));
    }

    /** The fact that the log is written at {@code level} from this batch on. */
    static Record record(int level) {
        return Record.newBuilder()
                .setFormatLevel(FormatLevelRecord.newBuilder().setLevel(level))
                .build();
    }
}
