package io.muster.config;

import static io.muster.config.ConfigKey.derived;
import static io.muster.config.ConfigKey.optional;
import static io.muster.config.ConfigKey.withDefault;

import java.util.List;
import java.util.Map;

/** What a broker offers, and the timing between brokers and the controller. */
public final class BrokerKeys {
    private static final long HOUR_MS = 3_600_000;
    private static final long DAY_MS = 24 * HOUR_MS;

    public static final ConfigKey<String> RACK = optional(
            "broker.rack",
            KeyTypes.text(),
            Role.BROKERS,
            "The failure domain of this broker, such as a rack or a zone. The replicas of a partition are spread "
                    + "over racks.");

    public static final ConfigKey<String> VERSION = optional(
            "broker.version",
            KeyTypes.text(),
            Role.BROKERS,
            "The version of the application on this broker, such as an image tag. During a deploy, work that leaves a "
                    + "stopping broker goes to the version that is being rolled out. Versions are only compared for "
                    + "equality.");

    public static final ConfigKey<Map<String, String>> TAGS = optional(
            "broker.tags",
            KeyTypes.labels(),
            Role.BROKERS,
            "Labels of this broker. A resource may require that its replicas are placed only on brokers with certain "
                    + "tags.");

    public static final ConfigKey<Integer> CAPACITY = withDefault(
            "broker.capacity",
            KeyTypes.integer(1, 1_000_000),
            "100",
            Role.BROKERS,
            "The relative capacity of this broker: a broker with 200 gets twice as many partitions as one with 100.");

    public static final ConfigKey<Integer> REPLICAS_MAX = optional(
            "broker.replicas.max",
            KeyTypes.integer(1, 100_000_000),
            Role.BROKERS,
            "The maximum number of replicas that fit in this broker's memory. Further replicas go to other brokers, or wait. "
                    + "A resource is rejected if this broker "
                    + "would exceed the limit after another broker's failure. The default is derived from the heap size: 100 MB "
                    + "for the broker and 1,100 bytes per replica, or about 390,000 with the default heap of 512 MB.");

    public static final ConfigKey<Long> LOAD_INTERVAL_MS = withDefault(
            "broker.load.interval.ms",
            KeyTypes.millis(100, HOUR_MS),
            "60000",
            Role.BROKERS,
            "The averaging window for the partition load that the application reports (`Ownership.reportLoad`), and "
                    + "the minimum interval between two load updates.");

    public static final ConfigKey<Map<String, String>> ENDPOINTS = optional(
            "broker.endpoints",
            KeyTypes.labels(),
            Role.BROKERS,
            "The application's own addresses, as `name=address`. Muster returns them unchanged to clients that look up"
                    + " a partition's leader.");

    public static final ConfigKey<Long> HEARTBEAT_INTERVAL_MS = withDefault(
            "broker.heartbeat.interval.ms",
            KeyTypes.millis(10, 60_000),
            "500",
            Role.ALL,
            "The interval between a broker's heartbeats, and between its lease requests. A registered broker uses the controller's value. Change this "
                    + "and the other lease timings with `muster settings set`, without a restart.");

    public static final ConfigKey<Long> RPC_TIMEOUT_MS = withDefault(
            "broker.rpc.timeout.ms",
            KeyTypes.millis(10, 60_000),
            "500",
            Role.ALL,
            "How long a broker waits for a connection or a response before it tries another voter. If responses take "
                    + "more than half this time, the timeout grows to twice the response time, up to eight times this value.");

    public static final ConfigKey<Long> LEASE_MS = derived(
            "broker.lease.ms",
            KeyTypes.millis(20, HOUR_MS),
            "two thirds of `broker.session.timeout.ms`",
            settings -> settings.find(BrokerKeys.SESSION_TIMEOUT_MS).map(session -> session * 2 / 3),
            Role.ALL,
            "The lease duration. A lease starts when the broker sends a request, and is valid once a majority of the voters "
                    + "has granted it. When it expires, the broker stops acting as owner without being told. "
                    + "The lease must outlast one lost request (2 × `broker.heartbeat.interval.ms` + `broker.rpc.timeout.ms` <"
                    + " `broker.lease.ms`) and expire before the session (`broker.lease.ms` + `broker.clock.drift.margin.ms` < "
                    + "`broker.session.timeout.ms`).");

    public static final ConfigKey<Long> LEASE_GRACE_MS = withDefault(
            "broker.lease.grace.ms",
            KeyTypes.millis(0, HOUR_MS),
            "0",
            Role.BROKERS,
            "How long this broker keeps its partitions after its lease has expired. During that time they are "
                    + "suspended: guards reject work, but `release` is not called. If the lease is renewed, each partition that "
                    + "has no other owner resumes without a new `lead`. `0` releases them immediately.");

    public static final ConfigKey<Long> SESSION_TIMEOUT_MS = withDefault(
            "broker.session.timeout.ms",
            KeyTypes.millis(50, HOUR_MS),
            "3000",
            Role.ALL,
            "How long a broker may go unheard by a majority of the voters before the controller fences it and moves its partitions. Use "
                    + "the same value in every voter's config file. A cluster-wide value from `muster settings set` overrides "
                    + "it.");

    public static final ConfigKey<Long> DRIFT_MARGIN_MS = withDefault(
            "broker.clock.drift.margin.ms",
            KeyTypes.millis(1, 60_000),
            "100",
            Role.ALL,
            "The maximum drift between two monotonic clocks during one session. A lease expires at least this long "
                    + "before its session.");

