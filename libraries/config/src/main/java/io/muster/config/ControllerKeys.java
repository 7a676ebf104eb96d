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
            "A fencing hold starts when more than this fraction of four or more brokers, or all of three or "
                    + "more, fail at about the same time. A broker fails when it dies, sends no heartbeats, does not "
                    + "apply the log, or reports an unhealthy application. During a hold, partitions fail over at a "
                    + "limited rate, but new copies, automatic unclean elections and the forgetting of brokers wait. "
                    + "The hold ends when enough brokers are back, or after `fencing.lost.window.ms` without a further "
                    + "loss. With `1`, only the rule for all brokers applies.");

    public static final ConfigKey<Double> MAX_LOST_SHARE_RACK = withDefault(
            "fencing.max.lost.share.rack",
            KeyTypes.share(),
            "1",
            Role.VOTERS,
            "The same threshold for the brokers of a single rack. The hold that it starts applies to the "
                    + "whole cluster. The default, `1`, disables it.");

    public static final ConfigKey<Long> LOST_WINDOW_MS = withDefault(
            "fencing.lost.window.ms",
            KeyTypes.millis(0, DAY_MS),
            "10000",
            Role.VOTERS,
            "Losses of brokers that are less than this far apart count together towards the two thresholds "
                    + "above. A fencing hold ends this long after the last loss.");

    public static final ConfigKey<Integer> FLAP_FREE_LOSSES = withDefault(
            "fencing.flap.free.losses",
            KeyTypes.integer(0, 1000),
            "3",
            Role.VOTERS,
            "The number of consecutive times that a broker can be lost before a backoff delays its return. A broker is"
                    + " lost when it dies, stops sending heartbeats or becomes unhealthy without having requested a shutdown.");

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
            "The initial backoff: how long a broker stays fenced after the first loss beyond "
                    + "`fencing.flap.free.losses`. Each further loss doubles it. `muster brokers unfence` cancels the backoff.");

    public static final ConfigKey<Long> FLAP_WAIT_MAX_MS = withDefault(
            "fencing.flap.wait.max.ms",
            KeyTypes.millis(1, DAY_MS),
            "300000",
            Role.VOTERS,
            "The maximum backoff of a flapping broker.");

    public static final ConfigKey<Integer> PARKING_OWNERS = withDefault(
            "parking.owners",
            KeyTypes.integer(2, 1000),
            "3",
            Role.VOTERS,
            "A partition is parked when this many consecutive owners failed to lead it, and almost no other partition "
                    + "failed in the same way. An owner failed if its process died while `lead` "
                    + "was running. Other broker deaths do not count. A parked partition has no owner until `muster partitions "
                    + "release`.");

    public static final ConfigKey<Long> PARKING_WINDOW_MS = withDefault(
            "parking.window.ms",
            KeyTypes.millis(1, DAY_MS),
            "600000",
            Role.VOTERS,
            "Deaths of a partition's owners further apart than this are not counted as consecutive. It is also the "
                    + "longest time for which a broker is avoided after work has failed on it.");

    public static final ConfigKey<Double> PARKING_MAX_SHARE = withDefault(
            "parking.max.share",
            KeyTypes.share(),
            "0.01",
            Role.VOTERS,
            "The maximum fraction of all partitions that can be parked. The limit is at least one partition, and "
                    + "always less than half of them. If more partitions fail in the same way, the cause is elsewhere: nothing "
                    + "is parked, and an error is logged.");

    public static final ConfigKey<Long> REPLACEMENT_DELAY_MS = withDefault(
            "replacement.delay.ms",
            KeyTypes.millis(0, 30 * DAY_MS),
            "300000",
            Role.VOTERS,
            "How long a broker must be down before its replicas are moved to other brokers. Leadership is not delayed:"
                    + " a ready replica takes over immediately. It also applies to a replica that fails on a running broker.");

    public static final ConfigKey<Long> FORGET_AFTER_MS = withDefault(
            "broker.forget.after.ms",
            KeyTypes.millis(0, 30 * DAY_MS),
            "0",
            Role.VOTERS,
            "The controller forgets a broker that has been down for this long and has no replicas left; `0` means "
                    + "never. A forgotten broker can rejoin. A broker is kept while it has an operator's fence, cordon or "
                    + "overrides, or an operation in progress.");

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
            "The maximum number of concurrent partition moves. Repairs do not count drains or balance moves, and drains "
                    + "do not count balance moves. When half that number have completed, more start without waiting for "
                    + "`balance.interval.ms`. If you set this key, it also limits hand-overs to prepared standbys; otherwise "
                    + "the pace of their targets does.");

    public static final ConfigKey<Integer> MOVES_PER_BROKER_MAX = withDefault(
            "moves.per.broker.max",
            KeyTypes.integer(1, 1_000_000),
            "1000000",
            Role.VOTERS,
            "The largest number of these moves that one broker may take part in at the same time, as the one that gets"
                    + " the replica or the one that gives it up. Lower it when each move copies much data.");

    public static final ConfigKey<Boolean> MEMBERS_MANAGE_RESOURCES = withDefault(
            "security.members.manage.resources",
            KeyTypes.bool(),
            "false",
            Role.VOTERS,
            "With TLS, whether a node certificate may alter, pause, resume and delete any resource. Accepting data loss "
                    + "and enabling unclean election still require an operator's certificate.");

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
            MOVES_PER_BROKER_MAX,
            MEMBERS_MANAGE_RESOURCES);

    private ControllerKeys() {}
}
