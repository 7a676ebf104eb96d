package io.muster.testkit.sim.run;

import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCandidate;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimNode;
import io.muster.testkit.sim.node.SimSettings;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/** Lets the running applications enter and leave elections at random times. Not thread-safe. */
final class Candidates {
    private static final long MS = 1_000_000;
    private static final long SHORTEST_PAUSE_NS = 400 * MS;
    private static final double LONGEST_TO_SHORTEST = 20;

    private final SimCluster cluster;
    private final List<String> names;
    /** Separate, so that elections do not change the faults and requests of a seed. */
    private final SplittableRandom random;

    private int round;

    Candidates(SimCluster cluster) {
        this.cluster = cluster;
        this.names = SimSettings.elections(cluster.features());
        this.random = new SplittableRandom(cluster.shape().seed() * 31 + 13);
    }

    /** Each round has its own pace. */
    void start() {
        if (!names.isEmpty()) {
            next(round, (long) (SHORTEST_PAUSE_NS * Math.pow(LONGEST_TO_SHORTEST, random.nextDouble())));
        }
    }

    /** The open entries stay. */
    void stop() {
        round++;
    }

    private void next(int ofRound, long meanPauseNs) {
        cluster.queue().after(random.nextLong(2 * meanPauseNs), () -> {
            if (round == ofRound) {
                act();
                next(ofRound, meanPauseNs);
            }
        });
    }

    /** The first name changes rarely, so its owners have long tenures. */
    private void act() {
        String name = names.get(random.nextInt(8) == 0 ? 0 : random.nextInt(1, names.size()));
        int owner = cluster.view().leaderOf(name, 0).orElse(-1);
        switch (random.nextInt(12)) {
            case 0 ->
                brokers(broker -> true).forEach(broker -> broker.candidate().leave(name));
            case 1, 2, 3 -> changeOne(name, broker -> broker.id() == owner);
            case 4, 5, 6 ->
                changeOne(name, broker -> broker.isLeaving() || !broker.core().hasLease());
            default -> changeOne(name, broker -> true);
        }
    }

    /** One in three changes is reversed at once, up to three times, faster than the log commits. */
    private void changeOne(String name, Predicate<SimBroker> matches) {
        List<SimBroker> brokers = brokers(matches);
        if (brokers.isEmpty()) {
            return;
        }
        SimCandidate candidate = brokers.get(random.nextInt(brokers.size())).candidate();
        reverse(candidate, name);
        for (int more = random.nextInt(3) == 0 ? random.nextInt(1, 4) : 0; more > 0; more--) {
            long delayNs = random.nextLong(random.nextBoolean() ? MS : 50 * MS);
            cluster.queue().after(delayNs, () -> reverse(candidate, name));
        }
    }

    private static void reverse(SimCandidate candidate, String name) {
        if (candidate.entry(name).isPresent()) {
            candidate.leave(name);
        } else {
            candidate.enter(name);
        }
    }

    private List<SimBroker> brokers(Predicate<SimBroker> matches) {
        return cluster.nodes().stream()
                .map(SimNode::broker)
                .filter(Objects::nonNull)
                .filter(matches)
                .toList();
    }
}
