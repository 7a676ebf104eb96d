package io.muster.agent;

/**
 * The end of one replica's log. An unclean election prefers the highest epoch, and then the highest position.
 *
 * @param epoch the leader epoch of the last entry; 0 for an empty log
 * @param position the position after the last entry, in the unit of the {@link ReplicationTracker}
 */
public record LogPosition(long epoch, long position) {
    /** @throws IllegalArgumentException if a number is negative */
    public LogPosition {
        if (epoch < 0 || position < 0) {
            throw new IllegalArgumentException(
                    "A log cannot end at epoch " + epoch + ", position " + position + "; an empty one ends at 0, 0.");
        }
    }
}
