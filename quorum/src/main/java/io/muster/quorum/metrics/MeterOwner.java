package io.muster.quorum.metrics;

import io.micrometer.core.instrument.Tags;
import org.apache.ratis.metrics.MetricRegistryInfo;

/**
 * Whom some metrics of Ratis are about.
 *
 * @param raftId of the voter
 * @param group its Raft group, as Ratis writes it; empty where Ratis names none
 */
record MeterOwner(String raftId, String group) {

    static MeterOwner of(MetricRegistryInfo info) {
        String prefix = info.getPrefix();
        return new MeterOwner(
                prefix.replaceFirst("[@_].*", ""), prefix.contains("@") ? prefix.replaceFirst(".*@", "") : "");
    }

    boolean isPartOf(MeterOwner voter) {
        return raftId.equals(voter.raftId) && (group.isEmpty() || group.equals(voter.group));
    }

    Tags tags() {
        return group.isEmpty() ? Tags.of("voter", raftId) : Tags.of("voter", raftId, "group", group);
    }
}
