package io.muster.net;

/**
 * The valid range of node ids. Used by the config check, by the format of a directory and by registration. Stateless.
 */
public final class NodeId {
    /** The largest node id; the smallest is 0. */
    public static final int MAX = 1_000_000;

    /** Stands for {@code node.id=auto} in a config, and in a directory before its first start. */
    public static final int AUTO = -1;

    /** How {@link #AUTO} is written. */
    public static final String AUTO_TEXT = "auto";

    /** The smallest id that the controller assigns. */
    public static final int FIRST_ASSIGNED = 100_000;

    private NodeId() {}

    /** The id as a config file has it. */
    public static String text(int id) {
        return id == AUTO ? AUTO_TEXT : Integer.toString(id);
    }

    /** True if a node that is configured with {@code configured} may have the id {@code actual}. */
    public static boolean allows(int configured, int actual) {
        return configured == actual || (configured == AUTO && actual >= FIRST_ASSIGNED);
    }
}
