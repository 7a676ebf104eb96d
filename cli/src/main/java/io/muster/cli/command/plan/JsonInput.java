package io.muster.cli.command.plan;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.muster.cli.output.Json;
import io.muster.text.OneLine;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads a protobuf message from JSON, and finds the cause and position of an error, which protobuf's parser does not report. One use. */
final class JsonInput {
    /** The only form in which Gson reveals its position. */
    private static final Pattern POSITION = Pattern.compile("line (\\d+) column (\\d+)");

    private static final int QUOTED_CHARS_MAX = 60;

    private final String text;
    private final JsonReader reader;

    private JsonInput(String text, Strictness strictness) {
        this.text = text;
        this.reader = new JsonReader(new StringReader(text));
        reader.setStrictness(strictness);
    }

    /** Fills {@code into}, or returns the first problem as a clause. */
    static Optional<String> read(String text, Message.Builder into) {
        return Json.read(text, into)
                ? new JsonInput(text, Strictness.LENIENT).secondObject()
                : Optional.of(new JsonInput(text, Strictness.STRICT).diagnose(into.getDescriptorForType()));
    }

    /** The parser ignores whatever follows the first object. */
    private Optional<String> secondObject() {
        try {
            reader.skipValue();
            return reader.peek() == JsonToken.BEGIN_OBJECT
                    ? Optional.of(here("a second JSON object begins"))
                    : Optional.empty();
        } catch (IOException notJson) {
            return Optional.empty();
        }
    }

    private String diagnose(Descriptor type) {
        try {
            return here(checkObject(type).orElse("the object that ends here has invalid fields"));
        } catch (IOException | JsonParseException e) {
            return here(syntaxError(e instanceof EOFException));
        }
    }

    private Optional<String> checkObject(Descriptor type) throws IOException {
        if (reader.peek() != JsonToken.BEGIN_OBJECT) {
            return Optional.of("expected a JSON object");
        }
        reader.beginObject();
        while (reader.hasNext()) {
            String name = reader.nextName();
            Optional<FieldDescriptor> field = type.getFields().stream()
                    .filter(known ->
                            known.getJsonName().equals(name) || known.getName().equals(name))
                    .findFirst();
            Optional<String> found =
                    field.isEmpty() ? Optional.of("unknown field '" + quote(name) + "'") : checkField(field.get());
            if (found.isPresent()) {
                return found;
            }
        }
        reader.endObject();
        return Optional.empty();
    }

    private Optional<String> checkField(FieldDescriptor field) throws IOException {
        if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE
                || field.isMapField()
                || reader.peek() == JsonToken.NULL) {
            String value = JsonParser.parseReader(reader).toString();
            return Json.read(
                            "{\"" + field.getName() + "\":" + value + "}",
                            DynamicMessage.newBuilder(field.getContainingType()))
                    ? Optional.empty()
                    : Optional.of("invalid value " + quote(value) + " for '" + field.getJsonName() + "'");
        }
        if (!field.isRepeated()) {
            return checkObject(field.getMessageType());
        }
        if (reader.peek() != JsonToken.BEGIN_ARRAY) {
            return Optional.of("expected an array for '" + field.getJsonName() + "'");
        }
        reader.beginArray();
        while (reader.hasNext()) {
            Optional<String> found = checkObject(field.getMessageType());
            if (found.isPresent()) {
                return found;
            }
        }
        reader.endArray();
        return Optional.empty();
    }

    private String syntaxError(boolean isAtEnd) {
        MatchResult position = position();
        int lineStart = 0;
        for (int line = Integer.parseInt(position.group(1)); line > 1; line--) {
            lineStart = text.indexOf('\n', lineStart) + 1;
        }
        int next = Math.min(text.length(), lineStart + Integer.parseInt(position.group(2)) - 1);
        int last = Math.max(lineStart, next - 1);
        boolean closes = text.startsWith("}", last) || text.startsWith("]", last);
        if (closes && text.substring(0, last).stripTrailing().endsWith(",")) {
            return "trailing comma before '" + text.charAt(last) + "'";
        }
        if (isAtEnd || next == text.length()) {
            return "the JSON ends unexpectedly";
        }
        return "invalid JSON near '"
                + quote(text.substring(last).strip().lines().findFirst().orElse("")) + "'";
    }

    private MatchResult position() {
        return POSITION.matcher(reader.toString()).results().findFirst().orElseThrow();
    }

    /** The reader's column is that of the next character. */
    private String here(String what) {
        MatchResult position = position();
        return "line " + position.group(1) + ", column " + Math.max(1, Integer.parseInt(position.group(2)) - 1) + ": "
                + what;
    }

    private static String quote(String input) {
        return OneLine.of(input, QUOTED_CHARS_MAX);
    }
}
