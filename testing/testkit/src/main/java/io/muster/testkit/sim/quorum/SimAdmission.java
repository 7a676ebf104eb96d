package io.muster.testkit.sim.quorum;

import io.muster.config.Voter;
import io.muster.metadata.image.Generation;
import io.muster.net.HostPort;
import io.muster.quorum.NewestVoters;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.admission.PeerLog;
import io.muster.quorum.admission.PeerLog.Flag;
import io.muster.quorum.admission.StartDecision;
import io.muster.quorum.admission.StartingVoter;
import io.muster.quorum.admission.StartingVoter.Stage;
import io.muster.quorum.admission.Survey;
import io.muster.quorum.admission.Verdict;
import io.muster.quorum.admission.VoterClaim;
import io.muster.testkit.invariant.InvariantBroken;
import io.muster.testkit.sim.world.DiskState;
import io.muster.testkit.sim.world.SimMachine;
import io.muster.testkit.sim.world.SimWorld;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the real {@link StartDecision} for each voter, on its own list of voters and its records of the others, and checks the verdicts
 * against the disks. A run begins with a founded quorum. Not thread-safe.
 */
public final class SimAdmission {
    private static final long LOG_ID = 1;
    private static final long FOREIGN_LOG_ID = 2;
    private static final int INVARIANT = 25;

    private final SimWorld world;
    private final String clusterId;
    private final QuorumBugs bugs;
    private final SimMembers members;
    private final IntPredicate hasLeader;
    private final List<Voter> initial;
    private final Map<Integer, Directory> directories = new TreeMap<>();
    private int formats;

    /** What a voter's config and admission files hold. */
    private static final class Directory {
        final String id;
        final List<Voter> listed;
        final Map<Integer, VoterClaim> notes = new HashMap<>();
        Map<Integer, String> logHolders = Map.of();
        boolean awaitsAddition;
        String admittedIncarnation = "";
        /** The last claim of a directory whose seat a newer one has taken. Its log no longer counts, so its disk is blank to the quorum. */
        @Nullable
        VoterClaim replaced;

        Directory(String id, List<Voter> listed) {
            this.id = id;
            this.listed = listed;
        }
    }

    SimAdmission(SimWorld world, String clusterId, SimMembers members, IntPredicate hasLeader, QuorumBugs bugs) {
        this.world = world;
        this.clusterId = clusterId;
        this.bugs = bugs;
        this.members = members;
        this.hasLeader = hasLeader;
        this.initial = members.voters();
        found();
    }

    /** All voters begin a log together, and record each other. */
    void found() {
        initial.forEach(voter -> directories.put(voter.id(), new Directory("directory-" + formats++, initial)));
        directories.forEach((id, own) ->
                directories.values().forEach(witness -> witness.notes.put(id, firstClaim(id, own.id))));
    }

    private VoterClaim firstClaim(int id, String directory) {
        return new VoterClaim(id, clusterId, directory, -1, "", VoterPosition.NONE, members.raftId(id), 0, true);
    }

    /** The node gets a new directory. Its config has the original list, only itself, or a list without one of the others. */
    void format(int id) {
        int omitted =
                initial.get(initial.get(0).id() == id ? initial.size() - 1 : 0).id();
        long edit = world.queue().nowNs() % 3;
        List<Voter> listed = initial.stream()
                .filter(voter -> voter.id() == id || edit == 0 || (edit == 1 && voter.id() != omitted))
                .toList();
        directories.put(id, new Directory("directory-" + formats++, listed));
    }

    /** The node's blank directory becomes its earlier one, which made that claim. */
    public void remount(VoterClaim earlier) {
        var directory = new Directory(earlier.directoryId(), initial);
        directory.replaced = earlier;
        directories.put(earlier.nodeId(), directory);
    }

    /** False while the voter that made this claim has its seat. */
    public boolean wasReplaced(VoterClaim earlier) {
        return !members.raftId(earlier.nodeId()).equals(earlier.raftId());
    }

    /** What the voter of this node does now. An admitted one announces its start. */
    public Verdict judge(SimMachine node) {
        if (directory(node.id()).replaced != null && !members.has(node.id())) {
            format(node.id()); // the operator who removed the voter
        }
        List<PeerLog> replies = replies(node);
        if (bugs.waitsForAllVoters() && replies.size() < members.size() - 1) {
            return new Verdict.Wait("planted");
        }
        List<Integer> reached = reached(node);
        List<HostPort> unreachable = initial.stream()
                .filter(voter -> voter.id() != node.id() && !reached.contains(voter.id()))
                .map(Voter::endpoint)
                .toList();
        var decision = new StartDecision(self(node), replies, new Survey(List.of(), unreachable));
        Verdict verdict = bugs.believesAnyDirectory() ? new Verdict.Resume() : decision.verdict();
        check(node, verdict);
        Directory own = directory(node.id());
        own.logHolders = decision.logHolders();
        own.awaitsAddition = decision.mustBeAdded();
        if (verdict instanceof Verdict.Admit) {
            show(node);
        } else if (verdict instanceof Verdict.Rejoin) {
            world.trace(() -> "voter " + node.id() + " moves its files aside");
            format(node.id());
            directory(node.id()).awaitsAddition = true;
        }
        return verdict;
    }

