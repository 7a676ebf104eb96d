package io.muster.controller.duties;

import io.muster.task.ExponentialBackoff;
import java.util.HashMap;
import java.util.Map;

/**
 * When a duty that failed is tried again: after a short pause, doubled with every failure in a row. Not thread-safe.
 *
 * @param <K> names what the duty is done for, such as a broker id
 */
final class BackOff<K> {
    private static final ExponentialBackoff DELAY_NS = new ExponentialBackoff(100_000_000, 10_000_000_000L);

    private record Pause(long untilNs, int failures) {}

    private final Map<K, Pause> pauses = new HashMap<>();

    /** When the duty for {@code key} may be tried; {@code nowNs} if it has not failed. */
    long untilNs(K key, long nowNs) {
        Pause pause = pauses.get(key);
        return pause == null ? nowNs : pause.untilNs();
    }

    /** It failed; the moment before which it is not tried again. */
    long failed(K key, long nowNs) {
        Pause before = pauses.get(key);
        int failures = before == null ? 1 : before.failures() + 1;
        long untilNs = nowNs + DELAY_NS.delay(failures);
        pauses.put(key, new Pause(untilNs, failures));
        return untilNs;
    }

    void succeeded(K key) {
        pauses.remove(key);
    }
}
