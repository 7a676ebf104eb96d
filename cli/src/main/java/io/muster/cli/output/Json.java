package io.muster.cli.output;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;

/**
 * Prints JSON. Protobuf messages use protobuf's own JSON mapping, with default values included; everything else follows
 * the same style.
 */
public final class Json {
    private static final JsonFormat.Printer MESSAGES =
            JsonFormat.printer().alwaysPrintFieldsWithNoPresence().sortingMapKeys();
    private static final JsonFormat.Printer ROWS = MESSAGES.omittingInsignificantWhitespace();
    private static final JsonFormat.Printer COMPACT =
            JsonFormat.printer().omittingInsignificantWhitespace().sortingMapKeys();
    private static final Gson OTHER = new GsonBuilder()
            .setPrettyPrinting()
            .serializeNulls()
            .disableHtmlEscaping()
            .create();

    private Json() {}

    public static String of(MessageOrBuilder message) {
        return print(MESSAGES, message);
    }

    /** One message on one line. */
    public static String row(MessageOrBuilder message) {
        return print(ROWS, message);
    }

    /** One message on one line, without defaults. */
    public static String compact(MessageOrBuilder message) {
        return print(COMPACT, message);
    }

    private static String print(JsonFormat.Printer printer, MessageOrBuilder message) {
        try {
            return printer.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("cannot convert the message to JSON: " + e.getMessage(), e);
        }
    }

    public static String of(JsonElement element) {
        return OTHER.toJson(element);
    }
}
