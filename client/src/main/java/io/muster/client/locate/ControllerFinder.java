package io.muster.client.locate;

import io.muster.task.ExponentialBackoff;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Decides which endpoint to try next, and when. Each round tries every known voter once. If a node names the
 * controller's address, that address is tried immediately. After a round without success there is a pause, which grows
 * each time. Not thread-safe.
 */
public final class ControllerFinder {
    private static final long FIRST_PAUSE_NS = 50_000_000L;

    private final Supplier<List<String>> voters;
    private final RandomGenerator random;
    private final Set<String> triedThisRound = new HashSet<>();
    private int next;
    private String hint = "";
    private int failedRounds;
    private long notBeforeNs = Long.MIN_VALUE;

    /** @param first index in {@code voters} to begin at, so that not all nodes begin with the same one */
    public ControllerFinder(Supplier<List<String>> voters, int first, RandomGenerator random) {
        this.voters = voters;
        this.next = Math.floorMod(first, voters.get().size());
        this.random = random;
    }

    /** When the next attempt may be made. */
    public long notBeforeNs() {
        return notBeforeNs;
    }

    /** The endpoint for the current attempt. */
    public String take() {
        String endpoint = hint;
        hint = "";
        List<String> all = voters.get();
        next %= all.size();
        for (int i = 0; endpoint.isEmpty() && i < all.size(); i++) {
            String candidate = all.get(next);
            next = (next + 1) % all.size();
            if (!triedThisRound.contains(candidate)) {
                endpoint = candidate;
            }
        }
        if (endpoint.isEmpty()) {
            endpoint = all.get(next);
        }
        triedThisRound.add(endpoint);
        return endpoint;
    }

    /** A node reported the controller's address; empty if it does not know it. */
    public void hint(String endpoint) {
        if (!endpoint.isEmpty() && !triedThisRound.contains(endpoint)) {
            hint = endpoint;
        }
    }

    /** True if the next attempt follows a hint. */
    public boolean hasHint() {
        return !hint.isEmpty();
    }

    /**
     * The attempt failed, or the session has ended.
     *
     * @param longestPauseNs the longest pause between rounds
     */
    public void failed(long nowNs, long longestPauseNs) {
        if (!hint.isEmpty() || !triedThisRound.containsAll(voters.get())) {
            notBeforeNs = nowNs;
            return;
        }
        triedThisRound.clear();
        notBeforeNs = nowNs + new ExponentialBackoff(FIRST_PAUSE_NS, longestPauseNs).delay(++failedRounds, random);
    }

    /** Delays the next attempt by at least {@code pauseNs} from now. */
    public void holdOff(long nowNs, long holdNs) {
        notBeforeNs = Math.max(notBeforeNs, nowNs + holdNs / 2 + random.nextLong(holdNs / 2 + 1));
    }

    /** Ends the pause: the next attempt goes to {@code endpoint}. */
    public void retryAt(String endpoint, long nowNs) {
        hint = endpoint;
        notBeforeNs = nowNs;
    }

    /** The controller answered: resets the state for the next search. */
    public void succeeded() {
        triedThisRound.clear();
        failedRounds = 0;
        hint = "";
    }
}
