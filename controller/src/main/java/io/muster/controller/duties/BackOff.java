package io.muster.controller.duties;

import io.muster.task.ExponentialBackoff;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The attempts of a duty: one at a time for each key, and after a failure a short pause, doubled with every failure in a row. Not thread-safe.
 *
 * @param <K> names what the duty is done for, such as a broker id
 */
final class BackOff<K> {
    private static final ExponentialBackoff DELAY_NS = new ExponentialBackoff(100_000_000, 10_000_000_000L);

    private record Pause(long untilNs, int failures) {}

    private final Map<K, Pause> pauses = new HashMap<>();
    private final Set<K> inProgress = new HashSet<>();

    boolean isInProgress(K key) {
        return inProgress.contains(key);
    }

    boolean isDue(K key, long nowNs) {
        return !isInProgress(key) && nowNs - untilNs(key, nowNs) >= 0;
    }

    void started(K key) {
        inProgress.add(key);
    }

    /** Ends the attempt without changing the pause. */
    void ended(K key) {
        inProgress.remove(key);
    }

    /** When the duty for {@code key} may be tried; {@code nowNs} if it has not failed. */
    long untilNs(K key, long nowNs) {
        Pause pause = pauses.get(key);
        return pause == null ? nowNs : pause.untilNs();
    }

    /** It failed; the moment before which it is not tried again. */
    long failed(K key, long nowNs) {
        ended(key);
        Pause before = pauses.get(key);
        int failures = before == null ? 1 : before.failures() + 1;
        long untilNs = nowNs + DELAY_NS.delay(failures);
        pauses.put(key, new Pause(untilNs, failures));
        return untilNs;
    }

    void succeeded(K key) {
        ended(key);
        pauses.remove(key);
    }
}
