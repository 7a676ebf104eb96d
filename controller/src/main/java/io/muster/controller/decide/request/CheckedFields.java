package io.muster.controller.decide.request;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.text.OneLine;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * Checks what a client sends before anything is decided about it. No text may break a line or steer a terminal: it goes into the metadata log for
 * ever, into log lines and into tables. And no choice may be one that only a later version knows. Stateless.
 */
public final class CheckedFields {
    /** The map field whose values may have several lines, such as SQL or JSON. Whatever prints them escapes them. */
    private static final String PROPERTIES = "properties";

    private static final Pattern LAYOUT = Pattern.compile("[\\n\\r\\t]");

    private CheckedFields() {}

    /**
     * Looks through every field of {@code message}, nested ones too.
     *
     * @throws MusterException INVALID_ARGUMENT that names the field, and what is wrong with it
     */
    public static void check(Message message) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            for (Object value : values(message, field)) {
                if (value instanceof Message property && field.getName().equals(PROPERTIES)) {
                    checkProperty(property);
                } else if (value instanceof Message nested) {
                    check(nested);
                } else if (value instanceof String text && !OneLine.is(text)) {
                    check(name(field), text);
                } else if (value instanceof EnumValueDescriptor choice && choice.getIndex() < 0) {
                    throw new MusterException(
                            ErrorCode.INVALID_ARGUMENT,
                            "The " + name(field) + " " + choice.getNumber()
                                    + " is not known to this version; upgrade the voters first.");
                }
            }
        }
    }

    private static void checkProperty(Message entry) {
        List<FieldDescriptor> fields = entry.getDescriptorForType().getFields();
        String name = (String) entry.getField(fields.get(0));
        check("property name", name);
        String value = (String) entry.getField(fields.get(1));
        OptionalInt control = OneLine.firstControl(LAYOUT.matcher(value).replaceAll(""));
        if (control.isPresent()) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The value of property '" + OneLine.of(name, 100) + "' contains the control character "
                            + OneLine.escape(control.getAsInt())
                            + "; remove it. Only line breaks and tabs are allowed.");
        }
    }

    /** Without numbers and flags, because each field that is read costs a reflective call. */
    private static List<?> values(Message message, FieldDescriptor field) {
        JavaType type = field.getJavaType();
        if (type != JavaType.MESSAGE && type != JavaType.STRING && type != JavaType.ENUM) {
            return List.of();
        }
        if (field.isRepeated()) {
            return (List<?>) message.getField(field);
        }
        return field.hasPresence() && !message.hasField(field) ? List.of() : List.of(message.getField(field));
    }

    private static String name(FieldDescriptor field) {
        return field.getName().replace('_', ' ');
    }

    private static void check(String what, String text) {
        OptionalInt control = OneLine.firstControl(text);
        if (control.isPresent()) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The " + what + " '" + OneLine.of(text, 100) + "' contains the control character "
                            + OneLine.escape(control.getAsInt()) + "; remove it and use a single line.");
        }
    }
}
