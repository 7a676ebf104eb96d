package io.muster.controller.duties;

import io.muster.controller.decide.balance.Throttle;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.IntUnaryOperator;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps balance from adding to an overload. A broker that shows strain (a late renewal of its lease, a missed release deadline) is left
 * alone for a while. Then it takes part in a few changes in each round, twice as many each second, like one that has just returned. In
 * an overload, the same holds for the whole cluster. The ramp of a returned broker begins when it has caught up: a leadership
 * would wait behind that work. One without strain that starts its partitions quickly doubles at once. Not thread-safe.
 *
 * <p>Drains and repairs are not throttled.
 */
final class BalancePace {
    private static final SafeLogger LOG = SafeLogger.of(BalancePace.class);
    private static final long SECOND_NS = 1_000_000_000;

    /** The pause after the last sign of strain. */
    static final long PAUSE_NS = 3 * SECOND_NS;

    /** If the strain does not end, one small round runs after this time: uneven load may be its cause. */
    static final long LONGEST_PAUSE_NS = 30 * SECOND_NS;

    /** The limit at the start of a ramp. */
    static final int FIRST_STEP = 4;

    /** After this time a ramp no longer limits anything. */
    static final long RAMP_NS = 12 * SECOND_NS;

    /** A step of a ramp ends early if the broker starts half of its partitions in this time, from their grant on. */
    static final long QUICK_STEP_NS = 100_000_000;

    /** A returned broker is still catching up while its replicas enter their ready sets at shorter intervals, for {@link #LONGEST_PAUSE_NS} at most. */
    static final long CATCHING_UP_NS = SECOND_NS / 2;

    /**
     * The releases and commits before a grant say nothing about the broker, so they have the whole second of the step.
     *
     * @param leaders the broker has made the step when it serves so many before {@code dueNs}
     */
    private record Step(int leaders, boolean isGranted, long dueNs) {
        Step follow(int granted, long nowNs) {
            return isGranted || granted < leaders ? this : new Step(leaders, true, nowNs + QUICK_STEP_NS);
        }
    }

    private final IntUnaryOperator settledLeaders;
    private final LongFunction<Map<Integer, Long>> strainNs;
    private final LongFunction<OptionalLong> overloadNs;

    /** By broker, when its ramp begins. */
    private final Map<Integer, Long> rampNs = new HashMap<>();

    /** When each broker returned whose ramp follows that, and no strain. */
    private final Map<Integer, Long> returnedNs = new HashMap<>();

    private final Map<Integer, Step> steps = new HashMap<>();

    private long clusterRampNs;
    /** When a round last ran without anybody pausing. */
    private long unpausedNs;

    /** The first two functions take the current time; see {@link io.muster.controller.liveness.FailureDetector#overloadNs}. */
    BalancePace(
            LongFunction<Map<Integer, Long>> strainNs,
            LongFunction<OptionalLong> overloadNs,
            IntUnaryOperator settledLeaders,
            long nowNs) {
        this.settledLeaders = settledLeaders;
        this.strainNs = strainNs;
        this.overloadNs = overloadNs;
        this.clusterRampNs = nowNs - RAMP_NS;
        this.unpausedNs = nowNs;
    }

    /** The broker showed strain at that time. */
    void strained(int broker, long atNs) {
        if (rampNs.merge(broker, atNs + PAUSE_NS, Math::max) == atNs + PAUSE_NS) {
            returnedNs.remove(broker);
            steps.remove(broker);
        }
    }

