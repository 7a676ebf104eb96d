package io.muster.quorum.admission;

import io.muster.config.Voter;
import io.muster.metadata.log.VoterSeat;
import io.muster.net.HostPort;
import io.muster.quorum.NewestVoters;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.admission.PeerLog.Flag;
import io.muster.quorum.admission.StartScenario.Disk;
import io.muster.quorum.admission.StartScenario.Shape;
import io.muster.quorum.admission.StartingVoter.Stage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Plays a {@link StartScenario} on the real {@link StartDecision}. Raft is reduced to one rule: a log serves while a connected majority of
 * its voters is admitted. The checks read the disks and the links, never the answers.
 */
final class StartWorld {
    private static final String NAME = "orders";
    private static final long LOG_ID = 1;
    private static final long FOREIGN_ID = 2;
    private static final long LAST_START = 5;
    private static final List<Voter> VOTERS = TestPeers.voters(Set.of(1, 2, 3, 4, 5));

    /** The code under test. A planted bug overrides a method. */
    interface Rules {
        default StartDecision decide(StartingVoter self, List<PeerLog> replies, Survey survey) {
            return new StartDecision(self, replies, survey);
        }

        default Verdict verdict(StartDecision decision, StartingVoter self, List<PeerLog> replies) {
            return decision.verdict();
        }

        default boolean stops(StartingVoter self, List<PeerLog> replies) {
            return StartDecision.whileRunning(self, replies).isPresent();
        }
    }

    private enum Phase {
        DOWN,
        ASKING,
        ANNOUNCING,
        ADMITTED,
        JOINING
    }

    private final StartScenario scenario;
    private final Shape shape;
    private final Rules rules;
    private final List<Node> nodes;
    private final List<String> violations = new ArrayList<>();
    private Set<Set<Integer>> cuts;
    private List<Node> slow = List.of();
    private long nextLogId = 100;

    private final class Node {
        final int id;
        final Disk disk;
        final String name;
        final Set<Integer> listed;
        final List<Voter> list;
        final Map<Integer, VoterClaim> notes = new HashMap<>();
        final Map<List<?>, PeerLog> described = new HashMap<>();
        List<Voter> voters;
        PeerLog.Log log;
        Stage stage;
        Phase phase = Phase.DOWN;
        Map<Integer, String> logHolders = Map.of();
        boolean awaitsAddition;
        boolean hasLeader;

        /** Before its admission, it could reach a node with a log, or had no witness and a cut link. */
        boolean couldKnowOfLog;

        Node(int id, StartScenario.Setup setup) {
            this.id = id;
            disk = setup.disk();
            name = disk == Disk.MISNAMED ? "Orders" : NAME;
            listed = shape.list(id, setup.config());
            list = TestPeers.voters(listed);
            log = switch (disk) {
                case BLANK, MISNAMED -> PeerLog.Log.blank(0);
                case CURRENT, STALE -> log(LOG_ID, shape.seats());
                case FOREIGN -> log(FOREIGN_ID, shape.seats());
                case FOREIGN_SOLE -> log(10 + id, TestPeers.seats(Set.of(id)));
            };
            stage = log.isBlank() ? Stage.NEW : Stage.JOINED;
            voters = log.isBlank() ? list : StartDecision.addresses(log.voters());
            long start = disk == Disk.STALE ? LAST_START - 1 : LAST_START;
            log.voters()
                    .forEach(seat -> notes.put(seat.nodeId(), claim(seat.nodeId(), seat.raftId(), start, "earlier")));
        }

        VoterClaim claim(int node, String raftId, long start, String run) {
            VoterPosition reached = log.isBlank() ? VoterPosition.NONE : new VoterPosition(1, 1, 9);
            return new VoterClaim(
                    node,
                    name,
                    (disk == Disk.STALE ? Disk.CURRENT : disk) + "-" + node,
                    start,
                    run,
                    reached,
                    raftId,
                    log.id(),
                    true);
        }

        String raftId() {
            return disk == Disk.CURRENT || disk == Disk.STALE || disk == Disk.FOREIGN ? shape.raftId(id) : "" + id;
        }

        StartingVoter self() {
            var directory = new StartingVoter.Directory(
                    stage, stage == Stage.JOINED ? 0 : -1, logHolders, false, true, false, "place");
            VoterClaim claim = claim(id, raftId(), disk == Disk.STALE ? LAST_START : LAST_START + 1, "now");
            return new StartingVoter(claim, name, list, voters, log, directory);
        }

