package io.muster.controller.decide;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The state after too many brokers were lost together. Such a fault is often brief, or the controller's own, so whatever is expensive or
 * irreversible waits: new copies, unclean elections by policy, and forgetting brokers. Failover does not wait.
 *
 * <p>A hold follows from the losses in the log and the brokers that look dead now. It has no other state, so the next controller and a
 * forecast reach the same result.
 *
 * @param extent the exceeded thresholds, such as "3 of 5 brokers"; empty without a hold
 * @param failing the brokers that look dead and are not fenced yet; empty without a hold
 * @param silent those of them that send no heartbeats
 * @param hasSurvivor true if an unfenced broker is healthy
 */
public record FencingHold(String extent, Set<Integer> failing, Set<Integer> silent, boolean hasSurvivor) {
    public static final FencingHold NONE = new FencingHold("", Set.of(), Set.of(), true);

    /** In the history entry of a decision that has chosen leaders without the {@link #excluded} brokers. */
    public static final String PASSED_OVER = "silent brokers were passed over";

    /** The smallest result of {@link #takeOversAtOnce}. */
    public static final int FEWEST_AT_ONCE = 1000;

    /** Among fewer brokers, every loss is a large share. */
    private static final int FEWEST_FOR_SHARE = 4;
    /** Among fewer brokers, the loss of all does not suggest a common cause. */
    private static final int FEWEST_FOR_ALL = 3;

    public FencingHold {
        failing = Set.copyOf(failing);
        silent = Set.copyOf(silent);
    }

    /** The hold by the log alone. */
    public static FencingHold of(MetadataImage image, FencingLimits limits, long clockMs) {
        return of(image, limits, Set.of(), Set.of(), clockMs);
    }

    public static FencingHold of(
            MetadataImage image, FencingLimits limits, Set<Integer> failing, Set<Integer> silent, long clockMs) {
        if (clockMs < image.fencingLiftedUntilMs()) {
            return NONE;
        }
        long unstableSinceMs = unstableSinceMs(image, limits.windowMs(), clockMs);
        Count cluster = new Count();
        Map<String, Count> racks = new TreeMap<>();
        for (Broker broker : image.brokers()) {
            boolean isOut = !broker.isLive();
            boolean isLost = failing.contains(broker.id())
                    || (isOut && broker.losses().count() > 0 && broker.losses().lastMs() >= unstableSinceMs);
            if (isLost || !isOut) {
                cluster.add(isLost);
                if (limits.ofRack() < 1 && !broker.rack().isEmpty()) {
                    racks.computeIfAbsent(broker.rack(), rack -> new Count()).add(isLost);
                }
            }
        }
        List<String> exceeded = new ArrayList<>();
        if (cluster.exceeds(limits.ofCluster())) {
            exceeded.add(cluster.describe());
        }
        racks.forEach((rack, count) -> {
            if (count.exceeds(limits.ofRack())) {
                exceeded.add(count.describe() + " of rack " + rack);
            }
        });
        return exceeded.isEmpty()
                ? NONE
                : new FencingHold(String.join(" and ", exceeded), failing, silent, cluster.lost < cluster.brokers);
    }

    /** The first loss after the latest whole window without one; {@link Long#MAX_VALUE} if there is no such loss. */
    private static long unstableSinceMs(MetadataImage image, long windowMs, long clockMs) {
        NavigableSet<Long> lossesMs = new TreeSet<>();
        for (Broker broker : image.brokers()) {
            if (broker.losses().count() > 0) {
                lossesMs.add(broker.losses().lastMs());
            }
        }
        long sinceMs = Long.MAX_VALUE;
        for (long lossMs : lossesMs.descendingSet()) {
            if (Math.min(sinceMs, clockMs) - lossMs < windowMs) {
                sinceMs = lossMs;
            }
        }
        return sinceMs;
    }

    /** How many partitions the survivors of a mass failure take over in one step, given how many they lead. */
    public static long takeOversAtOnce(long ledBySurvivors) {
        return Math.max(FEWEST_AT_ONCE, ledBySurvivors / 4);
    }

    public boolean isActive() {
        return !extent.isEmpty();
    }

    /** The silent brokers that wait for their turn to be fenced. No decision grants them partitions. */
    public Set<Integer> excluded() {
        return hasSurvivor ? silent : Set.of();
    }

    /** For operators; empty without a hold. */
    public String description() {
        if (!isActive()) {
            return "";
        }
        return "Fencing hold: " + extent + " failed at about the same time. "
                + (hasSurvivor
                        ? "Their partitions fail over; new copies and automatic unclean elections wait until the other brokers are stable."
                        : "No healthy broker is left to take over; check the brokers and their network to the controller.");
    }

    private static final class Count {
        private int brokers;
        private int lost;

        void add(boolean isLost) {
            brokers++;
            lost += isLost ? 1 : 0;
        }

        boolean exceeds(double share) {
            return (brokers >= FEWEST_FOR_ALL && lost == brokers)
                    || (brokers >= FEWEST_FOR_SHARE && lost > share * brokers);
        }

        String describe() {
            return lost + " of " + brokers + " brokers";
        }
    }
}
