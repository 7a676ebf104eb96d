package io.muster.controller.observed;

import io.muster.rpc.v1.RefusedBroker;
import io.muster.text.OneLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The registrations that this controller has rejected lately. Such a broker is not in the image, or is there as another process. Thread-safe. */
public final class RefusedBrokers {
    private static final long EXPIRY_NS = 60_000_000_000L;
    /** A restarted broker is routinely told to retry until its predecessor is fenced. */
    private static final long RETRY_GRACE_NS = 10_000_000_000L;

    private static final int BROKERS_MAX = 100;
    private static final int REASON_CHARS_MAX = 500;

    private record Refusal(String reason, boolean isRetriable, long firstNs, long lastNs) {}

    private final Map<Integer, Refusal> byId = new TreeMap<>();

    public synchronized void refused(int id, String reason, boolean isRetriable, long nowNs) {
        expire(nowNs);
        Refusal last = byId.get(id);
        if (last != null || byId.size() < BROKERS_MAX) {
            byId.put(
                    id,
                    new Refusal(
                            OneLine.of(reason, REASON_CHARS_MAX),
                            isRetriable && (last == null || last.isRetriable()),
                            last == null ? nowNs : last.firstNs(),
                            nowNs));
        }
    }

    public synchronized void admitted(int id) {
        byId.remove(id);
    }

    synchronized List<RefusedBroker> current(long nowNs) {
        expire(nowNs);
        List<RefusedBroker> current = new ArrayList<>();
        byId.forEach((id, refusal) -> {
            if (!refusal.isRetriable() || refusal.lastNs() - refusal.firstNs() >= RETRY_GRACE_NS) {
                current.add(RefusedBroker.newBuilder()
                        .setId(id)
                        .setReason(refusal.reason())
                        .build());
            }
        });
        return current;
    }

    private void expire(long nowNs) {
        byId.values().removeIf(refusal -> nowNs - refusal.lastNs() > EXPIRY_NS);
    }
}
