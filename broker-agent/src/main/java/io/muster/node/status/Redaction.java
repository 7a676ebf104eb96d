package io.muster.node.status;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.muster.metadata.image.resource.Reserved;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.text.Secrets;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Removes {@link Secrets} and the values of applications' resource properties from the messages that the HTTP port serves, because it needs no login.
 * Stateless.
 */
final class Redaction {
    /** The log stores the description of a change as text. A value may contain anything, so the rest of that text goes too. */
    private static final Pattern CHANGED_PROPERTIES = Pattern.compile("(?s)(\\bnow has (?:.*?, )??properties ).*");

    private Redaction() {}

    /** Covers every string, because older brokers and older log entries have not redacted theirs. */
    static Message of(Message message) {
        Message.Builder redacted = message.toBuilder();
        for (FieldDescriptor field : message.getAllFields().keySet()) {
            if (field.getJavaType() == FieldDescriptor.JavaType.STRING
                    || field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                redacted.setField(field, ofValue(message.getField(field)));
            }
        }
        if (redacted instanceof ResourceInfo.Builder resource) {
            List.copyOf(resource.getPropertiesMap().keySet()).stream()
                    .filter(key -> !Reserved.isProperty(key))
                    .forEach(key -> resource.putProperties(key, Secrets.REDACTED));
        }
        return redacted.build();
    }

    private static Object ofValue(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(Redaction::ofValue).toList();
        }
        return value instanceof Message message ? of(message) : ofText((String) value);
    }

    private static String ofText(String text) {
        return Secrets.redact(CHANGED_PROPERTIES.matcher(text).replaceFirst("$1" + Secrets.REDACTED));
    }
}
