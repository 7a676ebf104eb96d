package io.muster.testkit.invariant;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.KeptAnswer;
import io.muster.metadata.image.MetadataImage;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Invariants 3 and 11: compares the replies to callers with the contents of the log. */
final class Acknowledgements {
    private final Tally tally;
    /** All requests in the log, with their offsets. */
    private final Map<String, Long> standing = new HashMap<>();

    private final Map<String, Long> acknowledged = new HashMap<>();
    /** The image with which the generation began. */
    private MetadataImage base = MetadataImage.EMPTY;

    Acknowledgements(Tally tally) {
        this.tally = tally;
    }

    /** Only the requests that {@code first} contains are still done. */
    void beginGeneration(MetadataImage first) {
        standing.clear();
        base = first;
    }

    private @Nullable Long offsetOf(String requestId) {
        Long offset = standing.get(requestId);
        return offset != null
                ? offset
                : base.request(requestId).map(KeptAnswer::offset).orElse(null);
    }

    void accepted(Applied applied) {
        String requestId = applied.batch().getCause().getRequestId();
        if (!requestId.isEmpty()) {
            Long earlier = standing.putIfAbsent(requestId, applied.offset());
            tally.checked(3);
            if (earlier != null) {
                throw tally.broken(
                        3,
                        "request " + requestId + " was done twice, at offsets " + earlier + " and " + applied.offset());
            }
        }
    }

    /** @param offset its offset according to the reply; negative if nothing had to be written */
    void acknowledged(String requestId, long offset) {
        tally.checked(3);
        if (offset < 0) {
            return;
        }
        Long stands = offsetOf(requestId);
        if (stands == null || stands != offset) {
            throw tally.broken(
                    3,
                    "request " + requestId + " was acknowledged at offset " + offset + " and "
                            + (stands == null ? "is not in the log" : "stands at offset " + stands));
        }
        acknowledged.put(requestId, offset);
    }

    void refused(String requestId) {
        tally.checked(11);
        Long stands = offsetOf(requestId);
        if (stands != null) {
            throw tally.broken(11, "request " + requestId + " was refused and stands at offset " + stands);
        }
    }

    long count() {
        return acknowledged.size();
    }
}
