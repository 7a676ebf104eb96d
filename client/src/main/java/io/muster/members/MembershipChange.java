package io.muster.members;

import java.util.List;

/**
 * The changes since the last call of a listener.
 *
 * @param members the live members after them, sorted by node id
 * @param events sorted by node id; for one node, the end of a member precedes the next join. Empty if only {@code isStale} has changed
 * @param isStale see {@link Membership#isStale}
 * @since 0.7.0
 */
public record MembershipChange(List<LiveMember> members, List<MemberEvent> events, boolean isStale) {
    public MembershipChange {
        members = List.copyOf(members);
        events = List.copyOf(events);
    }
}