    /** Informs all reachable voters that this one takes part, and of its position. */
    void show(SimMachine node) {
        Directory directory = directory(node.id());
        directory.admittedIncarnation = node.incarnation();
        directory.awaitsAddition = false;
        directory.logHolders = Map.of();
        VoterClaim own = claim(node);
        for (int id : reached(node)) {
            SimMachine witness = world.machine(id);
            boolean isIntact = witness.disk().state() == DiskState.WHOLE;
            if (!isIntact) {
                StartDecision.whileRunning(self(node), List.of(reply(witness, own)))
                        .ifPresent(stop -> check(node, stop));
            }
            if (isIntact || describe(witness).records(own)) {
                directory(id)
                        .notes
                        .merge(
                                node.id(),
                                own,
                                (before, now) -> now.forgets(before).isEmpty() ? now : before);
            }
        }
    }

    private void check(SimMachine node, Verdict verdict) {
        DiskState state = node.disk().state();
        boolean isWrong = verdict instanceof Verdict.Admit
                ? state == DiskState.BLANK || state == DiskState.FOREIGN
                : verdict instanceof Verdict.Refuse
                        && (state == DiskState.BLANK || (state == DiskState.WHOLE && members.has(node.id())));
        if (isWrong) {
            throw new InvariantBroken(
                    INVARIANT, "the disk of voter " + node.id() + " is " + state + ", and its verdict " + verdict);
        }
    }

    private List<PeerLog> replies(SimMachine node) {
        VoterClaim own = claim(node);
        return reached(node).stream().map(id -> reply(world.machine(id), own)).toList();
    }

    private PeerLog reply(SimMachine witness, VoterClaim asking) {
        return bugs.answer(describe(witness)
                .withSeen(
                        witness.disk().state() == DiskState.FOREIGN
                                ? Optional.of(firstClaim(asking.nodeId(), "foreign"))
                                : Optional.ofNullable(
                                        directory(witness.id()).notes.get(asking.nodeId()))));
    }

    private PeerLog describe(SimMachine node) {
        Directory own = directory(node.id());
        Set<Flag> flags = EnumSet.of(Flag.NOTES_VOTERS);
        if (own.awaitsAddition) {
            flags.add(Flag.AWAITS_ADDITION);
        } else if (own.admittedIncarnation.equals(node.incarnation())) {
            flags.add(Flag.ADMITTED);
            if (hasLeader.test(node.id())) {
                flags.add(Flag.HAS_LEADER);
            }
        }
        return self(node).describe(flags);
    }

    private StartingVoter self(SimMachine node) {
        Directory own = directory(node.id());
        VoterClaim claim = claim(node);
        boolean isBlank = node.disk().state() == DiskState.BLANK && replaced(node) == null;
        boolean moved = node.disk().state() == DiskState.OLD && !bugs.numbersStartsByTheClock();
        PeerLog.Log log = isBlank
                ? PeerLog.Log.blank(Generation.FIRST)
                : new PeerLog.Log(false, claim.logId(), Generation.FIRST, members.seats(), 0, NewestVoters.UNKNOWN);
        // No index of its membership: a removed voter keeps running, as it does until it reaches a voter that knows of
        // the removal. Only a replaced directory has one.
        var directory = new StartingVoter.Directory(
                isBlank ? Stage.NEW : Stage.JOINED,
                replaced(node) == null ? -1 : 0,
                own.logHolders,
                moved,
                true,
                false,
                "place");
        return new StartingVoter(claim, "", own.listed, isBlank ? own.listed : members.voters(), log, directory);
    }

    /** A foreign log takes the place of a replaced directory, as of any other. */
    private @Nullable VoterClaim replaced(SimMachine node) {
        return node.disk().state() == DiskState.FOREIGN ? null : directory(node.id()).replaced;
    }

    private Directory directory(int id) {
        return Objects.requireNonNull(directories.get(id));
    }

    private List<Integer> reached(SimMachine node) {
        return directories.keySet().stream()
                .filter(id -> id != node.id()
                        && world.machine(id).isAwake()
                        && world.network().connected(node.id(), id))
                .toList();
    }

    public VoterClaim claim(SimMachine node) {
        int id = node.id();
        long start = bugs.numbersStartsByTheClock()
                ? world.queue().nowNs()
                : node.disk().starts();
        VoterClaim replaced = replaced(node);
        if (replaced != null) {
            return new VoterClaim(
                    id,
                    clusterId,
                    replaced.directoryId(),
                    start,
                    node.incarnation(),
                    replaced.reached(),
                    replaced.raftId(),
                    LOG_ID,
                    true);
        }
        if (node.disk().state() == DiskState.BLANK) {
            return new VoterClaim(id, clusterId, directory(id).id, start, node.incarnation(), VoterPosition.NONE);
        }
        var reached = new VoterPosition(
                0, 0, bugs.numbersStartsByTheClock() ? 0 : node.disk().held());
        long logId = node.disk().state() == DiskState.FOREIGN ? FOREIGN_LOG_ID : LOG_ID;
        return new VoterClaim(
                id, clusterId, directory(id).id, start, node.incarnation(), reached, members.raftId(id), logId, true);
    }
}
