package io.muster.voter;

import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.log.LogListener;
import io.muster.metadata.log.VoterSeat;
import io.muster.node.config.NodeConfig;
import io.muster.node.voter.VoterPlace;
import io.muster.quorum.engine.RatisMetadataLog;
import io.muster.quorum.metrics.MicrometerMetricRegistries;
import io.muster.rpc.v1.VoterHalt;
import io.muster.task.Threads;
import io.muster.voter.peers.VoterAddresses;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Takes a voter into the quorum: at the start of its process, and again after it has diverged. The steps may wait for other voters without a
 * limit, so they run on a thread of their own. A step that fails ends the node. Thread-safe.
 */
final class VoterStart implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(VoterStart.class);
    private static final long ADMISSION_ROUND_MS = 200;

    /** What the other parts of the voter do meanwhile. */
    interface Stages {
        /** Once, before the log first starts. */
        void admitted();

        /** Once, when the log names this voter, before anything can see its image. */
        void joined(boolean isRestart);

        /** Each time that the log has become visible. */
        void loaded();

        /** Once, at the end. */
        void running();
    }

    private interface Step {
        void run() throws InterruptedException;
    }

    private final VoterPlace place;
    private final RatisMetadataLog log;
    private final LogView view;
    private final LogListener listener;
    private final VoterExchange exchange;
    private final VoterAddresses addresses;
    private final PendingAddition addition;
    private final RejoinCheck rejoinCheck;
    private final Stages stages;
    private final ExecutorService thread = Threads.serial("muster-voter-start", new ThreadPoolExecutor.DiscardPolicy());
    private volatile MicrometerMetricRegistries.@Nullable Publication raftMeters;

    VoterStart(
            VoterPlace place,
            RatisMetadataLog log,
            LogView view,
            LogListener listener,
            VoterExchange exchange,
            VoterAddresses addresses,
            PendingAddition addition,
            RejoinCheck rejoinCheck,
            Stages stages) {
        this.place = place;
        this.log = log;
        this.view = view;
        this.listener = listener;
        this.exchange = exchange;
        this.addresses = addresses;
        this.addition = addition;
        this.rejoinCheck = rejoinCheck;
        this.stages = stages;
    }

    /** Returns at once. */
    void begin() {
        execute(this::join);
    }

    /** The voter has diverged. Returns at once. */
    void rejoin() {
        execute(() -> {
            startOver();
            startLog();
            awaitSeat();
            showLog();
        });
    }

    private void execute(Step step) {
        thread.execute(() -> {
            try {
                step.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // it is being closed
            } catch (MusterException e) {
                place.onFailure().accept(String.valueOf(e.getMessage()), e);
            } catch (RuntimeException | Error e) {
                place.onFailure().accept("The metadata log cannot start: " + e, e);
            }
        });
    }

    private void join() throws InterruptedException {
        Optional<VoterHalt> halt = log.halt();
        if (halt.isPresent()) {
            LOG.error("{}", halt.get().getReason());
            startOver();
        } else {
            exchange.admission().await(ADMISSION_ROUND_MS);
        }
        boolean isRestart = !exchange.diskFacts().getRaftLogBlank();
        log.useRaftId(exchange.admission().raftId());
        stages.admitted();
        startLog();
        addresses.start();
        awaitSeat();
        stages.joined(isRestart);
        showLog();
        stages.running();
    }

    /** Returns when a voter that has diverged has a blank log, and a new Raft id. */
    private void startOver() throws InterruptedException {
        view.hide();
        rejoinCheck.await(exchange.admission()::checkCanRejoin);
        log.startOver(() -> {
            String raftId = exchange.rejoin();
            listener.onCleared();
            return raftId;
        });
    }

    private void startLog() {
        addresses.report(place.config().advertisedListener(), Optional.of(seat()));
        closeMeters();
        raftMeters = MicrometerMetricRegistries.publish(log.raftId(), place.storage(), place.registry());
        log.start(listener);
    }

    /** Returns when the log names this voter. */
    private void awaitSeat() throws InterruptedException {
        if (!log.isMember()) {
            addition.await(seat());
        }
        exchange.admission().follow(log::voters);
    }

    private VoterSeat seat() {
        NodeConfig config = place.config();
        return new VoterSeat(
                log.raftId(), config.nodeId(), config.quorumEndpoint().toString());
    }

    private void showLog() {
        view.markLoaded();
        var _ = exchange.diskFacts();
        stages.loaded();
    }

    /** Ends the step in progress, waits for that, and begins no other. Idempotent. */
    void stop() {
        thread.shutdownNow();
        try {
            var _ = thread.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeMeters() {
        Optional.ofNullable(raftMeters).ifPresent(MicrometerMetricRegistries.Publication::close);
    }

    /** Call it after the log has closed. */
    @Override
    public void close() {
        closeMeters();
    }
}
