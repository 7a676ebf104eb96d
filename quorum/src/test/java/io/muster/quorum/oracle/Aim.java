package io.muster.quorum.oracle;

import io.muster.quorum.oracle.DelayPoints.Kind;
import io.muster.quorum.oracle.Delays.Activity;
import java.util.Map;

/**
 * The odds of an episode's faults. A race needs several things at once, which independent draws would seldom provide.
 *
 * @param startsEven whether the writes pause until all voters have the same log, so that the cut alone decides which entries one lacks
 * @param activities of the threads to delay
 * @param kinds of the points at which to delay them
 */
record Aim(
        boolean startsEven,
        Map<Cut, Integer> cuts,
        Map<Activity, Integer> activities,
        Map<Kind, Integer> kinds,
        Map<Action, Integer> actions) {
    enum Cut {
        NONE,
        /** The chosen follower gets no entries, so its log falls behind. */
        STARVE_FOLLOWER,
        ISOLATE_FOLLOWER,
        ISOLATE_LEADER,
        /** The leader's messages arrive, but none reaches it. */
        DEAFEN_LEADER,
        SPLIT
    }

    enum Action {
        /** Leaves it to the election timers. */
        WAIT,
        /** Of the chosen follower. */
        CAMPAIGN,
        TWO_CAMPAIGNS,
        TRANSFER,
        STEP_DOWN,
        CHANGE_VOTERS,
        STOP
    }

    private static final Map<Kind, Integer> ALL_KINDS =
            Map.of(Kind.BLOCK_EXIT, 3, Kind.METHOD_EXIT, 1, Kind.UNLOCK, 1, Kind.ENTRY, 3, Kind.TASK, 2);

    static final Aim ANYTHING = new Aim(
            false,
            Map.of(
                    Cut.NONE,
                    7,
                    Cut.STARVE_FOLLOWER,
                    3,
                    Cut.ISOLATE_FOLLOWER,
                    2,
                    Cut.ISOLATE_LEADER,
                    3,
                    Cut.DEAFEN_LEADER,
                    2,
                    Cut.SPLIT,
                    3),
            Map.of(
                    Activity.ENTRIES,
                    4,
                    Activity.HEARTBEAT,
                    2,
                    Activity.VOTE,
                    2,
                    Activity.SNAPSHOT,
                    2,
                    Activity.TRANSFER,
                    1,
                    Activity.BACKGROUND,
                    9),
            ALL_KINDS,
            Map.of(
                    Action.WAIT,
                    2,
                    Action.CAMPAIGN,
                    3,
                    Action.TWO_CAMPAIGNS,
                    1,
                    Action.TRANSFER,
                    5,
                    Action.STEP_DOWN,
                    2,
                    Action.CHANGE_VOTERS,
                    4,
                    Action.STOP,
                    3));

    /** An election overtakes the messages of the old leader. */
    static final Aim REPLICATION = new Aim(
            true,
            Map.of(Cut.NONE, 1, Cut.STARVE_FOLLOWER, 5),
            Map.of(Activity.ENTRIES, 6, Activity.HEARTBEAT, 1),
            Map.of(Kind.BLOCK_EXIT, 7, Kind.METHOD_EXIT, 1, Kind.UNLOCK, 1, Kind.ENTRY, 1),
            Map.of(Action.CAMPAIGN, 5, Action.TRANSFER, 1));

    /** An election overtakes another. */
    static final Aim ELECTIONS = new Aim(
            true,
            Map.of(Cut.NONE, 2, Cut.ISOLATE_LEADER, 1, Cut.SPLIT, 1),
            Map.of(Activity.VOTE, 2, Activity.TRANSFER, 1, Activity.BACKGROUND, 3),
            ALL_KINDS,
            Map.of(Action.TWO_CAMPAIGNS, 3, Action.TRANSFER, 1));
}
