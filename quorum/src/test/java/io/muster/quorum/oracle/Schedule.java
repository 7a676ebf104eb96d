package io.muster.quorum.oracle;

import io.muster.quorum.oracle.Delays.Activity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Draws the faults of a round. An episode cuts some links, sets traps, waits until a thread is delayed, and only then changes the leader or the
 * voters. Not thread-safe.
 */
final class Schedule {
    static final int ELECTION_TIMEOUT_MIN_MS = 150;
    static final int ELECTION_TIMEOUT_MAX_MS = 300;

    private static final int TRAPS = 4;
    private static final int LONG_DELAY_MS = 3 * ELECTION_TIMEOUT_MAX_MS;
    private static final Duration TRAP_WAIT = Duration.ofMillis(60);
    private static final Duration CATCH_UP_WAIT = Duration.ofMillis(300);
    private static final Duration LEADER_WAIT = Duration.ofSeconds(3);

    private static final List<Aim> AIMS =
            List.of(Aim.ANYTHING, Aim.ANYTHING, Aim.ANYTHING, Aim.REPLICATION, Aim.REPLICATION, Aim.ELECTIONS);

    private final Quorum quorum;
    private final Faults faults;
    private final Network network;
    private final Delays delays;
    private final Writes writes;

    Schedule(Quorum quorum, Faults faults, Network network, Delays delays, Writes writes) {
        this.writes = writes;
        this.quorum = quorum;
        this.faults = faults;
        this.network = network;
        this.delays = delays;
    }

    /** Delays may outlast their episode. */
    void playEpisode(SplittableRandom random) {
        faults.retireRemoved();
        if (random.nextInt(5) == 0
                || !Poll.within(LEADER_WAIT, () -> quorum.leader().isPresent())) {
            restart();
        }
        Optional<RunningVoter> leader = quorum.leader();
        List<RunningVoter> followers = faults.members().stream()
                .filter(voter -> !leader.equals(Optional.of(voter)))
                .toList();
        if (leader.isEmpty() || followers.isEmpty()) {
            return;
        }
        Aim aim = pick(AIMS, random);
        pause(random.nextInt(10, 60));
        if (aim.startsEven()) {
            writes.pause(true);
            var unused = Poll.within(
                    CATCH_UP_WAIT,
                    () -> followers.stream()
                            .allMatch(voter -> voter.nextIndex() == leader.get().nextIndex()));
        }
        var cast = new Cast(leader.get(), pick(followers, random), pick(followers, random));
        int alreadyDelayed = delays.delayed();
        boolean cutsFirst = random.nextBoolean() || aim.startsEven();
        if (cutsFirst) {
            cut(aim, cast, random.split());
        }
        for (int i = 0; i < TRAPS; i++) {
            arm(aim, random);
        }
        writes.pause(false);
        var unused = Poll.within(TRAP_WAIT, () -> delays.delayed() > alreadyDelayed);
        pause(random.nextInt(15));
        if (!cutsFirst) {
            cut(aim, cast, random.split());
        }
        do {
            act(aim, cast, random.split());
            pause(random.nextInt(30, ELECTION_TIMEOUT_MIN_MS));
        } while (random.nextInt(4) == 0);
        network.heal();
        delays.disarm();
    }

    /** A process that has ended has no delayed threads, so those of the stopped voter must finish first. */
    void restart() {
        if (faults.hasStoppedVoter()) {
            var unused = Poll.within(Round.PATIENCE, () -> delays.delayed() == 0);
            faults.restart();
        }
    }

    /** The two followers may be the same. */
    private record Cast(RunningVoter leader, RunningVoter follower, RunningVoter other) {}

    private void arm(Aim aim, RandomGenerator random) {
        int draw = random.nextInt(100);
        boolean isLong = draw < 5;
        int ms = draw < 20 ? random.nextInt(1, 30) : random.nextInt(60, ELECTION_TIMEOUT_MAX_MS);
        delays.arm(
                draw(aim.activities(), random), draw(aim.kinds(), random), random, isLong ? LONG_DELAY_MS : ms, isLong);
    }

    private void cut(Aim aim, Cast cast, RandomGenerator random) {
        int leader = cast.leader().nodeId;
        int follower = cast.follower().nodeId;
        boolean stalls = random.nextBoolean();
        switch (draw(aim.cuts(), random)) {
            case NONE -> {}
            case STARVE_FOLLOWER ->
                network.cut(
                        "the entries from " + leader + " to " + follower,
                        (from, to, request) -> from == leader && to == follower && request == Activity.ENTRIES,
                        stalls);
            case ISOLATE_FOLLOWER -> isolate(Set.of(follower), stalls);
            case ISOLATE_LEADER -> isolate(Set.of(leader), stalls);
            case DEAFEN_LEADER -> network.cut("all messages to " + leader, (_, to, _) -> to == leader, stalls);
            case SPLIT ->
                isolate(
                        quorum.running().stream()
                                .map(voter -> voter.nodeId)
                                .filter(_ -> random.nextBoolean())
                                .collect(Collectors.toSet()),
                        stalls);
        }
    }

    /** Requests to campaign pass, as if they had been sent before the cut. */
    private void isolate(Set<Integer> side, boolean stalls) {
        network.cut(
                side + " from the others",
                (from, to, request) -> side.contains(from) != side.contains(to) && request != Activity.TRANSFER,
                stalls);
    }

    private void act(Aim aim, Cast cast, RandomGenerator random) {
        RunningVoter leader = quorum.leader().orElse(cast.leader());
        RunningVoter follower = leader.equals(cast.follower()) ? cast.leader() : cast.follower();
        switch (draw(aim.actions(), random)) {
            case WAIT -> pause(2 * ELECTION_TIMEOUT_MAX_MS);
            case CAMPAIGN -> faults.campaign(leader, follower);
            case TWO_CAMPAIGNS -> {
                faults.campaign(leader, follower);
                faults.campaign(leader, cast.other());
            }
            case TRANSFER -> faults.transfer(leader, random.nextBoolean() ? follower : cast.other());
            case STEP_DOWN -> faults.stepDown(leader);
            case CHANGE_VOTERS -> faults.changeVoters(leader, random);
            case STOP -> faults.stop(random.nextInt(3) == 0 ? leader : cast.other());
        }
    }

    private static <T> T pick(List<T> choices, RandomGenerator random) {
        return choices.get((int) (random.nextDouble() * choices.size()));
    }

    private static <T extends Enum<T>> T draw(Map<T, Integer> weights, RandomGenerator random) {
        int left = random.nextInt(
                weights.values().stream().mapToInt(Integer::intValue).sum());
        for (var choice : new TreeMap<>(weights).entrySet()) {
            left -= choice.getValue();
            if (left < 0) {
                return choice.getKey();
            }
        }
        throw new IllegalArgumentException("no weights");
    }

    private static void pause(int ms) {
        Poll.sleep(Duration.ofMillis(ms));
    }
}
