package io.muster.client.restart;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.util.Set;

/**
 * The brokers to restart, and the batch size. Immutable.
 *
 * @param only node ids of the brokers to restart; empty for all
 * @param skipped node ids of brokers to exclude, such as those that an earlier run has restarted
 * @param atOnce the maximum number of brokers stopped together, at least 1
 */
public record RestartScope(Set<Integer> only, Set<Integer> skipped, int atOnce) {
    /** All brokers, one at a time. */
    public static final RestartScope ALL = new RestartScope(Set.of(), Set.of(), 1);

    /** @throws MusterException INVALID_ARGUMENT if {@code atOnce} is less than 1 */
    public RestartScope {
        if (atOnce < 1) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "Cannot restart " + atOnce + " brokers at once; choose at least 1, which is the default.");
        }
        only = Set.copyOf(only);
        skipped = Set.copyOf(skipped);
    }

    boolean includes(int id) {
        return (only.isEmpty() || only.contains(id)) && !skipped.contains(id);
    }
}
