package io.muster.controller.runtime;

import io.muster.config.ClusterKeys;
import io.muster.config.Contradiction;
import io.muster.config.Settings;
import io.muster.controller.decide.FencingLimits;
import io.muster.controller.duties.DutySettings;
import io.muster.controller.liveness.LivenessSettings;
import io.muster.controller.loop.LoopSettings;
import io.muster.controller.session.SessionSettings;
import io.muster.metadata.record.LogCodec;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * What the controller may be told: one part for each of its rooms. What an operator can configure comes from {@link
 * Settings}; each part names the keys that it uses.
 *
 * @param node what this node is configured with
 * @param sessions the part that concerns brokers' sessions
 * @param liveness the part that concerns liveness
 * @param lossLimits the thresholds of the fencing hold
 * @param duties the part that concerns the controller's duties
 * @param loop the part that concerns the decision loop; nothing an operator configures
 * @param formatLevel the level at which a new log starts; only tests lower it
 */
public record ControllerSettings(
        Settings node,
        SessionSettings sessions,
        LivenessSettings liveness,
        FencingLimits lossLimits,
        DutySettings duties,
        LoopSettings loop,
        int formatLevel) {
    /** The documented defaults. */
    public static final ControllerSettings DEFAULTS =
            inForce(Settings.DEFAULTS, Settings.DEFAULTS, LoopSettings.DEFAULTS);

    private static final long REGISTRATION_WAIT_MAX_NS = TimeUnit.SECONDS.toNanos(8);

    /** @throws io.muster.error.MusterException INVALID_ARGUMENT if the settings contradict each other */
    public static ControllerSettings of(Settings settings) {
        Contradiction.refuse(settings);
        return inForce(settings, settings, LoopSettings.fromSystemProperties());
    }

    private static ControllerSettings inForce(Settings node, Settings settings, LoopSettings loop) {
        return new ControllerSettings(
                node,
                SessionSettings.of(settings),
                LivenessSettings.of(settings),
                FencingLimits.of(settings),
                DutySettings.of(settings),
                loop,
                LogCodec.NEWEST_LEVEL);
    }

    /**
     * What is in force when the cluster has these values: they win over those of the node. The values were checked together when they were
     * set. If the configuration of this node contradicts them, they are used all the same: then every controller does the same.
     */
    ControllerSettings under(Map<String, String> cluster) {
        return inForce(node, ClusterKeys.over(node, cluster), loop).withFormatLevel(formatLevel);
    }

    /**
     * How long a new controller expects registrations of brokers that the log does not know. A resume after a restore waits for them, and must
     * complete within a client's default timeout of 10 s.
     */
    long registrationWaitNs() {
        return Math.min(liveness.sessionTimeoutNs(), REGISTRATION_WAIT_MAX_NS);
    }

    /** These settings with decisions in pieces of this size; see {@link LoopSettings#bytesPerPieceMax}. */
    public ControllerSettings withBytesPerPieceMax(int bytes) {
        return new ControllerSettings(
                node, sessions, liveness, lossLimits, duties, loop.withBytesPerPieceMax(bytes), formatLevel);
    }

    /** These settings for a new log of an earlier format level. */
    public ControllerSettings withFormatLevel(int level) {
        return new ControllerSettings(node, sessions, liveness, lossLimits, duties, loop, level);
    }
}