    void follow(Applied applied, long nowNs) {
        ImageDelta delta = applied.delta();
        for (ImageDelta.BrokerChange change : delta.brokers()) {
            Broker before = change.before();
            Broker after = change.after();
            if (after != null && after.isUnfenced() && (before == null || !before.isUnfenced())) {
                steps.remove(after.id());
                if (rampNs.merge(after.id(), nowNs, Math::max) == nowNs) {
                    returnedNs.put(after.id(), nowNs);
                    if (applied.after().resourcesOn(after.id()).stream().anyMatch(Resource::isReplicated)) {
                        rampNs.put(after.id(), nowNs + PAUSE_NS); // until its first replica is ready
                    }
                }
            }
        }
        steps.replaceAll(
                (broker, step) -> step.follow(applied.after().work(broker).leaders(), nowNs));
        if (!returnedNs.isEmpty()) {
            delta.partitions().forEach(change -> followCatchingUp(change.before(), change.after(), nowNs));
        }
    }

    private void followCatchingUp(@Nullable PartitionState before, @Nullable PartitionState after, long nowNs) {
        if (before != null && after != null && after.resource().isReplicated()) {
            for (int broker : after.readyBrokers()) {
                Long sinceNs = returnedNs.get(broker);
                if (sinceNs != null
                        && nowNs - sinceNs < LONGEST_PAUSE_NS
                        && before.hasReplica(broker)
                        && !before.isReady(broker)
                        && !before.isAdding(broker)) {
                    rampNs.put(broker, nowNs + CATCHING_UP_NS);
                    steps.remove(broker);
                }
            }
        }
    }

    /** Times the starts of the round that begins now. Leaderships from earlier rounds do not count. */
    void timeSteps(MetadataImage image, long nowNs) {
        for (int broker : returnedNs.keySet()) {
            Long beginsNs = rampNs.get(broker);
            if (beginsNs != null && nowNs >= beginsNs) {
                int leaders = image.work(broker).leaders() + limit(nowNs - beginsNs, false) / 2;
                steps.putIfAbsent(broker, new Step(leaders, false, nowNs + SECOND_NS));
            }
        }
    }

    /** Doubles the limit of each broker that has made its step quickly. Returns true if there is one. */
    boolean endQuickSteps(long nowNs) {
        steps.values().removeIf(step -> nowNs >= step.dueNs());
        List<Integer> quick = steps.entrySet().stream()
                .filter(step -> settledLeaders.applyAsInt(step.getKey())
                        >= step.getValue().leaders())
                .map(Map.Entry::getKey)
                .toList();
        for (int broker : quick) {
            steps.remove(broker);
            rampNs.computeIfPresent(broker, (id, beginsNs) -> beginsNs - SECOND_NS);
        }
        return !quick.isEmpty();
    }

    /** The limits for a round that begins now. */
    Throttle nextRound(long nowNs) {
        strainNs.apply(nowNs).forEach(this::strained);
        rampNs.values().removeIf(beginsNs -> nowNs - beginsNs >= RAMP_NS);
        returnedNs.keySet().retainAll(rampNs.keySet());
        overloadNs.apply(nowNs).ifPresent(atNs -> {
            if (nowNs - clusterRampNs >= RAMP_NS) {
                LOG.info("Balance is backing off, because the cluster is overloaded");
            }
            clusterRampNs = Math.max(clusterRampNs, atNs + PAUSE_NS);
        });
        boolean isAnyPausing = clusterRampNs > nowNs || rampNs.values().stream().anyMatch(beginsNs -> beginsNs > nowNs);
        boolean mayPause = isAnyPausing && nowNs - unpausedNs < LONGEST_PAUSE_NS;
        unpausedNs = mayPause ? unpausedNs : nowNs;
        Map<Integer, Integer> byBroker = new HashMap<>();
        rampNs.forEach((broker, beginsNs) -> byBroker.put(broker, limit(nowNs - beginsNs, mayPause)));
        return new Throttle(limit(nowNs - clusterRampNs, mayPause), byBroker);
    }

    private static int limit(long sinceRampNs, boolean mayPause) {
        if (sinceRampNs < 0) {
            return mayPause ? 0 : FIRST_STEP;
        }
        return sinceRampNs >= RAMP_NS ? Integer.MAX_VALUE : FIRST_STEP << (int) (sinceRampNs / SECOND_NS);
    }
}
