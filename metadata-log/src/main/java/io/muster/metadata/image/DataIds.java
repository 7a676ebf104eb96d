package io.muster.metadata.image;

/** Data ids that distinguish an unclean stop from a replaced disk. Earlier releases only compare ids, and treat both alike. Stateless. */
public final class DataIds {
    private static final String UNCLEAN = "-unclean-";

    private DataIds() {}

    /** The next id of a directory that may have lost its unflushed writes, and nothing else. */
    public static String afterUncleanStop(String id, String unique) {
        return origin(id) + UNCLEAN + unique;
    }

    /** True if only unclean stops have changed the id from {@code earlier} to {@code later}. */
    public static boolean isAfterUncleanStop(String earlier, String later) {
        return !later.equals(earlier) && later.startsWith(origin(earlier) + UNCLEAN);
    }

    /** True if the directory has had an unclean stop at some time. */
    public static boolean hasStoppedUncleanly(String id) {
        return id.contains(UNCLEAN);
    }

    /** The part of an id that unclean stops do not change. */
    public static String origin(String id) {
        int end = id.indexOf(UNCLEAN);
        return end < 0 ? id : id.substring(0, end);
    }
}
