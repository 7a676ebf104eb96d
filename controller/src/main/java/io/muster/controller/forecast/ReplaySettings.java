package io.muster.controller.forecast;

import io.muster.config.BrokerKeys;
import io.muster.config.ClusterKeys;
import io.muster.config.ConfigKey;
import io.muster.config.Contradiction;
import io.muster.config.ControllerKeys;
import io.muster.config.SessionTimeout;
import io.muster.config.Settings;
import io.muster.controller.decide.cluster.SetSettings;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.ClusterSettings;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.SettingChange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The settings that were in force at a moment of the past, and those that are supposed over them. What the log does not hold is taken from the
 * configuration of the present controller. Not thread-safe.
 */
final class ReplaySettings {
    /** Those whose effect follows from what the log holds. */
    private static final List<ConfigKey<?>> KEYS = List.of(
            BrokerKeys.SESSION_TIMEOUT_MS,
            ControllerKeys.REPLACEMENT_DELAY_MS,
            ControllerKeys.FLAP_FREE_LOSSES,
            ControllerKeys.FLAP_WINDOW_MS,
            ControllerKeys.FLAP_WAIT_MS,
            ControllerKeys.FLAP_WAIT_MAX_MS);

    private final Settings node;
    private final Map<String, String> supposed = new TreeMap<>();
    private Then then;

    /** What follows from the cluster's settings is worked out once. */
    private record Then(ClusterSettings cluster, Settings was, Settings wouldBe) {}

    /**
     * @param node what the controller's own node is configured with
     * @param now the newest image
     * @throws MusterException INVALID_ARGUMENT for settings that cannot be replayed or cannot be in force together
     */
    ReplaySettings(List<SettingChange> changes, Settings node, MetadataImage now) {
        SetSettings.checkNames(changes);
        for (SettingChange change : changes) {
            supposed.put(change.getKey(), ClusterKeys.normalize(replayable(change.getKey()), change.getValue()));
        }
        this.node = node;
        this.then = then(now.settings());
        Contradiction.refuseNew(then.was, then.wouldBe);
    }

    private static ConfigKey<?> replayable(String name) {
        return KEYS.stream()
                .filter(key -> key.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new MusterException(
                        ErrorCode.INVALID_ARGUMENT,
                        "The log does not show the effect of '" + name + "'; a replay supports "
                                + KEYS.stream().map(ConfigKey::name).collect(Collectors.joining(", ")) + "."));
    }

    private Then then(ClusterSettings cluster) {
        Settings was = ClusterKeys.over(node, cluster.values());
        return new Then(cluster, was, ClusterKeys.over(was, supposed));
    }

    private Then at(MetadataImage image) {
        if (then.cluster != image.settings()) {
            then = then(image.settings());
        }
        return then;
    }

    /** What was in force. */
    Settings was(MetadataImage image) {
        return at(image).was;
    }

    /** What would have been in force. */
    Settings wouldBe(MetadataImage image) {
        return at(image).wouldBe;
    }

    boolean suppose(ConfigKey<?>... keys) {
        for (ConfigKey<?> key : keys) {
            if (supposed.containsKey(key.name())) {
                return true;
            }
        }
        return false;
    }

    /** How much longer a broker may be silent than at the time of {@code image}, milliseconds; negative for shorter. */
    long longerSilenceMs(MetadataImage image) {
        long wasMs = image.longestSessionTimeoutMs();
        return wasMs == 0 || !suppose(BrokerKeys.SESSION_TIMEOUT_MS) ? 0 : SessionTimeout.ms(wouldBe(image)) - wasMs;
    }
}
