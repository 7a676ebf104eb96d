package io.muster.it.compat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import java.io.IOException;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** The baseline lines of protobuf descriptors. They determine the wire format, the JSON and the generated Java API. */
final class ProtoSurface {
    static final String LOG = "muster.log.v1";
    static final String RPC = "muster.rpc.v1";

    private ProtoSurface() {}

    /** From the compiled descriptors of all files in a proto package. */
    static Set<String> of(String protoPackage) throws IOException, ReflectiveOperationException {
        Set<FileDescriptor> files = new HashSet<>();
        String sources = "metadata-log/src/main/protobuf/" + protoPackage.replace('.', '/');
        for (String name : Sources.find(sources, "(?m)^(?:message|enum) (\\w+)")) {
            Object descriptor = Class.forName("io." + protoPackage + "." + name)
                    .getMethod("getDescriptor")
                    .invoke(null);
            files.add(((GenericDescriptor) descriptor).getFile());
        }
        Set<String> lines = new TreeSet<>();
        files.forEach(file -> lines.addAll(of(file)));
        return lines;
    }

    static Set<String> of(FileDescriptor file) {
        Set<String> lines = new TreeSet<>();
        file.getMessageTypes().forEach(message -> addMessage(message, lines));
        file.getEnumTypes().forEach(type -> addEnum(type, lines));
        file.getServices().stream()
                .flatMap(service -> service.getMethods().stream())
                .forEach(method -> lines.add(method.getFullName() + "(" + (method.isClientStreaming() ? "stream " : "")
                        + method.getInputType().getFullName() + "): " + (method.isServerStreaming() ? "stream " : "")
                        + method.getOutputType().getFullName()));
        return lines;
    }

    private static void addMessage(Descriptor message, Set<String> lines) {
        lines.add(message.getFullName());
        for (FieldDescriptor field : message.getFields()) {
            var oneof = field.getRealContainingOneof();
            lines.add(field.getFullName() + " = " + field.getNumber() + " " + label(field) + type(field) + " json="
                    + field.getJsonName() + (oneof == null ? "" : " oneof=" + oneof.getName()));
        }
        message.getNestedTypes().forEach(nested -> addMessage(nested, lines));
        message.getEnumTypes().forEach(type -> addEnum(type, lines));
    }

    private static void addEnum(EnumDescriptor type, Set<String> lines) {
        type.getValues()
                .forEach(value -> lines.add(type.getFullName() + "." + value.getName() + " = " + value.getNumber()));
    }

    private static String label(FieldDescriptor field) {
        if (field.isRepeated()) {
            return field.isMapField() ? "map " : "repeated ";
        }
        return field.hasPresence() ? "optional " : "";
    }

    private static String type(FieldDescriptor field) {
        return switch (field.getType()) {
            case MESSAGE -> field.getMessageType().getFullName();
            case ENUM -> field.getEnumType().getFullName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    }
}
