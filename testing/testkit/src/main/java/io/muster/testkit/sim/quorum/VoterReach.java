package io.muster.testkit.sim.quorum;

import io.muster.metadata.log.memory.InMemoryMetadataLog;
import io.muster.metadata.log.memory.InMemoryQuorum;
import io.muster.testkit.sim.world.DiskState;
import io.muster.testkit.sim.world.SimProcess;
import io.muster.testkit.sim.world.SimWorld;
import java.util.List;
import java.util.Objects;

/** Which voters are running, whose votes count, and which others each of them can reach at the moment. */
final class VoterReach {
    private final SimWorld world;
    private final InMemoryQuorum quorum;
    private final List<Integer> ids;
    private final SimMembers members;

    /** @param ids all nodes that may vote */
    VoterReach(SimWorld world, InMemoryQuorum quorum, List<Integer> ids, SimMembers members) {
        this.world = world;
        this.quorum = quorum;
        this.ids = ids;
        this.members = members;
    }

    /** The process that has opened the log. */
    SimProcess process(InMemoryMetadataLog log) {
        return Objects.requireNonNull(world.machine(log.voter()).process(), "a log without a process");
    }

    /** False once the process that opened the log has died. */
    boolean isOpen(InMemoryMetadataLog log) {
        return quorum.process(log.voter()).filter(open -> open == log).isPresent();
    }

    boolean runs(int id) {
        return quorum.process(id).isPresent() && world.machine(id).isAwake();
    }

    /** True if the voter is running and its log counts for votes and commits. */
    boolean votes(int id) {
        return runs(id) && members.has(id) && world.machine(id).disk().state() == DiskState.WHOLE;
    }

    boolean reachesMajority(int id) {
        return votes(id) && 2 * reached(id).size() > members.size();
    }

    /** The voters that can send votes and acknowledgements to this one. */
    List<Integer> reached(int id) {
        return ids.stream()
                .filter(other -> votes(other) && world.network().connected(id, other))
                .toList();
    }
}
