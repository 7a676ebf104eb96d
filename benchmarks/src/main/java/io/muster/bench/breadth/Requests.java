package io.muster.bench.breadth;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import java.util.Set;

/** Fills the request of any read. */
final class Requests {
    private static final Set<String> RESOURCE_FIELDS = Set.of("name", "resource");
    private static final Set<String> BROKER_FIELDS = Set.of("id", "ids", "broker", "brokers", "broker_id", "node_id");

    private Requests() {}

    /** A list gets no filter. Any other read is about broker 1, or the first partition of the cluster's first resource. */
    static Message fill(Message.Builder request, LocalMembers cluster) {
        Descriptor type = request.getDescriptorForType();
        if (type.getName().startsWith("List") || type.getName().startsWith("Read")) {
            return request.build();
        }
        for (FieldDescriptor field : type.getFields()) {
            boolean isBroker = BROKER_FIELDS.contains(field.getName()) && field.getJavaType() == JavaType.INT;
            if (RESOURCE_FIELDS.contains(field.getName())
                    && field.getJavaType() == JavaType.STRING
                    && !field.isRepeated()) {
                request.setField(field, cluster.names.get(0));
            } else if (isBroker && field.isRepeated()) {
                request.addRepeatedField(field, 1);
            } else if (isBroker) {
                request.setField(field, 1);
            }
        }
        return request.build();
    }
}
