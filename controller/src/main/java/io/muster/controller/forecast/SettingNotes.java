package io.muster.controller.forecast;

import static io.muster.config.BrokerKeys.DRIFT_MARGIN_MS;
import static io.muster.config.BrokerKeys.HEARTBEAT_INTERVAL_MS;
import static io.muster.config.BrokerKeys.LEASE_MS;
import static io.muster.config.BrokerKeys.RELEASE_TIMEOUT_MS;
import static io.muster.config.BrokerKeys.SESSION_TIMEOUT_MS;
import static io.muster.config.ControllerKeys.BALANCE_INTERVAL_MS;
import static io.muster.config.ControllerKeys.FLAP_FREE_LOSSES;
import static io.muster.config.ControllerKeys.FLAP_WAIT_MAX_MS;
import static io.muster.config.ControllerKeys.FLAP_WAIT_MS;
import static io.muster.config.ControllerKeys.FLAP_WINDOW_MS;
import static io.muster.config.ControllerKeys.LOST_WINDOW_MS;
import static io.muster.config.ControllerKeys.MAX_LOST_SHARE;
import static io.muster.config.ControllerKeys.MAX_LOST_SHARE_RACK;
import static io.muster.config.ControllerKeys.MOVES_PER_BROKER_MAX;
import static io.muster.config.ControllerKeys.PARKING_MAX_SHARE;
import static io.muster.config.ControllerKeys.PARKING_OWNERS;
import static io.muster.config.ControllerKeys.PARKING_WINDOW_MS;
import static io.muster.config.ControllerKeys.REPLACEMENT_DELAY_MS;

import io.muster.config.ConfigKey;
import io.muster.config.ControllerKeys;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.SettingChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Says of supposed settings that they have no influence on a forecast, and why. Stateless. */
final class SettingNotes {
    private static final String STAYS_AWAY = "in a forecast, a lost broker does not come back";
    private static final String TAKES = "a forecast shows the final placement, not the time to reach it";
    private static final String LEADS = "in a forecast, no broker fails to lead a partition";

    /** Why a forecast does not depend on a key. */
    private static final Map<String, String> REASONS = reasons();

    private static final Set<String> AFTER_A_LOSS = Set.of(
            REPLACEMENT_DELAY_MS.name(), MAX_LOST_SHARE.name(), MAX_LOST_SHARE_RACK.name(), LOST_WINDOW_MS.name());

    private SettingNotes() {}

    private static Map<String, String> reasons() {
        Map<String, String> reasons = new HashMap<>();
        put(reasons, STAYS_AWAY, FLAP_FREE_LOSSES, FLAP_WINDOW_MS, FLAP_WAIT_MS, FLAP_WAIT_MAX_MS);
        put(reasons, "only brokers without replicas are forgotten", ControllerKeys.FORGET_AFTER_MS);
        put(reasons, "a forecast does not check permissions", ControllerKeys.MEMBERS_MANAGE_RESOURCES);
        put(reasons, LEADS, PARKING_OWNERS, PARKING_WINDOW_MS, PARKING_MAX_SHARE);
        put(
                reasons,
                TAKES,
                BALANCE_INTERVAL_MS,
                MOVES_PER_BROKER_MAX,
                HEARTBEAT_INTERVAL_MS,
                LEASE_MS,
                SESSION_TIMEOUT_MS,
                DRIFT_MARGIN_MS,
                RELEASE_TIMEOUT_MS);
        return reasons;
    }

    private static void put(Map<String, String> reasons, String why, ConfigKey<?>... keys) {
        for (ConfigKey<?> key : keys) {
            reasons.put(key.name(), why);
        }
    }

    /** @param after the cluster at the end of the forecast */
    static List<String> of(List<SettingChange> settings, MetadataImage after) {
        List<String> notes = new ArrayList<>();
        for (SettingChange setting : settings) {
            String why = REASONS.get(setting.getKey());
            if (why == null
                    && AFTER_A_LOSS.contains(setting.getKey())
                    && after.brokerStream().noneMatch(Broker::isFenced)) {
                why = "no broker is down or assumed lost";
            }
            if (why != null) {
                notes.add(setting.getKey() + " has no effect here: " + why + ".");
            }
        }
        return notes;
    }
}
