package io.muster.members;

/**
 * What has happened to one member.
 *
 * @param kind what has happened
 * @param member as it is now, or as the listener last knew it if it is gone
 * @since 0.7.0
 */
public record MemberEvent(Kind kind, LiveMember member) {
    /** What can happen to a member. */
    public enum Kind {
        /** It has started, or has returned after it was lost. */
        JOINED,
        /** Its endpoints or its rack have changed. */
        UPDATED,
        /** It has stopped in order, or was decommissioned. */
        LEFT,
        /** It was fenced, for example after a crash, or how it ended is not known. Its process may still run. */
        LOST
    }
}
