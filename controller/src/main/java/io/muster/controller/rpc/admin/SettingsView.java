package io.muster.controller.rpc.admin;

import io.muster.config.ClusterKeys;
import io.muster.config.ConfigKey;
import io.muster.config.Settings;
import io.muster.log.v1.SettingRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ListSettingsReply;
import io.muster.rpc.v1.ListSettingsRequest;
import io.muster.rpc.v1.SettingInfo;
import io.muster.rpc.v1.SettingSource;
import java.util.Optional;

/** The settings of the cluster in the words of the administrative API. Stateless. */
final class SettingsView {
    private SettingsView() {}

    /**
     * @param node what the controller's own node is configured with
     * @throws io.muster.error.MusterException INVALID_ARGUMENT if there is no such setting of the cluster
     */
    static ListSettingsReply of(MetadataImage image, Settings node, ListSettingsRequest request) {
        ListSettingsReply.Builder list = ListSettingsReply.newBuilder().setOffset(image.nextOffset());
        String wanted = request.getKey();
        for (ConfigKey<?> key : ClusterKeys.all()) {
            if (wanted.isEmpty()) {
                list.addSettings(known(image, node, key));
            } else if (wanted.equals(key.name())) {
                list.addSettings(known(image, node, key)
                        .setRange((key.type().range() + " " + key.type().unit()).strip())
                        .setMeaning(key.meaning()));
            }
        }
        for (SettingRecord setting : image.settings().all()) {
            boolean isWanted = wanted.isEmpty() || wanted.equals(setting.getKey());
            if (isWanted && ClusterKeys.find(setting.getKey()).isEmpty()) {
                list.addSettings(cluster(setting).setIgnored(true));
            }
        }
        if (list.getSettingsCount() == 0) {
            ClusterKeys.named(wanted);
        }
        return list.build();
    }

    private static SettingInfo.Builder known(MetadataImage image, Settings node, ConfigKey<?> key) {
        Optional<SettingRecord> set = image.settings().find(key.name());
        String own = ClusterKeys.valueIn(node, key);
        SettingInfo.Builder info = set.map(SettingsView::cluster)
                .orElseGet(SettingInfo::newBuilder)
                .setKey(key.name())
                .setOwnValue(own)
                .setDefaultValue(ClusterKeys.valueIn(Settings.DEFAULTS, key));
        boolean isIgnored = set.isPresent() && !ClusterKeys.isReadable(key.name(), info.getValue());
        if (set.isEmpty() || isIgnored) {
            info.setValue(own)
                    .setIgnored(isIgnored)
                    .setSource(node.isGiven(key) ? SettingSource.SETTING_FILE : SettingSource.SETTING_DEFAULT);
        }
        return info;
    }

    private static SettingInfo.Builder cluster(SettingRecord setting) {
        return SettingInfo.newBuilder()
                .setKey(setting.getKey())
                .setValue(setting.getValue())
                .setSource(SettingSource.SETTING_CLUSTER)
                .setActor(setting.getActor())
                .setChangedMs(setting.getChangedMs())
                .setReason(setting.getReason());
    }
}
