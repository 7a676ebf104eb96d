package io.muster.node.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;

/**
 * What a client wants to know of the routes.
 *
 * @param resource only this one; empty for all
 * @param after wait until something has changed after this offset; -1 for an answer at once
 */
record RoutesQuestion(String resource, long after) {
    /**
     * Reads the query of a URL.
     *
     * @param query raw; empty for none
     * @throws IllegalArgumentException with a sentence for the client
     */
    static RoutesQuestion of(String query) {
        String resource = "";
        long after = -1;
        for (String parameter : query.split("&", -1)) {
            int equals = parameter.indexOf('=');
            String name = equals < 0 ? parameter : parameter.substring(0, equals);
            String value = equals < 0 ? "" : URLDecoder.decode(parameter.substring(equals + 1), StandardCharsets.UTF_8);
            switch (name) {
                case "resource" -> resource = value;
                case "after" -> after = offset(value);
                case "" -> {}
                default -> throw new IllegalArgumentException("unknown parameter; use resource=NAME or after=OFFSET");
            }
        }
        return new RoutesQuestion(resource, after);
    }

    private static long offset(String value) {
        if (!value.matches("\\d{1,18}")) {
            throw new IllegalArgumentException("after must be the offset of an earlier response");
        }
        return Long.parseLong(value);
    }
}