    public static final ConfigKey<Long> RELEASE_TIMEOUT_MS = withDefault(
            "broker.release.timeout.ms",
            KeyTypes.millis(1, HOUR_MS),
            "1000",
            Role.ALL,
            "How long the guard stays open for `beforeRelease`, and how long a hand-over waits for `release` if the resource is "
                    + "token-fenced or the work has failed. A resource can override this timeout (`muster resources create --release-timeout`).");

    public static final ConfigKey<Long> LEAD_TIMEOUT_MS = withDefault(
            "broker.lead.timeout.ms",
            KeyTypes.millis(1_000, DAY_MS),
            "30000",
            Role.BROKERS,
            "How long `lead` may run before another broker is tried. Time spent waiting for a thread does not count, and "
                    + "each miss doubles the timeout. A resource can override it (`muster resources create --lead-timeout`).");

    public static final ConfigKey<Integer> LEAD_CONCURRENCY = withDefault(
            "broker.lead.concurrency",
            KeyTypes.integer(1, 1_024),
            "16",
            Role.BROKERS,
            "How many calls of `lead` run at once. A failover takes about the partitions per broker, divided by this, times "
                    + "the duration of one call. Raise it if `lead` blocks and your connection pool allows it. Calls that have run "
                    + "for over a second do not count, up to eight times this value or 128 calls, whichever is less.");

    public static final ConfigKey<Long> PREPARE_TIMEOUT_MS = withDefault(
            "broker.prepare.timeout.ms",
            KeyTypes.millis(1_000, DAY_MS),
            "300000",
            Role.BROKERS,
            "How long `prepare` may run without reporting progress before another broker is tried. Time spent waiting for a "
                    + "thread does not count, and each miss doubles the timeout. A resource can override it "
                    + "(`muster resources create --prepare-timeout`).");

    public static final ConfigKey<Boolean> PREPARE_INTERRUPT = withDefault(
            "broker.prepare.interrupt.enabled",
            KeyTypes.bool(),
            "true",
            Role.BROKERS,
            "Whether a running `prepare` is interrupted when its replica is no longer wanted. Turn this off if `prepare` "
                    + "uses a `FileChannel` that other partitions share, because an interrupt closes it.");

    public static final ConfigKey<Long> SHUTDOWN_TIMEOUT_MS = withDefault(
            "shutdown.timeout.ms",
            KeyTypes.millis(0, HOUR_MS),
            "10000",
            Role.ALL,
            "How long a stopping node waits for the next owners of its partitions. Setting it, even to its default, also limits "
                    + "the wait for running guarded actions and callbacks, which is otherwise five minutes. Set it only for longer "
                    + "runs, for a leave that copies data, or below a supervisor's grace period that you cannot raise.");

    private static final long STOP_LIMIT_MS = 300_000;

    public static final ConfigKey<Boolean> LEAVE_ON_SHUTDOWN = withDefault(
            "broker.leave.on.shutdown",
            KeyTypes.bool(),
            "false",
            Role.BROKERS,
            "Whether a graceful shutdown moves this broker's replicas to other brokers and unregisters it, as "
                    + "`Muster.leave` does. The moves may take three quarters of `shutdown.timeout.ms`. Enable it for "
                    + "brokers that do not return, such as the pods of a Deployment.");

    public static final ConfigKey<Boolean> PROOF_OF_DEATH = withDefault(
            "broker.proof.of.death.enabled",
            KeyTypes.bool(),
            "true",
            Role.VOTERS,
            "Whether the controller fences a broker immediately on proof that its process died: its host closed its "
                    + "connections, and new connections to its verified address are refused. Leased partitions still wait for "
                    + "its lease, unless their resource has `--proof-of-death always`. If disabled, every failover takes the "
                    + "session timeout.");

    /** What leases and hand-overs rest on: the controller's values apply to all brokers. */
    static final List<ConfigKey<?>> TIMINGS =
            List.of(HEARTBEAT_INTERVAL_MS, LEASE_MS, SESSION_TIMEOUT_MS, DRIFT_MARGIN_MS, RELEASE_TIMEOUT_MS);

    /** In the order of the reference page. */
    static final List<ConfigKey<?>> ALL = List.of(
            RACK,
            VERSION,
            TAGS,
            CAPACITY,
            REPLICAS_MAX,
            LOAD_INTERVAL_MS,
            ENDPOINTS,
            HEARTBEAT_INTERVAL_MS,
            RPC_TIMEOUT_MS,
            LEASE_MS,
            LEASE_GRACE_MS,
            SESSION_TIMEOUT_MS,
            DRIFT_MARGIN_MS,
            RELEASE_TIMEOUT_MS,
            LEAD_TIMEOUT_MS,
            LEAD_CONCURRENCY,
            PREPARE_TIMEOUT_MS,
            PREPARE_INTERRUPT,
            SHUTDOWN_TIMEOUT_MS,
            LEAVE_ON_SHUTDOWN,
            PROOF_OF_DEATH);

    private BrokerKeys() {}

    /** How long a stop waits for running work. */
    public static long stopLimitMs(Settings settings) {
        return settings.isGiven(SHUTDOWN_TIMEOUT_MS) ? settings.get(SHUTDOWN_TIMEOUT_MS) : STOP_LIMIT_MS;
    }
}
