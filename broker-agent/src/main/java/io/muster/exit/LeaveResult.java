package io.muster.exit;

import io.muster.agent.Partition;
import java.util.List;

/**
 * The outcome of {@code Muster.leave}. The member has stopped in any case.
 *
 * @param unregistered true if the cluster no longer lists this broker, so that its directories can be deleted
 * @param onlyCopies the durable partitions of this broker that have no confirmed copy on a broker that stays, and all that have had no
 *     leader since a restore; all its durable partitions if the controller did not respond. Unless this is empty, keep the broker's
 *     directories and start it again
 * @since 0.2.0
 */
public record LeaveResult(boolean unregistered, List<Partition> onlyCopies) {
    public LeaveResult {
        onlyCopies = List.copyOf(onlyCopies);
    }
}
