package io.muster.controller.decide.cluster;

import io.muster.config.ClusterKeys;
import io.muster.config.ConfigKey;
import io.muster.config.Contradiction;
import io.muster.config.SessionTimeout;
import io.muster.config.Settings;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.Record;
import io.muster.log.v1.SettingRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An operator sets values for the whole cluster, or takes them back. All or none: they are checked together, with those that stay.
 *
 * @param request the changes
 * @param node what the controller's own node is configured with
 */
public record SetSettings(SetSettingsRequest request, Settings node) implements AdminCommand<ChangeReply> {

    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        Map<String, String> before = image.settings().values();
        Map<String, String> after = after(before);
        Settings old = ClusterKeys.over(node, before);
        Settings next = ClusterKeys.over(node, after);
        Contradiction.refuseNew(old, next);

        String reason = Sentences.clause(request.getReason());
        List<Record> records = new ArrayList<>();
        List<String> sentences = new ArrayList<>();
        for (SettingChange change : request.getChangesList()) {
            String key = change.getKey();
            String value = after.get(key);
            if (value == null ? before.containsKey(key) : !value.equals(before.get(key))) {
                SettingRecord.Builder record =
                        SettingRecord.newBuilder().setKey(key).setReason(reason);
                records.add(Record.newBuilder()
                        .setSetting(value == null ? record : record.setValue(value))
                        .build());
                sentences.add(sentence(key, value, old, next));
            }
        }
        if (records.isEmpty()) {
            return OperatorDecision.nothing("Nothing to change: the cluster's settings already have these values");
        }
        long timeoutMs = SessionTimeout.ms(next);
        if (timeoutMs > SessionTimeout.ms(old) && timeoutMs > image.longestSessionTimeoutMs()) {
            // In the same batch, so that no renewal has to wait until it is noted.
            records.add(RecordTiming.fact(timeoutMs));
        }
        String sentence = String.join("; ", sentences) + Sentences.because(reason);
        return OperatorDecision.of(sentence, records);
    }

    /** The cluster's values once this is done. */
    private Map<String, String> after(Map<String, String> before) {
        checkNames(request.getChangesList());
        OperatorDecision.checkReason(request.getReason());
        Map<String, String> after = new TreeMap<>(before);
        for (SettingChange change : request.getChangesList()) {
            String name = change.getKey();
            if (change.hasValue()) {
                after.put(name, ClusterKeys.normalize(ClusterKeys.named(name), change.getValue()));
            } else if (after.remove(name) == null) {
                // What a newer version has set can be taken back; any other name must be right.
                ClusterKeys.named(name);
            }
        }
        return after;
    }

    /** @throws MusterException INVALID_ARGUMENT if no setting is named, or one of them twice */
    public static void checkNames(List<SettingChange> changes) {
        if (changes.isEmpty()) {
            throw refusal("The request names no setting.");
        }
        Set<String> named = new HashSet<>();
        for (SettingChange change : changes) {
            if (!named.add(change.getKey())) {
                throw refusal(change.getKey() + " is named twice; name each setting once.");
            }
        }
    }

    private static String sentence(String name, @Nullable String value, Settings old, Settings next) {
        ConfigKey<?> key = ClusterKeys.find(name).orElse(null);
        if (key == null) {
            return name + " is no longer set for the cluster";
        }
        String was = ClusterKeys.valueIn(old, key);
        return value == null
                ? name + " is no longer set for the cluster; the controller's own value is "
                        + ClusterKeys.valueIn(next, key) + " (was " + was + ")"
                : name + " is " + value + " (was " + was + ")";
    }

    private static MusterException refusal(String message) {
        return new MusterException(ErrorCode.INVALID_ARGUMENT, message);
    }
}
