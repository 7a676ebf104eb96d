package io.muster.it.matrix;

import io.muster.Muster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** An application that fails, or that would disturb the other rows, and its event. Each has a cluster of its own, with a dedicated controller. */
enum Incident implements Experiment {
    /** A broker joins one with 240 busy partitions, whose {@code release} takes 300 ms. */
    BUSY_JOIN(Demand.HEAVY, HandOvers::busyJoin),
    /** A job runs until {@code release} cancels it. */
    ENDLESS_JOB_CLOSE(Demand.LIGHT, () -> HandOvers.endlessJob(cluster -> cluster.stop(Muster::close, Event.SUBJECT))),
    ENDLESS_JOB_DRAIN(Demand.LIGHT, () -> HandOvers.endlessJob(Event.DRAIN::happen)),
    /** A job of 20 s, and a {@code release} and a {@code beforeRelease} of 7 s, in each planned event. */
    LONG_WORK_JOIN(Demand.LIGHT, () -> LongWork.during(2, Event.JOIN::happen)),
    LONG_WORK_CLOSE(Demand.LIGHT, () -> LongWork.during(2, Event.CLOSE::happen)),
    LONG_WORK_LEAVE(Demand.LIGHT, () -> LongWork.during(1, Event.LEAVE::happen)),
    LONG_WORK_DRAIN(Demand.LIGHT, () -> LongWork.during(1, Event.DRAIN::happen)),
    LONG_WORK_MAINTENANCE(Demand.LIGHT, () -> LongWork.during(2, Event.MAINTENANCE::happen)),
    LONG_WORK_RESTART_RUN(Demand.LIGHT, () -> LongWork.during(2, Event.RESTART_RUN::happen)),
    LONG_WORK_MOVE(Demand.LIGHT, () -> LongWork.during(2, LongWork::move)),
    LONG_WORK_PAUSE(Demand.LIGHT, () -> LongWork.during(2, LongWork::pause)),
    /** That work and a guarded action of 20 s, in each other event that closes an ownership. */
    ONE_OWNER_GAP(Demand.LIGHT, () -> OneOwner.during(cluster -> cluster.restartController(Muster::kill))),
    ONE_OWNER_VOTER_RESTART(Demand.LIGHT, () -> OneOwner.during(cluster -> cluster.restartController(Muster::close))),
    ONE_OWNER_CANCELLED_DRAIN(Demand.LIGHT, () -> OneOwner.during(OneOwner::cancelDrain)),
    ONE_OWNER_RECREATION(Demand.LIGHT, () -> OneOwner.during(OneOwner::recreate)),
    ONE_OWNER_GROWTH(Demand.LIGHT, () -> OneOwner.during(OneOwner::grow)),
    /** A drain, while {@code lead} runs that action. */
    ONE_OWNER_IN_LEAD(Demand.LIGHT, OneOwner::drainDuringLead),
    /** Actions wait for the owners of other partitions, which the drain has revoked too. */
    CALLS_IN_DRAIN(Demand.LIGHT, HandOvers::callsInDrain),
    /** {@code restart run}, while a {@code lead} has been throwing {@code RetryLater} since before the deploy. */
    WAITING_LEAD_RESTART(Demand.LIGHT, Restarts::waitingLead),
    /** {@code restart run}, while consumers give up now and then. */
    GIVE_UPS_RESTART(Demand.LIGHT, Restarts::giveUps),
    /** {@code restart run}, in which one run of an hourly job fails on a restarted broker. */
    FAILED_RUN_RESTART(Demand.LIGHT, Restarts::failedRun),
    /** Long after the last start, a singleton moves to a broker that was idle, and its first run there fails. */
    LATE_RUN(Demand.NONE, LateFailures::run),
    /** Long after the last start, a lost replica is replaced on a broker that was idle, where {@code prepare} fails. */
    LATE_PREPARE(Demand.NONE, LateFailures::prepare),
    /** Long after the last start, the database of a singleton is down, and its owner crashes and restarts. */
    LATE_OUTAGE(Demand.NONE, LateFailures::outage);

    /** How long the probes are watched after the event, unless all pass. */
    private static final Duration AFTERMATH = Duration.ofSeconds(15);

    /** @param brokers how many start with the controller; their ids begin with {@link Event#SUBJECT} */
    record Plot(List<Application> applications, int brokers, Consumer<Cluster> before, Consumer<Cluster> event) {}

    private final Demand demand;
    private final Supplier<Plot> plots;

    Incident(Demand demand, Supplier<Plot> plots) {
        this.demand = demand;
        this.plots = plots;
    }

    @Override
    public Demand demand() {
        return demand;
    }

    @Override
    public Experience run(Path dir, Runnable onStarted) {
        Plot plot = plots.get();
        try (Cluster cluster = new Cluster(dir, 1, plot.applications())) {
            cluster.startController();
            IntStream.range(0, plot.brokers()).forEach(i -> cluster.start(Event.SUBJECT + i));
            cluster.awaitFirstOwners();
            onStarted.run();
            plot.before().accept(cluster);
            try (Recording recording = new Recording(cluster)) {
                recording.play(() -> plot.event().accept(cluster), this == BUSY_JOIN || this == LONG_WORK_JOIN);
                Cluster.within(AFTERMATH, cluster::passesProbes);
                return recording.end();
            }
        }
    }
}
