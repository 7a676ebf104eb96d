package io.muster.agent.core.call;

import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.replica.LocalReplica;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Replicas whose next step waits because very many changed at once. Suspected ones come last. Not thread-safe. */
public final class DueSteps {
    private final Set<LocalReplica> plain = new LinkedHashSet<>();
    private final Set<LocalReplica> suspected = new LinkedHashSet<>();
    private long sinceNs;

    public void add(List<LocalReplica> replicas, long nowNs) {
        if (isEmpty()) {
            sinceNs = nowNs;
        }
        for (LocalReplica replica : replicas) {
            (replica.strikes() > 0 ? suspected : plain).add(replica);
        }
    }

    /** Removes and returns the next {@code max} replicas; fewer if fewer wait. */
    public List<LocalReplica> take(int max) {
        if (isEmpty()) {
            return List.of();
        }
        List<LocalReplica> taken = new ArrayList<>(max);
        for (Set<LocalReplica> from : List.of(plain, suspected)) {
            Iterator<LocalReplica> next = from.iterator();
            while (next.hasNext() && taken.size() < max) {
                taken.add(next.next());
                next.remove();
            }
        }
        return taken;
    }

    public void forget(LocalReplica replica) {
        plain.remove(replica);
        suspected.remove(replica);
    }

    public boolean isEmpty() {
        return plain.isEmpty() && suspected.isEmpty();
    }

    public int size() {
        return plain.size() + suspected.size();
    }

    /** Since when steps have been waiting: they are due at once. {@link Nanos#NEVER} if none wait. */
    public long sinceNs() {
        return isEmpty() ? Nanos.NEVER : sinceNs;
    }
}