        PeerLog answer(VoterClaim claim, boolean announces) {
            Set<Flag> flags = EnumSet.of(Flag.NOTES_VOTERS);
            if (phase == Phase.ADMITTED || awaitsAddition) {
                flags.add(awaitsAddition ? Flag.AWAITS_ADDITION : Flag.ADMITTED);
            }
            if (hasLeader) {
                flags.add(Flag.HAS_LEADER);
            }
            PeerLog own = described.computeIfAbsent(
                    List.of(flags, stage, log.id(), logHolders), state -> self().describe(flags));
            // Without the check of the log id, as in an older release: the asking side must not depend on it.
            Optional<VoterClaim> seen = Optional.ofNullable(notes.get(claim.nodeId()));
            if (announces
                    && own.records(claim)
                    && knows(claim.nodeId())
                    && seen.map(claim::forgets).orElse("").isEmpty()) {
                notes.put(claim.nodeId(), claim);
            }
            return own.withSeen(seen);
        }

        boolean knows(int node) {
            return voters.contains(VOTERS.get(node - 1));
        }

        boolean isCutFrom(Node other) {
            return other != this && cuts.contains(Set.of(id, other.id));
        }

        Stream<Node> servers() {
            return nodes.stream()
                    .filter(other -> other != this
                            && (shape == Shape.GROWN_TO_THREE || listed.contains(other.id) || knows(other.id)));
        }

        Stream<Node> reached() {
            return servers().filter(other -> other.phase != Phase.DOWN && !isCutFrom(other));
        }

        List<PeerLog> ask(boolean announces) {
            VoterClaim claim = self().claim();
            return reached()
                    .filter(other -> knows(other.id) && !slow.contains(other))
                    .map(other -> other.answer(claim, announces))
                    .toList();
        }

        /** The voters that its Raft server starts with. */
        List<VoterSeat> seats() {
            return log.isBlank() ? TestPeers.seats(listed) : log.voters();
        }
    }

    private StartWorld(StartScenario scenario, Rules rules) {
        this.scenario = scenario;
        this.shape = scenario.shape();
        this.rules = rules;
        this.cuts = scenario.cuts();
        this.nodes = shape.nodes().stream()
                .map(id -> new Node(id, scenario.setups().get(id - 1)))
                .toList();
    }

    static List<String> violations(StartScenario scenario, Rules rules) {
        var world = new StartWorld(scenario, rules);
        for (List<Integer> group : scenario.order()) {
            group.forEach(id -> world.nodes.get(id - 1).phase = Phase.ASKING);
            world.decideBeforeSlowReplies(group);
            world.settle();
        }
        if (!world.cuts.isEmpty()) {
            world.cuts = Set.of();
            world.settle();
        }
        world.checkProgress();
        return world.violations;
    }

    private static PeerLog.Log log(long id, List<VoterSeat> voters) {
        return new PeerLog.Log(false, id, 0, voters, 0, NewestVoters.UNKNOWN);
    }

    /** Both passes of the blank voters, while the logs that have just started answer surveys, but no claims yet. */
    private void decideBeforeSlowReplies(List<Integer> started) {
        slow = nodes.stream()
                .filter(node -> started.contains(node.id) && !node.log.isBlank())
                .toList();
        for (Phase pass : List.of(Phase.ASKING, Phase.ANNOUNCING)) {
            nodes.stream()
                    .filter(node -> !slow.isEmpty() && node.log.isBlank() && node.phase == pass)
                    .forEach(this::decide);
        }
        slow = List.of();
    }

    private void settle() {
        for (List<?> before = List.of(); !before.equals(state()); ) {
            before = state();
            nodes.stream().filter(node -> node.phase == Phase.ADMITTED).forEach(this::run);
            nodes.stream()
                    .filter(node -> node.phase == Phase.ASKING || node.phase == Phase.ANNOUNCING)
                    .forEach(this::decide);
            elect();
        }
    }

    private List<?> state() {
        return nodes.stream()
                .map(node -> List.of(node.phase, node.hasLeader, node.logHolders, node.awaitsAddition, node.log.id()))
                .toList();
    }

    private void run(Node node) {
        if (rules.stops(node.self(), node.ask(true))) {
            check(node.disk == Disk.STALE, node, "a healthy voter stops");
            node.phase = Phase.DOWN;
        }
    }

    private void decide(Node node) {
        StartingVoter self = node.self();
        List<PeerLog> replies = node.ask(node.phase == Phase.ANNOUNCING);
        var survey = new Survey(
                node.reached()
                        .filter(other -> !node.knows(other.id) || slow.contains(other))
                        .map(other -> other.answer(self.claim(), false).withSeen(Optional.empty()))
                        .toList(),
                node.servers()
                        .filter(node::isCutFrom)
                        .map(other -> new HostPort("h", other.id))
                        .toList());
        node.couldKnowOfLog |= node.reached().anyMatch(other -> other.name.equals(node.name) && !other.log.isBlank());
        StartDecision decision = rules.decide(self, replies, survey);
        Verdict verdict = rules.verdict(decision, self, replies);
        node.voters = decision.voters();
        node.awaitsAddition = decision.mustBeAdded();
        node.logHolders = verdict instanceof Verdict.Admit ? Map.of() : decision.logHolders();
        if (verdict instanceof Verdict.Refuse) {
            checkRefusal(node);
            node.phase = Phase.DOWN;
        } else if (verdict instanceof Verdict.Join) {
            check(node.log.isBlank(), node, "a used directory is overwritten");
            node.phase = Phase.JOINING;
        } else if (verdict instanceof Verdict.Admit && node.phase == Phase.ASKING) {
            node.stage = node.stage == Stage.NEW ? Stage.ANNOUNCING : node.stage;
            node.phase = Phase.ANNOUNCING;
        } else if (verdict instanceof Verdict.Admit) {
            checkAdmission(node);
            node.stage = Stage.JOINED;
            node.phase = Phase.ADMITTED;
        }
    }

