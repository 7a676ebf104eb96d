package io.muster.agent.core.call;

import io.muster.agent.core.replica.LocalReplica;
import io.muster.agent.core.replica.ReplicaPhase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a replica may be prepared. It waits for the {@code drop} of a deleted partition with the same resource name and number,
 * because applications keep data under that name. New replicas also wait while the application has very many old ones to drop: otherwise
 * partitions that are created and deleted faster than it follows would fill the memory. One that is deleted before its turn is never
 * prepared. Not thread-safe.
 */
public final class PrepareAdmission {
    /** With so many replicas to drop, new ones wait. Moves of single partitions stay far below. */
    public static final int MAX_DROPPING = 10_000;

    /** The replicas that are no longer assigned and not yet gone, by name. */
    private final Map<Name, Set<LocalReplica>> dropping = new HashMap<>();

    /** Those that only wait to repeat a failed {@code drop}. They hold nothing up, because it may never succeed. */
    private final Map<Name, Set<LocalReplica>> failedDrops = new HashMap<>();

    private final Map<Name, LocalReplica> successors = new HashMap<>();
    private final Set<LocalReplica> waiting = new LinkedHashSet<>();

    private record Name(String resource, int number) {
        static Name of(LocalReplica replica) {
            return new Name(replica.partition().resource(), replica.partition().number());
        }
    }

    /** Whether {@code prepare} may be called now. If not, the replica waits and is returned by a later {@link #takeWaiting}. */
    public boolean admits(LocalReplica replica) {
        if (dropping.containsKey(Name.of(replica))) {
            successors.put(Name.of(replica), replica);
            return false;
        }
        // One that is prepared again takes no further memory.
        if (dropping.size() < MAX_DROPPING || replica.phase() == ReplicaPhase.STANDBY) {
            return true;
        }
        waiting.add(replica);
        return false;
    }

    /** A replica of the same name that must be dropped before this one is prepared; null if there is none. */
    public @Nullable LocalReplica predecessorOf(LocalReplica replica) {
        Set<LocalReplica> same = dropping.get(Name.of(replica));
        return same == null ? null : same.iterator().next();
    }

    /** The replica, or what the image assigns to it, may have changed. */
    public void update(LocalReplica replica) {
        keepIf(!replica.isAssigned() && !replica.isGone() && !replica.onlyOwesDrop(), dropping, replica);
        keepIf(replica.onlyOwesDrop(), failedDrops, replica);
        if (!replica.isAssigned()) {
            waiting.remove(replica);
            successors.remove(Name.of(replica), replica);
        }
    }

    private static void keepIf(boolean belongs, Map<Name, Set<LocalReplica>> byName, LocalReplica replica) {
        if (belongs) {
            byName.computeIfAbsent(Name.of(replica), name -> new LinkedHashSet<>(2))
                    .add(replica);
        } else if (!byName.isEmpty()) {
            byName.computeIfPresent(Name.of(replica), (name, same) -> {
                same.remove(replica);
                return same.isEmpty() ? null : same;
            });
        }
    }

    /** Removes and returns the replicas whose {@code drop}, if it were repeated, would delete what this one prepares. */
    public Set<LocalReplica> takeFailedDrops(LocalReplica successor) {
        Set<LocalReplica> same = failedDrops.isEmpty() ? null : failedDrops.remove(Name.of(successor));
        return same == null ? Set.of() : same;
    }

    /** Removes and returns those that wait and may begin now that {@code gone} is gone. Each must ask again. */
    public List<LocalReplica> takeWaiting(LocalReplica gone) {
        List<LocalReplica> admitted = new ArrayList<>();
        LocalReplica successor = successors.remove(Name.of(gone));
        if (successor != null) {
            admitted.add(successor);
        }
        if (!waiting.isEmpty() && dropping.size() < MAX_DROPPING) {
            admitted.addAll(waiting);
            waiting.clear();
        }
        return admitted;
    }
}
