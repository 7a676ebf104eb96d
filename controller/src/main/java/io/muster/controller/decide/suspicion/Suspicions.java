package io.muster.controller.decide.suspicion;

import io.muster.controller.decide.Sentences;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.Suspect;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Which partitions kill their owners, as one decision sees and changes it. A strike is one owner whose process ended while it was starting
 * to lead the partition. Each leader epoch counts once, so a report may be repeated. A broker that dies again before another one has adds
 * no strike, because the fault may be its own, unless no other broker could be tried.
 * Other deaths and exceptions are never strikes.
 *
 * <p>A partition is parked when its row of strikes is long enough <em>and</em> it stands out: hardly another one has nearly as
 * many. In an outage that is not the partitions' fault (everything is killed while it starts) many fail
 * alike and nothing is parked. Not thread-safe; lives for one decision.
 *
 * <p>A partition that alone has twice the required strikes is parked, within the limit, however many others once failed with it.
 */
public final class Suspicions {
    /** How long an owner has to say that it leads well, once it must: a heartbeat that gets lost is said again within it. */
    private static final long ANSWER_MS = 2000;

    /** So many partitions that failed lately, at two brokers or more, are no accident of each, however few owners each has met and
     * whether or not they are led well since a moment. */
    private static final int WIDESPREAD = 5;

    private final MetadataImage image;
    private final Parking rules;
    private final long clockMs;
    private final int limit;
    private final TreeMap<Integer, Suspect> now = new TreeMap<>();
    private final Map<Integer, Suspect> changed = new TreeMap<>();
    private int parked;

    public Suspicions(MetadataImage image, Parking rules, long clockMs) {
        this.image = image;
        this.rules = rules;
        this.clockMs = clockMs;
        this.limit = rules.limit(image.partitionCount());
        for (Suspect suspect : image.suspects()) {
            if (suspect.parked() || !isStale(suspect, rules, clockMs)) {
                now.put(suspect.slot(), suspect);
                parked += suspect.parked() ? 1 : 0;
            }
        }
    }

    /** True if the last strike is so long ago that the suspicion is dropped. */
    public static boolean isStale(Suspect suspect, Parking rules, long clockMs) {
        return !suspect.parked() && clockMs - suspect.lastMs() >= rules.windowMs();
    }

    /** The process of {@code owner} ended while it was starting to lead at {@code epoch}. Returns true if the partition is now parked. */
    public boolean strike(PartitionState state, int owner, long epoch, String reason, BrokerIndex brokers) {
        Suspect before = now.get(state.slot());
        if (before != null && before.parked()) {
            return false;
        }
        if (before == null && now.size() >= Parking.MAX_SUSPECTS) {
            return false;
        }
        int strikes = before == null
                ? 1
                : before.strikes() + (before.lastOwner() == owner && hasAlternative(state, owner, brokers) ? 0 : 1);
        if (before != null && epoch <= before.lastEpoch()) {
            return false;
        }
        boolean park = strikes >= rules.owners() && standsOut(state.slot(), strikes);
        if (park && before != null && isOutdated(state, epoch) && clockMs - before.lastMs() < ANSWER_MS) {
            return false;
        }
        put(new Suspect(state.slot(), strikes, clockMs, epoch, park, reason, owner));
        parked += park ? 1 : 0;
        return park;
    }

    private static boolean hasAlternative(PartitionState state, int owner, BrokerIndex brokers) {
        boolean isDurable = state.resource().isDurable();
        IntStream replicas = Arrays.stream(state.replicas())
                .filter(id -> (!isDurable || state.isComplete(id)) && brokers.mayLeadAsLastResort(state, id));
        IntStream hosts =
                brokers.destinations(state).map(brokers::id).filter(id -> !isDurable && brokers.mayLead(state, id));
        List<Integer> failed = brokers.recentFailures().leadFailures(state).brokers();
        return IntStream.concat(replicas, hosts).anyMatch(id -> id != owner && !failed.contains(id));
    }

    /**
     * Another broker leads it since. Dead owners may come back together and late, when it has long been led well; who leads it
     * says so, but only after it has become suspected.
     */
    private static boolean isOutdated(PartitionState state, long epoch) {
        return state.leader() != PartitionState.NONE && state.leaderEpoch() > epoch;
    }

    /** Counts itself: with those that have at most one strike less and those that are parked, it must stay within the limit. */
    private boolean standsOut(int slot, int strikes) {
        int alike = 1;
        int others = 0;
        Set<Integer> failing = new HashSet<>();
        // Work that is placed anew meets more owners than the rest: that it is ahead does not make it stand out.
        int alikeFrom = Math.max(2, Math.min(strikes, rules.owners()) - 1);
        for (Suspect other : now.values()) {
            if (other.slot() != slot && !other.parked()) {
                others++;
                failing.add(other.lastOwner());
                alike += other.strikes() >= alikeFrom ? 1 : 0;
            }
        }
        boolean widespread = others >= WIDESPREAD && failing.size() >= 2;
        // Each death makes suspects of what was about to be led beside it. They must not protect what goes on killing
        // alone.
        boolean killsAlone = alike == 1 && strikes >= 2 * rules.owners();
        return alike + parked <= limit && (!widespread || killsAlone);
    }

    /** An owner leads it well: its row begins anew. It stays suspected, so that it does not go back to where it failed. */
    void led(PartitionState state, long epoch) {
        Suspect before = now.get(state.slot());
        if (before != null && !before.parked() && before.strikes() > 1 && epoch > before.lastEpoch()) {
            put(new Suspect(before.slot(), 1, before.lastMs(), epoch - 1, false, before.reason(), before.lastOwner()));
        }
    }

    private void put(Suspect suspect) {
        now.put(suspect.slot(), suspect);
        changed.put(suspect.slot(), suspect);
    }

    boolean isEmpty() {
        return changed.isEmpty();
    }

    public List<Record> records() {
        return changed.values().stream()
                .map(suspect ->
                        Record.newBuilder().setSuspect(suspect.toRecord()).build())
                .toList();
    }

    /** "orders/3 was parked because 3 owners in a row failed to lead it, …", for the log. */
    public String summary() {
        List<String> parts = new ArrayList<>();
        @Nullable Suspect one = null;
        int others = 0;
        for (Suspect suspect : changed.values()) {
            if (suspect.parked()) {
                parts.add(name(suspect) + " was parked because " + suspect.strikes()
                        + " owners in a row failed to lead it, last failure: " + Sentences.clause(suspect.reason()));
            } else if (one == null) {
                one = suspect;
            } else {
                others++;
            }
        }
        if (one != null) {
            parts.add(name(one) + (others > 0 ? " and " + others + " more are" : " is") + " suspected: " + one.strikes()
                    + (one.strikes() == 1 ? " owner failed" : " owners in a row failed"));
        }
        return String.join("; ", parts);
    }

    private String name(Suspect suspect) {
        return image.partitionAt(suspect.slot()).name();
    }

    /** The record that ends a suspicion. */
    public static Record cleared(int slot) {
        return Record.newBuilder()
                .setSuspect(new Suspect(slot, 0, 0, 0, false, "", PartitionState.NONE).toRecord())
                .build();
    }
}
