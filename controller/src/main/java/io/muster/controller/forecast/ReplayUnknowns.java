package io.muster.controller.forecast;

import static io.muster.config.ControllerKeys.FLAP_FREE_LOSSES;
import static io.muster.config.ControllerKeys.FLAP_WAIT_MAX_MS;
import static io.muster.config.ControllerKeys.FLAP_WAIT_MS;
import static io.muster.config.ControllerKeys.FLAP_WINDOW_MS;

import io.muster.config.BrokerKeys;
import io.muster.controller.decide.Sentences;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ReplayedOutage;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** What a replay cannot know, because the log does not hold it. Not thread-safe. */
final class ReplayUnknowns {
    private final ReplaySettings settings;
    private final TreeSet<Integer> awayBefore = new TreeSet<>();
    private boolean isShorter;
    private boolean isLonger;
    private boolean isUntold;
    private boolean hasOtherCauses;
    private boolean movesDiffer;

    ReplayUnknowns(ReplaySettings settings) {
        this.settings = settings;
    }

    /** The broker was fenced before the supposed settings came into force. */
    void wasAwayBefore(int broker) {
        awayBefore.add(broker);
    }

    void see(ReplayedOutage outage) {
        hasOtherCauses |= outage.getKind() != CauseKind.SESSION_TIMEOUT;
        movesDiffer |= outage.getWas().getReplicasMoved() != outage.getWouldBe().getReplicasMoved();
    }

    /** A moment of the time that is replayed. */
    void see(MetadataImage image) {
        long longerMs = settings.longerSilenceMs(image);
        isLonger |= longerMs > 0;
        isShorter |= longerMs < 0;
        isUntold |= image.nextOffset() > 0 && image.longestSessionTimeoutMs() == 0;
    }

    List<String> sentences() {
        List<String> sentences = new ArrayList<>();
        if (isUntold && settings.suppose(BrokerKeys.SESSION_TIMEOUT_MS)) {
            sentences.add(
                    "An older version wrote part of this log without its session timeout. Fencings in that part are replayed "
                            + "unchanged.");
        }
        if (isShorter) {
            sentences.add(
                    "Heartbeat gaps shorter than the session timeout then in effect are not in the log. An unknown number of "
                            + "them would also have fenced brokers.");
        }
        if (isLonger) {
            sentences.add(
                    "The log shows when a silent broker was unfenced, not when its heartbeats resumed, so a few more fencings "
                            + "may have been avoided.");
        }
        if (hasOtherCauses && settings.suppose(BrokerKeys.SESSION_TIMEOUT_MS)) {
            sentences.add("Fencings for reasons other than missed heartbeats are assumed to happen at the same time.");
        }
        if (settings.suppose(FLAP_FREE_LOSSES, FLAP_WINDOW_MS, FLAP_WAIT_MS, FLAP_WAIT_MAX_MS)) {
            sentences.add(
                    "The log does not show when a broker in backoff was ready, so none is assumed to return earlier than it "
                            + "did.");
        }
        if (movesDiffer) {
            sentences.add("Replicas that move back when a broker returns are not counted.");
        }
        if (!awayBefore.isEmpty()) {
            sentences.add(Sentences.begin(Sentences.brokers(awayBefore))
                    + (awayBefore.size() == 1 ? " was" : " were")
                    + " already down at the start of this period; that downtime is not evaluated.");
        }
        return sentences;
    }
}
