package io.muster.agent;

import io.muster.text.OneLine;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One process that follows the leader of a replicated partition, as of one {@link ReplicaView}. The follower sends it with each position that
 * it reports. With it, Muster recognizes a stale report from before a restart, a change of leader or a removal of the replica.
 *
 * @param nodeId the follower's broker
 * @param brokerEpoch identifies its process
 * @param leaderEpoch the epoch of the leader that it follows
 * @param version the version of the partition that it knows
 */
public record Follower(int nodeId, long brokerEpoch, long leaderEpoch, long version) {
    private static final Pattern ENCODED = Pattern.compile("(\\d{1,9}):(\\d{1,18}):(\\d{1,18}):(\\d{1,18})");

    /** Encodes this follower as text for the application's protocol, such as "2:17:40:52". */
    public String encode() {
        return nodeId + ":" + brokerEpoch + ":" + leaderEpoch + ":" + version;
    }

    /**
     * Parses the output of {@link #encode}.
     *
     * @throws IllegalArgumentException for any other text
     */
    public static Follower decode(String text) {
        Matcher parts = ENCODED.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "'" + OneLine.of(text, 100) + "' is not a follower; send ReplicaView.self().encode().");
        }
        return new Follower(
                Integer.parseInt(parts.group(1)),
                Long.parseLong(parts.group(2)),
                Long.parseLong(parts.group(3)),
                Long.parseLong(parts.group(4)));
    }
}
