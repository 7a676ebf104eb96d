package io.muster.config;

import static io.muster.config.ConfigKey.withDefault;

import java.util.List;

/** When the controller fences brokers, parks partitions and moves work. */
public final class ControllerKeys {
    private static final long DAY_MS = 24 * 3_600_000;

    public static final ConfigKey<Double> MAX_LOST_SHARE = withDefault(
            "fencing.max.lost.share",
            KeyTypes.share(),
            "0.5",
            Role.VOTERS,
            "The controller holds fencing, that is, it fences nobody, when too many brokers look dead at once, "
                    + "because the fault is then more likely its own. That is the case when more than this share of "
                    + "four or more brokers look dead, or all of three or more. A broker looks dead when it is "
                    + "silent, does not apply the log, or reports an unhealthy application. While fencing is held, an "
                    + "error is logged and `muster_fencing_held` is 1. Fencing resumes when at most half this share "
                    + "has looked dead for a session timeout. Brokers that are proved dead are always fenced. With "
                    + "`1`, only the rule for all brokers applies. An operator can fence one broker with `muster "
                    + "brokers fence`, or allow all with `muster brokers lift-hold`.");

    public static final ConfigKey<Double> MAX_LOST_SHARE_RACK = withDefault(
            "fencing.max.lost.share.rack",
            KeyTypes.share(),
            "1",
            Role.VOTERS,
            "The same limit for the brokers of a single rack; fencing is then held for that rack only. `1`, the "
                    + "default, turns it off: replicas in other racks exist for the case that a whole rack fails.");

    public static final ConfigKey<Long> LOST_WINDOW_MS = withDefault(
            "fencing.lost.window.ms",
            KeyTypes.millis(0, DAY_MS),
            "10000",
            Role.VOTERS,
            "How long a fenced broker that has not come back still counts towards the two limits above.");

    public static final ConfigKey<Integer> FLAP_FREE_LOSSES = withDefault(
            "fencing.flap.free.losses",
            KeyTypes.integer(0, 1000),
            "3",
            Role.VOTERS,
            "How many times in a row a broker may be lost before it has to wait when it comes back. A broker is lost "
                    + "when it dies, falls silent or is unhealthy without having asked to stop.");

    public static final ConfigKey<Long> FLAP_WINDOW_MS = withDefault(
            "fencing.flap.window.ms",
            KeyTypes.millis(0, DAY_MS),
            "600000",
            Role.VOTERS,
            "Losses further apart than this are not counted as consecutive.");

    public static final ConfigKey<Long> FLAP_WAIT_MS = withDefault(
            "fencing.flap.wait.ms",
            KeyTypes.millis(1, DAY_MS),
            "2000",
            Role.VOTERS,
            "How long a broker stays fenced after the first loss beyond `fencing.flap.free.losses`. Each further "
                    + "loss doubles the time. `muster brokers unfence` ends the wait.");

    public static final ConfigKey<Long> FLAP_WAIT_MAX_MS = withDefault(
            "fencing.flap.wait.max.ms",
            KeyTypes.millis(1, DAY_MS),
            "300000",
            Role.VOTERS,
            "The longest time that a broker has to wait after a loss.");

    public static final ConfigKey<Integer> PARKING_OWNERS = withDefault(
            "parking.owners",
            KeyTypes.integer(2, 1000),
            "3",
            Role.VOTERS,
            "A partition is parked when this many owners in a row failed to lead it, and hardly any other partition "
                    + "failed in the same way. An owner failed if `lead` threw three times, or if the broker died "
                    + "while `lead` was running. Other broker deaths do not count. A parked partition has no owner "
                    + "until `muster partitions release`.");

    public static final ConfigKey<Long> PARKING_WINDOW_MS = withDefault(
            "parking.window.ms",
            KeyTypes.millis(1, DAY_MS),
            "600000",
            Role.VOTERS,
            "Failures of a partition's owners further apart than this are not counted as consecutive.");

    public static final ConfigKey<Double> PARKING_MAX_SHARE = withDefault(
            "parking.max.share",
            KeyTypes.share(),
            "0.01",
            Role.VOTERS,
            "The largest share of all partitions that may be parked; at least one partition may be, and never half "
                    + "of them. If more partitions fail in the same way, the cause is elsewhere: nothing is parked, "
                    + "and an error is logged.");

    public static final ConfigKey<Long> REPLACEMENT_DELAY_MS = withDefault(
            "replacement.delay.ms",
            KeyTypes.millis(0, 30 * DAY_MS),
            "300000",
            Role.VOTERS,
            "How long a broker must be away before its replicas are moved to other brokers. Leadership does not wait "
                    + "for this: a ready replica takes over at once.");

    public static final ConfigKey<Long> FORGET_AFTER_MS = withDefault(
            "broker.forget.after.ms",
            KeyTypes.millis(0, 30 * DAY_MS),
            "0",
            Role.VOTERS,
            "The controller forgets a broker that has been down for this long and has no replica left; `0` means never. "
                    + "A forgotten broker may join again. A broker is kept while it has an operator's fence, cordon or "
                    + "overrides, or an operation in progress. Needs format level 5.");

    public static final ConfigKey<Long> BALANCE_INTERVAL_MS = withDefault(
            "balance.interval.ms",
            KeyTypes.millis(10, DAY_MS),
            "1000",
            Role.VOTERS,
            "How often the controller checks whether partitions should move: to a preferred leader, to a new broker, "
                    + "or away from a lost one.");

    public static final ConfigKey<Integer> MOVES_IN_FLIGHT_MAX = withDefault(
            "moves.in.flight.max",
            KeyTypes.integer(1, 1_000_000),
            "100",
            Role.VOTERS,
            "The largest number of partitions that may be moving at the same time to balance load. When half of "
                    + "so many are done, the next follow, without a pause of `balance.interval.ms`.");

    public static final ConfigKey<Integer> MOVES_PER_BROKER_MAX = withDefault(
            "moves.per.broker.max",
            KeyTypes.integer(1, 1_000_000),
            "1000000",
            Role.VOTERS,
            "The largest number of these moves that one broker may take part in at the same time, as the one that gets the "
                    + "replica or the one that gives it up. Lower it when each move copies much data.");

    /** In the order of the reference page. */
    static final List<ConfigKey<?>> ALL = List.of(
            MAX_LOST_SHARE,
            MAX_LOST_SHARE_RACK,
            LOST_WINDOW_MS,
            FLAP_FREE_LOSSES,
            FLAP_WINDOW_MS,
            FLAP_WAIT_MS,
            FLAP_WAIT_MAX_MS,
            PARKING_OWNERS,
            PARKING_WINDOW_MS,
            PARKING_MAX_SHARE,
            REPLACEMENT_DELAY_MS,
            FORGET_AFTER_MS,
            BALANCE_INTERVAL_MS,
            MOVES_IN_FLIGHT_MAX,
            MOVES_PER_BROKER_MAX);

    private ControllerKeys() {}
}