    /** Voters with a log win before blank ones, and a leader sends its log to the blank voters that it names. */
    private void elect() {
        nodes.forEach(node -> node.hasLeader = false);
        for (Node leader : nodes.stream()
                .sorted(Comparator.comparing(node -> node.log.isBlank()))
                .toList()) {
            if (leader.phase != Phase.ADMITTED || leader.hasLeader) {
                continue;
            }
            List<VoterSeat> seats = leader.seats();
            List<Node> quorum = nodes.stream()
                    .filter(node ->
                            node.phase == Phase.ADMITTED && !leader.isCutFrom(node) && node.name.equals(leader.name))
                    .filter(node -> node.log.isBlank() || node.log.id() == leader.log.id())
                    .filter(node ->
                            seats.stream().anyMatch(seat -> seat.raftId().equals(node.raftId())))
                    .toList();
            if (2 * quorum.size() > seats.size()) {
                if (leader.log.isBlank()) {
                    quorum.forEach(founder -> check(!founder.couldKnowOfLog, founder, "a second log is founded"));
                    leader.log = log(nextLogId++, seats);
                }
                for (Node follower : quorum) {
                    follower.log = leader.log;
                    follower.hasLeader = true;
                }
            }
        }
    }

    private void checkAdmission(Node node) {
        node.couldKnowOfLog |= node.listed.size() == 1 && node.servers().anyMatch(node::isCutFrom);
        List<Node> reached =
                node.reached().filter(other -> other.name.equals(node.name)).toList();
        if (node.log.isBlank()) {
            boolean isWarned = reached.stream().anyMatch(other -> other.log.isBlank() && other.couldKnowOfLog);
            check(
                    !isWarned || node.couldKnowOfLog,
                    node,
                    "a second log is founded against the knowledge of a blank voter");
        } else if (reached.stream()
                .noneMatch(other -> other.phase == Phase.ADMITTED && other.log.id() == node.log.id())) {
            check(
                    reached.stream()
                            .noneMatch(other ->
                                    other.hasLeader && (node.listed.contains(other.id) || node.knows(other.id))),
                    node,
                    "a second log resumes");
        }
        boolean hasForgotten = node.disk == Disk.STALE
                || (node.disk == Disk.BLANK
                        && node.id <= shape.voters
                        && reached.stream().noneMatch(other -> other.log.id() > FOREIGN_ID));
        check(
                !hasForgotten || reached.stream().noneMatch(other -> other.disk == Disk.CURRENT),
                node,
                "a voter votes with lost data");
    }

    private void checkRefusal(Node node) {
        List<Integer> others = node.reached()
                .filter(other ->
                        !other.name.equals(node.name) || (!other.log.isBlank() && other.log.id() != node.log.id()))
                .map(other -> other.id)
                .toList();
        // The list outweighs the voters of its log only if the listed nodes have a log too.
        long listed = others.stream()
                .filter(id -> node.listed.contains(id)
                        && (node.log.isBlank() || !nodes.get(id - 1).log.isBlank()))
                .count();
        boolean isOutvoted = 2 * listed > node.listed.size()
                || 2 * others.stream().filter(node::knows).count() > node.voters.size();
        check(node.disk == Disk.STALE || isOutvoted, node, "a voter is refused because of a minority");
    }

    /** A majority of current disks serves unless another log was first, and blank nodes join it. */
    private void checkProgress() {
        List<Node> current = nodes.stream()
                .filter(node -> node.disk == Disk.CURRENT && node.phase != Phase.DOWN)
                .toList();
        boolean hasRival = nodes.stream().anyMatch(node -> node.phase != Phase.DOWN && node.log.id() > FOREIGN_ID);
        if (2 * current.size() > shape.voters && !hasRival) {
            current.forEach(node -> check(node.hasLeader, node, "a healthy majority does not serve"));
            nodes.stream()
                    .filter(node -> node.disk == Disk.BLANK
                            && node.phase != Phase.DOWN
                            && node.reached().anyMatch(current::contains))
                    .forEach(node -> check(node.phase == Phase.JOINING, node, "a blank node does not join"));
        }
    }

    private void check(boolean holds, Node node, String violation) {
        if (!holds) {
            violations.add(violation + ": node " + node.id + " in " + scenario);
        }
    }
}
