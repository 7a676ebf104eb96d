package io.muster.members;

import io.muster.routes.RoutesWatch;
import java.util.List;
import java.util.function.Consumer;

/**
 * The live members of a cluster, served from memory. Use it to reach them, and not to decide who may act: only an {@code Ownership} proves that.
 *
 * <pre>{@code
 * muster.membership().watch(change -> change.events().forEach(System.out::println));
 * }</pre>
 *
 * <p>Thread-safe.
 *
 * @since 0.7.0
 */
public interface Membership {
    /** The last known live members, sorted by node id. A node that is only a voter is none. */
    List<LiveMember> members();

    /** True while this process cannot confirm that it follows the controller, so that members may have come or gone unnoticed. */
    boolean isStale();

    /**
     * Calls {@code listener} with a join of each current member, and then whenever the members or {@link #isStale} change, until the returned
     * watch or this source is closed. Each listener has a thread of its own. A slow one gets several changes at once: it still sees the end of each
     * member that it knew, but not a member that has both joined and gone meanwhile.
     */
    RoutesWatch watch(Consumer<MembershipChange> listener);
}
