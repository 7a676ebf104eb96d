package io.muster.node.status;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;

/** Messages as the page sends and reads them: protobuf's JSON, on one line and without secrets. Stateless. */
final class PageJson {
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().alwaysPrintFieldsWithNoPresence().omittingInsignificantWhitespace();

    private PageJson() {}

    static String of(Message message) {
        try {
            return PRINTER.print(Redaction.of(message));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    /** @throws MusterException INVALID_ARGUMENT if {@code json} is no such request */
    static <B extends Message.Builder> B read(String json, B request) {
        try {
            JsonFormat.parser().merge(json, request);
            return request;
        } catch (InvalidProtocolBufferException e) {
            throw new MusterException(ErrorCode.INVALID_ARGUMENT, "The request cannot be read: " + e.getMessage(), e);
        }
    }
}
