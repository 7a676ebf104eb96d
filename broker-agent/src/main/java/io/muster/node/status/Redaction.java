package io.muster.node.status;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.text.Secrets;
import java.util.List;

/** Removes {@link Secrets} from the messages that the HTTP port serves, because it needs no login. Stateless. */
final class Redaction {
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
            resource.putAllProperties(Secrets.redact(resource.getPropertiesMap()));
        }
        return redacted.build();
    }

    private static Object ofValue(Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(Redaction::ofValue).toList();
        }
        return value instanceof Message message ? of(message) : Secrets.redact((String) value);
    }
}
