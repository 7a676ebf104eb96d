package io.muster.metadata.record;

import io.muster.rpc.v1.DescribeNodeReplyOrBuilder;
import io.muster.text.OneLine;

/**
 * The software of another node, and whether this one works with it.
 *
 * @param protocol the node's {@link #PROTOCOL}: 1 from 0.6.0, and 0 from earlier releases
 */
public record PeerVersion(int protocol, String version) {
    /** Rises when nodes must know whether their peer has a new behaviour. Of two nodes, the newer one decides whether they work together. */
    public static final int PROTOCOL = 2;

    /** The upgrade from any release. */
    public static final String FULL_STOP = "stop all nodes, copy their directories, and start the new version";

    /** The only earlier release that can share a cluster with this version. */
    public static final String PREVIOUS = "0.6.0";

    /** The upgrade from {@link #PREVIOUS} below {@link LogCodec#OLDEST_RUNNING_LEVEL}. */
    public static final String FINALIZE = "run 'muster features finalize' while the controller still runs " + PREVIOUS;

    private static final int PREVIOUS_PROTOCOL = 1;
    private static final int VERSION_CHARS_MAX = 40;

    public static PeerVersion of(DescribeNodeReplyOrBuilder node) {
        return new PeerVersion(node.getProtocol(), node.getVersion());
    }

    /** For a node of which only the version is known. */
    public static boolean isTooOld(String version) {
        return version.matches("0\\.[0-5]\\..*");
    }

    public boolean isSupported() {
        return protocol >= PREVIOUS_PROTOCOL;
    }

    /** True for {@link #PREVIOUS}, the last release that can run a log below {@link LogCodec#OLDEST_RUNNING_LEVEL}. */
    public boolean isPrevious() {
        return protocol == PREVIOUS_PROTOCOL;
    }

    /** The message about a node that is not supported, such as "Voter 2". */
    public String refusal(String node) {
        return refusal(node, version.isEmpty() ? "" : " (" + OneLine.of(version, VERSION_CHARS_MAX) + ")");
    }

    /** The same if only that much is known. */
    public static String unsupported(String node) {
        return refusal(node, "");
    }

    private static String refusal(String node, String version) {
        return node + " runs a release before " + PREVIOUS + version
                + ", which cannot share a cluster with this version. To upgrade, " + FULL_STOP + ".";
    }
}
