package io.muster.client.locate;

import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The id of a change. A generated id begins with the cluster's offset at the first attempt, {@code 1234-UUID}. So every
 * retry shows how old the request is, and the controller does not mistake a late retry for a new request. Stateless.
 */
final class RequestId {
    private static final Pattern OURS =
            Pattern.compile("(\\d{1,18})-\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private RequestId() {}

    /** @param offset the cluster's offset; 0 if unknown */
    static String create(long offset) {
        String uuid = UUID.randomUUID().toString();
        return offset > 0 ? offset + "-" + uuid : uuid;
    }

    /** The offset at which the request was first sent; 0 if {@code id} does not contain one. */
    static long firstSentOffset(String id) {
        Matcher matcher = OURS.matcher(id);
        return matcher.matches() ? Long.parseLong(matcher.group(1)) : 0;
    }
}
