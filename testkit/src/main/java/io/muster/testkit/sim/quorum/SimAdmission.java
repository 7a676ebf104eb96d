package io.muster.testkit.sim.quorum;

import io.muster.config.Voter;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.admission.PeerLog;
import io.muster.quorum.admission.ReturnGuard;
import io.muster.quorum.admission.Verdict;
import io.muster.quorum.admission.VoterClaim;
import io.muster.testkit.sim.world.DiskState;
import io.muster.testkit.sim.world.SimMachine;
import io.muster.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The voters' records of each other, and the real guard that uses them ({@link ReturnGuard}): a voter takes part only
 * after the others have confirmed that its directory has lost nothing. Not thread-safe.
 */
public final class SimAdmission {
    private final SimWorld world;
    private final String clusterId;
    private final QuorumBugs bugs;
    private final SimMembers members;
    /** By recording voter, then by recorded voter. */
    private final Map<Integer, Map<Integer, VoterClaim>> notes = new TreeMap<>();

    SimAdmission(SimWorld world, String clusterId, List<Integer> ids, SimMembers members, QuorumBugs bugs) {
        this.world = world;
        this.clusterId = clusterId;
        this.bugs = bugs;
        this.members = members;
        ids.forEach(id -> notes.put(id, new HashMap<>()));
    }

    /** A directory was replaced, as if the voter had been removed and added again: the others have no record of it. */
    void forget(int id) {
        notes.values().forEach(known -> known.remove(id));
        notes.put(id, new HashMap<>());
    }

    /** Whether the voter of this node may take part now. */
    public Verdict judge(SimMachine node) {
        if (bugs.believesAnyDirectory()) {
            return new Verdict.Admit(Map.of());
        }
        VoterClaim own = claim(node);
        List<PeerLog> answers = new ArrayList<>();
        for (int witness : reached(node)) {
            answers.add(new PeerLog(
                    witness,
                    own.clusterId(),
                    world.machine(witness).disk().id(),
                    false,
                    Map.of(),
                    true,
                    Optional.ofNullable(known(witness).get(node.id()))));
        }
        boolean moved = node.disk().state() == DiskState.OLD && !bugs.numbersStartsByTheClock();
        if (bugs.waitsForAllVoters() && answers.size() < members.size() - 1) {
            return new Verdict.Wait("planted");
        }
        return ReturnGuard.judge(own, moved, "place", members.voters(), answers);
    }

    /** Informs all reachable voters that this one takes part, and of its position. */
    public void show(SimMachine node) {
        VoterClaim own = claim(node);
        for (int witness : reached(node)) {
            VoterClaim before = known(witness).get(node.id());
            if (before == null || own.forgets(before).isEmpty()) {
                known(witness).put(node.id(), own);
            }
        }
    }

    private Map<Integer, VoterClaim> known(int witness) {
        return notes.getOrDefault(witness, Map.of());
    }

    private List<Integer> reached(SimMachine node) {
        return members.voters().stream()
                .map(Voter::id)
                .filter(id -> id != node.id() && answers(node, world.machine(id)))
                .toList();
    }

    private boolean answers(SimMachine node, SimMachine other) {
        return other.isAwake() && world.network().connected(node.id(), other.id());
    }

    private VoterClaim claim(SimMachine node) {
        long start = bugs.numbersStartsByTheClock()
                ? world.queue().nowNs()
                : node.disk().starts();
        var reached = new VoterPosition(
                0, 0, bugs.numbersStartsByTheClock() ? 0 : node.disk().held());
        return new VoterClaim(node.id(), clusterId, node.disk().id(), start, node.incarnation(), reached);
    }
}
