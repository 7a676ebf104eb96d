package io.muster.metadata.image;

import static io.muster.metadata.image.InvariantViolation.check;

import com.google.protobuf.ByteString;
import io.muster.log.v1.RequestRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.organicdesign.fp.collections.PersistentHashMap;
import org.organicdesign.fp.collections.PersistentTreeMap;

/**
 * Applied requests, by their ids. The newest are kept with their replies; of older ones, only the id is kept. A late
 * retry of an older one is refused, because it must not be applied again. Immutable.
 *
 * <p>A request is kept with a digest of its content, so a different request with the same id is refused.
 */
final class KeptRequests {
    static final KeptRequests NONE =
            new KeptRequests(PersistentHashMap.empty(), PersistentTreeMap.empty(), PersistentTreeMap.empty());

    private final PersistentHashMap<String, KeptAnswer> byId;
    /** Ids by offset, of requests whose replies are kept. */
    private final PersistentTreeMap<Long, String> answered;
    /** Ids by offset, of requests without a reply; all older than {@link #answered}. */
    private final PersistentTreeMap<Long, String> done;

    private KeptRequests(
            PersistentHashMap<String, KeptAnswer> byId,
            PersistentTreeMap<Long, String> answered,
            PersistentTreeMap<Long, String> done) {
        this.byId = byId;
        this.answered = answered;
        this.done = done;
    }

    Optional<KeptAnswer> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    /**
     * Every request that was applied at this offset or later is known here. An unknown request may have been applied
     * before it. 0 as long as nothing was dropped.
     */
    long completeFrom() {
        return answered.size() + done.size() < MetadataImage.MAX_KNOWN_REQUESTS
                ? 0
                : done.isEmpty() ? answered.firstKey() : done.firstKey();
    }

    /** Adds a request that was applied at {@code offset}. If an id occurs twice, the newer one counts. */
    KeptRequests with(RequestRecord record, long offset) {
        check(!answered.containsKey(offset) && !done.containsKey(offset), "two requests answered at offset %d", offset);
        boolean whole = !record.getReply().isEmpty();
        PersistentTreeMap<Long, String> answers = answered;
        PersistentTreeMap<Long, String> facts = done;
        KeptAnswer earlier = byId.get(record.getRequestId());
        if (earlier != null) {
            answers = answers.without(earlier.offset());
            facts = facts.without(earlier.offset());
        }
        PersistentHashMap<String, KeptAnswer> ids = byId.assoc(
                record.getRequestId(),
                new KeptAnswer(offset, record.getDigest(), whole ? Optional.of(record.getReply()) : Optional.empty()));
        if (whole) {
            answers = answers.assoc(offset, record.getRequestId());
        } else {
            facts = facts.assoc(offset, record.getRequestId());
        }
        while (answers.size() > MetadataImage.MAX_KEPT_REQUESTS) {
            long oldest = answers.firstKey();
            String id = answers.get(oldest);
            answers = answers.without(oldest);
            facts = facts.assoc(oldest, id);
            ids = ids.assoc(id, Objects.requireNonNull(ids.get(id)).withoutReply());
        }
        while (answers.size() + facts.size() > MetadataImage.MAX_KNOWN_REQUESTS) {
            long oldest = facts.firstKey();
            ids = ids.without(facts.get(oldest));
            facts = facts.without(oldest);
        }
        return new KeptRequests(ids, answers, facts);
    }

    /** As records for a snapshot, oldest first. */
    Iterable<RequestRecord> records() {
        List<RequestRecord> records = new ArrayList<>(answered.size() + done.size());
        for (PersistentTreeMap<Long, String> part : List.of(done, answered)) {
            for (Map.Entry<Long, String> entry : part.entrySet()) {
                KeptAnswer kept = Objects.requireNonNull(byId.get(entry.getValue()));
                records.add(RequestRecord.newBuilder()
                        .setRequestId(entry.getValue())
                        .setReply(kept.reply().orElse(ByteString.EMPTY))
                        .setDigest(kept.digest())
                        .setOffset(kept.offset())
                        .build());
            }
        }
        return records;
    }
}
