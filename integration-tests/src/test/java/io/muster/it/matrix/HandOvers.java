package io.muster.it.matrix;

import static io.muster.it.matrix.Application.stateless;
import static io.muster.it.matrix.Node.work;

import io.muster.client.ResourceSpec;
import io.muster.it.matrix.Application.Lead;
import io.muster.it.matrix.Incident.Plot;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** The incidents in which healthy applications change hands. */
final class HandOvers {
    static final int BUSY_PARTITIONS = 240;
    static final long SLOW_RELEASE_MS = 300;

    private static final long ENDLESS_MS = 3_600_000;
    /** Long enough for each owner to have seen its actions. */
    private static final Duration WARM_UP = Duration.ofSeconds(4);

    private HandOvers() {}

    static Plot busyJoin() {
        Application busy = stateless("slow-release", ResourceSpec.of(BUSY_PARTITIONS, 1), HandOvers::slowRelease);
        return new Plot(List.of(busy), 1, HandOvers::warmUp, cluster -> cluster.start(Event.SUBJECT + 1));
    }

    private static Lead slowRelease(Node node, Ledger ledger) {
        Random random = new Random(node.id);
        return ownership -> {
            node.repeat(0, 100, () -> ledger.guarded(ownership, () -> work(random.nextLong(50, 150))));
            return () -> work(SLOW_RELEASE_MS);
        };
    }

    static Plot endlessJob(Consumer<Cluster> event) {
        Application job = stateless(
                "endless-job",
                ResourceSpec.of(4, 1),
                (node, ledger) -> Applications.cancelsJob(node, ledger, ENDLESS_MS));
        return new Plot(List.of(job), 2, HandOvers::warmUp, event);
    }

    static Plot callsInDrain() {
        return new Plot(List.of(Applications.callsInGuards()), 3, HandOvers::warmUp, Event.DRAIN::happen);
    }

    private static void warmUp(Cluster cluster) {
        Cluster.idle(WARM_UP);
        Application application = cluster.applications.get(0);
        Cluster.await(
                "the first broker leads", () -> cluster.leaderships(application).get(0) > 0);
    }
}
