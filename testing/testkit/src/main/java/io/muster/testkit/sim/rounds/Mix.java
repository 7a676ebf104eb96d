package io.muster.testkit.sim.rounds;

import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.work.SimFeature;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * What is enabled in one run. Each seed draws its own subset (swarm testing): a run with few kinds of fault repeats them often, and no other
 * fault hides their consequences.
 *
 * @param commands for each request, the operator draws a group and then one of its commands
 * @param incidents the run ends with the first one or two of these that are possible in its cluster
 */
public record Mix(
        Set<SimFeature> features,
        Set<FaultKind> faults,
        List<List<OperatorCommand>> commands,
        List<Incident> incidents) {
    /** For a user's workload: nothing that deletes its data, or needs the generated application. */
    public static final Mix REHEARSAL = new Mix(
            Set.of(),
            EnumSet.range(FaultKind.KILL, FaultKind.RECOVERY),
            List.of(
                    List.of(OperatorCommand.MOVE),
                    List.of(OperatorCommand.MOVE),
                    List.of(OperatorCommand.MOVE),
                    List.of(OperatorCommand.FENCE),
                    List.of(
                            OperatorCommand.DRAIN,
                            OperatorCommand.DRAIN_LEADERS,
                            OperatorCommand.REPLACE,
                            OperatorCommand.REPLACE_NOW,
                            OperatorCommand.MAINTENANCE),
                    List.of(OperatorCommand.CHANGE_OPERATION),
                    List.of(OperatorCommand.CORDON),
                    List.of(OperatorCommand.PAUSE_BALANCE),
                    List.of(OperatorCommand.SET_CAPACITY),
                    List.of(OperatorCommand.REASSIGN),
                    List.of(OperatorCommand.CHANGE_SETTING),
                    List.of(OperatorCommand.ALTER),
                    List.of(OperatorCommand.ELECT),
                    List.of(OperatorCommand.CHANGE_TIMING),
                    List.of(OperatorCommand.MISTAKE)));

    /** These follow from the seed's cluster shape, or from what happens in the run. */
    private static final Set<SimFeature> INCIDENTAL = Set.of(
            SimFeature.TOKEN_FENCED,
            SimFeature.ORPHANS,
            SimFeature.FORGOTTEN_COPIES,
            SimFeature.FORGOTTEN_BROKERS,
            SimFeature.GRACE,
            SimFeature.DECISIONS_IN_PIECES,
            SimFeature.COMBINED_VOTERS,
            SimFeature.DEDICATED_VOTERS);

    /** Without incidents. */
    public Mix(Set<SimFeature> features, Set<FaultKind> faults, List<List<OperatorCommand>> commands) {
        this(features, faults, commands, List.of());
    }

    public Mix endingWith(List<Incident> candidates) {
        return new Mix(features, faults, commands, candidates);
    }

    Mix with(SimFeature feature) {
        Set<SimFeature> more = EnumSet.of(feature);
        more.addAll(features);
        return new Mix(more, faults, commands, incidents);
    }

    public boolean has(OperatorCommand command) {
        return commands.stream().anyMatch(group -> group.contains(command));
    }

    static Mix draw(long seed, Set<FaultKind> required) {
        SplittableRandom random = new SplittableRandom(seed).split();
        EnumSet<SimFeature> featuresDrawnFirst = EnumSet.complementOf(EnumSet.of(
                SimFeature.SKIPPED_PREPARE,
                SimFeature.SLOW_CALLS,
                SimFeature.REPORTED_LOADS,
                SimFeature.HANDLED_RESOURCES,
                SimFeature.CHECKPOINTS,
                SimFeature.OPTIONAL_SINGLETONS,
                SimFeature.TRUSTED_PROOF_OF_DEATH,
                SimFeature.ELECTIONS,
                SimFeature.OUTDATED_LISTS,
                SimFeature.KEYED_WORK));
        Set<SimFeature> features = EnumSet.noneOf(SimFeature.class);
        for (SimFeature feature : featuresDrawnFirst) {
            if (random.nextDouble() < 0.55) {
                features.add(feature);
            }
            if (feature == SimFeature.STORED_PARTITIONS) {
                skipTwoDraws(random);
            }
        }
        features.removeAll(INCIDENTAL);
        skipTwoDraws(random);
        EnumSet<FaultKind> ofDecisions = EnumSet.of(FaultKind.BUSY_LOG, FaultKind.DELAYED_PIECE);
        EnumSet<FaultKind> drawnFirst = EnumSet.complementOf(ofDecisions);
        drawnFirst.removeAll(Set.of(FaultKind.OLDER_COPY, FaultKind.FORGED_DEATH, FaultKind.QUORUM_GAP));
        Set<FaultKind> faults = subset(drawnFirst, random.nextDouble(0.1, 0.9), random);
        faults.addAll(required);
        Set<OperatorCommand> commands = subset(EnumSet.allOf(OperatorCommand.class), random.nextDouble(0.2, 1), random);
        if (features.contains(SimFeature.AUTOMATIC_IDS)) {
            commands.add(OperatorCommand.ADD_BROKER);
        }
        if (features.contains(SimFeature.UNFINALIZED) && random.nextBoolean()) {
            commands.add(OperatorCommand.FINALIZE_LEVEL);
        }
        if (features.contains(SimFeature.PARKING)) {
            faults.add(FaultKind.CRASH_IN_LEAD);
        }
        if (features.contains(SimFeature.FENCING_HOLD)) {
            faults.add(FaultKind.MASS_ISOLATION);
        }
        // Partitions are declared with a data directory. A clone has no logs, and only its data id reveals that.
        if (features.contains(SimFeature.STORED_PARTITIONS)
                || (features.contains(SimFeature.REPLICATED) && faults.contains(FaultKind.CLONED_DIRECTORY))) {
            features.add(SimFeature.DATA_IDS);
        }
        List<Incident> incidents = Arrays.asList(Incident.values());
        Collections.shuffle(incidents, new Random(random.nextLong()));
        // Drawn last, so that they do not change the rest of a known seed's mix.
        if (random.nextInt(3) == 0) {
            features.add(SimFeature.SKIPPED_PREPARE);
        }
        if (random.nextBoolean()) {
            features.add(SimFeature.SLOW_CALLS);
        }
        if (random.nextInt(3) == 0) {
            features.add(SimFeature.HANDLED_RESOURCES);
        }
        if (random.nextBoolean()) {
            features.add(SimFeature.CHECKPOINTS);
        }
        if (random.nextBoolean()) {
            features.add(SimFeature.REPORTED_LOADS);
        }
        faults.addAll(subset(ofDecisions, 0.4, random));
        if (random.nextInt(3) == 0) {
            features.add(SimFeature.OPTIONAL_SINGLETONS);
        }
        if (random.nextBoolean()) {
            faults.add(FaultKind.OLDER_COPY);
        }
        // An operator who trusts the proof vouches that nothing forges it.
        if (random.nextBoolean()) {
            faults.add(FaultKind.FORGED_DEATH);
        } else if (!faults.contains(FaultKind.FORGED_DEATH) && random.nextInt(4) > 0) {
            features.add(SimFeature.TRUSTED_PROOF_OF_DEATH);
        }
        if (random.nextInt(3) == 0) {
            features.add(SimFeature.ELECTIONS);
        }
        if (random.nextBoolean()) {
            faults.add(FaultKind.QUORUM_GAP);
        }
        if (random.nextBoolean()) {
            features.add(SimFeature.OUTDATED_LISTS);
        }
        if (random.nextInt(3) == 0) {
            features.add(SimFeature.KEYED_WORK);
        }
        return of(features, faults, commands).endingWith(incidents);
    }

    /** The recorded seeds of planted bugs depend on the position of each draw. */
    private static void skipTwoDraws(SplittableRandom random) {
        random.longs(2).forEach(_ -> {});
    }

    /** All commands are equally likely. */
    public static Mix of(Set<SimFeature> features, Set<FaultKind> faults, Set<OperatorCommand> commands) {
        return new Mix(
                features, faults, commands.stream().sorted().map(List::of).toList());
    }

    private static <E extends Enum<E>> Set<E> subset(EnumSet<E> all, double share, SplittableRandom random) {
        Set<E> subset = EnumSet.copyOf(all);
        subset.removeIf(each -> random.nextDouble() >= share);
        return subset;
    }
}
