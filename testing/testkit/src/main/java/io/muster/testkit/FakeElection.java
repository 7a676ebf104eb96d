package io.muster.testkit;

import io.muster.Candidacy;
import io.muster.InternalBuilder;
import io.muster.agent.Workload;
import io.muster.agent.core.port.ElectionEntries;
import io.muster.agent.core.port.ElectionEntry;
import io.muster.agent.work.NoWorkload;
import io.muster.routes.Leader;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An election for unit tests of code that takes a {@link Candidacy}, without a cluster. The candidate is node 1, and nobody owns the name at first.
 *
 * <pre>{@code
 * FakeElection election = FakeElection.of("compactor");
 * Compactor compactor = new Compactor(election.candidacy());
 * election.win();
 * assertThat(compactor.isActive()).isTrue();
 * election.lose();
 * }</pre>
 *
 * <p>The callbacks run on the thread that causes them. Thread-safe.
 *
 * @since 0.7.0
 */
public final class FakeElection {
    private static final int CANDIDATE = 1;
    private static final int RIVAL = 2;

    private final ElectionEntries entries = new ElectionEntries();
    private final ElectionEntry entry;
    private final Candidacy candidacy;
    private volatile @Nullable Leader owner;
    private @Nullable FakeOwnership owned;
    private long epoch;

    private FakeElection(String name, Workload workload) {
        entry = entries.open(name, workload, 0);
        entry.recorded(0);
        candidacy = InternalBuilder.candidacy(entry, CANDIDATE, () -> Optional.ofNullable(owner), this::leave);
    }

    /** As after {@code muster.enter(name)}. */
    public static FakeElection of(String name) {
        return of(name, new NoWorkload());
    }

    /** As after {@code muster.enter(name, workload)}. Only {@code lead} and {@code release} are called. */
    public static FakeElection of(String name, Workload workload) {
        return new FakeElection(name, workload);
    }

    /** The candidacy for the code under test. */
    public Candidacy candidacy() {
        return candidacy;
    }

    /**
     * Makes the candidate the owner, with a higher epoch.
     *
     * @throws IllegalStateException if the candidacy is closed
     * @throws Exception what the workload throws
     */
    public synchronized FakeOwnership win() throws Exception {
        if (isClosed()) {
            throw new IllegalStateException("The candidacy for " + entry.name() + " is closed, so it cannot win.");
        }
        release();
        FakeOwnership ownership = FakeOwnership.of(entry.name(), 0, ++epoch);
        entry.workload().lead(ownership);
        owned = ownership;
        owner = leader(CANDIDATE);
        entry.leads(ownership);
        return ownership;
    }

    /**
     * Makes node 2 the owner. An ownership of the candidate ends as in a planned hand-over.
     *
     * @throws Exception what the workload throws
     */
    public synchronized void lose() throws Exception {
        release();
        epoch++;
        owner = leader(RIVAL);
        entry.signal();
    }

    /** True once the code under test has closed the candidacy. */
    public boolean isClosed() {
        return entry.left().isDone();
    }

    private Leader leader(int nodeId) {
        return new Leader(nodeId, epoch, Map.of(), "localhost", 0);
    }

    private void release() throws Exception {
        FakeOwnership ownership = owned;
        owned = null;
        owner = null;
        if (ownership != null) {
            ownership.handOver();
            entry.workload().release(ownership, Duration.ofSeconds(1));
        }
    }

    private synchronized void leave() {
        entries.close(entry);
        try {
            release();
        } catch (Exception e) {
            throw new AssertionError("The workload's release has failed", e);
        }
    }
}
