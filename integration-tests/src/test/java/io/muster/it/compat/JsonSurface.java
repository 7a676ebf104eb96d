package io.muster.it.compat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonStreamParser;
import java.util.Set;
import java.util.TreeSet;

/** The baseline lines of a JSON document: the path and type of each field. */
final class JsonSurface {
    /** Maps whose keys are data, and embedded protobuf messages, which {@link ProtoSurface} covers. */
    private static final Set<String> OPAQUE = Set.of("invariantChecks", "notJudged", "faults", "batch", "report");

    private JsonSurface() {}

    static Set<String> of(String source, String json) {
        return toDepth(source, json, Integer.MAX_VALUE);
    }

    /** Only the top level, which identifies the protobuf message; the nested fields depend on the cluster's state. */
    static Set<String> ofMessage(String source, String json) {
        return toDepth(source, json, 1);
    }

    private static Set<String> toDepth(String source, String json, int depth) {
        Set<String> lines = new TreeSet<>();
        add(source + ": $", new JsonStreamParser(json).next(), depth, lines);
        return lines;
    }

    private static void add(String path, JsonElement value, int depth, Set<String> lines) {
        if (value instanceof JsonObject object) {
            lines.add(path + " object");
            if (depth > 0) {
                object.asMap()
                        .forEach((name, field) ->
                                add(path + "." + name, field, OPAQUE.contains(name) ? 0 : depth - 1, lines));
            }
        } else if (value instanceof JsonArray array) {
            lines.add(path + " array");
            if (depth > 0) {
                array.forEach(element -> add(path + "[]", element, depth, lines));
            }
        } else if (value instanceof JsonPrimitive primitive) {
            lines.add(path + (primitive.isString() ? " string" : primitive.isNumber() ? " number" : " boolean"));
        }
    }
}
