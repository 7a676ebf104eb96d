package io.muster.controller.decide;

import static java.util.stream.Collectors.toSet;

import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The voters as the controller sees them at one moment. The image does not hold them, so a decision that needs them is given this.
 *
 * @param all node ids of the voters
 * @param running those that count for a majority
 */
public record Voters(Set<Integer> all, Set<Integer> running) {
    /** For a cluster in which no broker is a voter. */
    public static final Voters NONE = new Voters(Set.of(), Set.of());

    public Voters {
        all = Set.copyOf(all);
        running = Set.copyOf(running);
    }

    /** A voter counts as running if it has answered within {@code silentMs} and has not announced its exit. */
    public static Voters of(List<VoterStatus> statuses, long silentMs) {
        return new Voters(
                statuses.stream().map(VoterStatus::nodeId).collect(toSet()),
                statuses.stream()
                        .filter(voter -> voter.isRunning() && voter.lastContactMs() <= silentMs)
                        .map(VoterStatus::nodeId)
                        .collect(toSet()));
    }

    /** True if more than half of the voters are running. */
    public boolean haveMajority() {
        return 2 * running.size() > all.size();
    }

    /** The voters among {@code nodes}, in order of id. */
    public List<Integer> among(Collection<Integer> nodes) {
        return all.stream().filter(nodes::contains).sorted().toList();
    }

    /** Why the quorum cannot do without these nodes, a clause; empty if it can. */
    public Optional<String> objectionToLosing(Collection<Integer> nodes) {
        Voters left = new Voters(
                all, running.stream().filter(id -> !nodes.contains(id)).collect(toSet()));
        return among(nodes).isEmpty() || left.haveMajority()
                ? Optional.empty()
                : Optional.of("the quorum would lose its majority: " + left.running.size() + " of " + all.size()
                        + " voters would be left");
    }
}
