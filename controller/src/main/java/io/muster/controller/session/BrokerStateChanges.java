package io.muster.controller.session;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.handover.CorrectReplicas;
import io.muster.controller.decide.membership.AnnounceEndpoints;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.membership.StopBroker;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.liveness.Renewal;
import io.muster.controller.submit.Errors;
import io.muster.error.ErrorCode;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.CauseKind;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.Farewell;
import io.muster.rpc.v1.Heartbeat;
import io.muster.task.ExponentialBackoff;
import io.muster.text.OneLine;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Turns a session's heartbeats and its farewell into commands for the broker's state: unfence, stop, fence, endpoints and inventory. At most
 * one that a heartbeat asks for is in progress. The others are dropped, because each heartbeat repeats the request. For the same reason, a
 * failover loses only the fence of a process that has exited, and the next controller must detect that exit.
 *
 * <p>The session's messages call it one at a time; commands complete on other threads.
 */
final class BrokerStateChanges {
    private static final SafeLogger LOG = SafeLogger.of(BrokerStateChanges.class);
    private static final int REASON_CHARS_MAX = 500;
    private static final ExponentialBackoff HEARTBEATS_TO_SKIP = new ExponentialBackoff(2, 20);

    private final SessionContext context;
    private final int broker;
    private final long epoch;
    private final SessionCopies copies;
    private final AtomicBoolean stateChangeUnderWay = new AtomicBoolean();
    /** A change of state that is refused for no passing reason is asked for ever more rarely. */
    private volatile int heartbeatsToSkip;

    private volatile int stateChangeFailures;
    /** The last heartbeat has asked for a change. */
    private volatile boolean hasAsked;

    private volatile boolean wantsToStop;
    private volatile boolean mayStop;
    private volatile boolean saidFarewell;

    BrokerStateChanges(SessionContext context, int broker, long epoch, SessionCopies copies) {
        this.context = context;
        this.broker = broker;
        this.epoch = epoch;
        this.copies = copies;
    }

    /** Call it before liveness gets the heartbeat, whose renewal asks {@link #permitStop}. */
    void setWantsToStop(boolean wants) {
        wantsToStop = wants;
    }

    /** True if this renewal lets the broker exit. The end of the stream then fences it. */
    boolean permitStop(Renewal renewal) {
        mayStop = wantsToStop && renewal.nothingLeft();
        return mayStop;
    }

    boolean hasAnnouncedExit() {
        return wantsToStop || saidFarewell;
    }

    /** False while a repetition of the last heartbeat might ask for a change. */
    boolean isSettled() {
        return !hasAsked && heartbeatsToSkip == 0;
    }

    /** Submits what the heartbeat asks for the broker's state. */
    void request(Heartbeat heartbeat) {
        hasAsked = heartbeatsToSkip > 0;
        if (heartbeat.hasEndpoints() && heartbeatsToSkip == 0) {
            changeState(new AnnounceEndpoints(
                    broker, epoch, heartbeat.getEndpoints().getEndpointsMap()));
        }
        BrokerState state = context.registry().state(broker);
        String unhealthyReason = OneLine.of(heartbeat.getUnhealthyReason(), REASON_CHARS_MAX);
        boolean healthy = unhealthyReason.isEmpty();
        // The failure detector decides: whether too many say so at once is seen only there.
        context.registry().health(broker, epoch, unhealthyReason);
        if (heartbeatsToSkip > 0) {
            heartbeatsToSkip--;
            return;
        }
        MetadataImage image = context.image();
        Optional<Broker> self = image.broker(broker).filter(known -> known.epoch() == epoch);
        self.flatMap(known -> copies.inventoryChange(image, known)).ifPresent(this::changeState);
        List<CopyReport> corrections = copies.corrections(image, broker);
        if (!corrections.isEmpty()) {
            changeState(new CorrectReplicas(broker, epoch, corrections));
        }
        if (state == BrokerState.FENCED) {
            if (heartbeat.getWantsUnfenced()
                    && healthy
                    && !wantsToStop
                    && heartbeat.getAppliedOffset() > epoch
                    && self.filter(known -> copies.awaitsInventory(image, known))
                            .isEmpty()
                    && context.registry().canGetLease(broker, epoch, heartbeat.getAppliedOffset())) {
                changeState(new UnfenceBroker(broker, epoch, "It is caught up and its application is ready."));
            }
        } else if (wantsToStop
                && !(state == BrokerState.STOPPING && heartbeat.getReleasedCount() > 0) // ReportReleased goes on
                && (state == BrokerState.UNFENCED
                        || context.image().work(broker).leaders() > 0)) {
            changeState(new StopBroker(broker, epoch));
        }
    }

    private void changeState(Command<Boolean> command) {
        hasAsked = true;
        if (!stateChangeUnderWay.compareAndSet(false, true)) {
            return;
        }
        context.submitter().submit(command).whenComplete((done, error) -> {
            stateChangeUnderWay.set(false);
            if (error == null) {
                stateChangeFailures = 0;
            } else if (Errors.passes(error)) {
                LOG.debug(
                        "Broker {} epoch {}: {} had no effect: {}", broker, epoch, command.name(), error.getMessage());
            } else {
                // Asked again with a later heartbeat: not with every one.
                int failures = stateChangeFailures + 1;
                stateChangeFailures = failures;
                heartbeatsToSkip = (int) HEARTBEATS_TO_SKIP.delay(failures);
                Errors.tell(LOG, error, "Broker " + broker + " epoch " + epoch + ": " + command.name() + " failed");
            }
        });
    }

    /** The process says itself that it owns nothing any more and never will again: nothing has to be proved. */
    void farewell(Farewell farewell) {
        if (farewell.getBrokerEpoch() == epoch && !saidFarewell) {
            saidFarewell = true;
            CauseKind kind = wantsToStop ? CauseKind.GRACEFUL_STOP : CauseKind.PROOF_OF_DEATH;
            FenceBroker fence = new FenceBroker(
                    broker,
                    epoch,
                    kind,
                    "It released all its partitions and is exiting.",
                    context.settings().flapping());
            fenceDeparted(fence.withoutWait());
        }
    }

    /** Fences a broker that has finished stopping and sent no farewell. */
    void onStreamClosed() {
        // It need not have been told: its own image may have shown it that it is done.
        if (!saidFarewell && (mayStop || (wantsToStop && context.registry().hasStopped(broker)))) {
            fenceDeparted(new FenceBroker(broker, epoch, CauseKind.GRACEFUL_STOP, "It shut down gracefully."));
        }
    }

    /** No heartbeat repeats this fence, so it goes beside any other change of state, and again if its outcome is unknown. */
    private void fenceDeparted(FenceBroker fence) {
        context.submitter().submit(fence).whenComplete((done, error) -> {
            if (error != null && Errors.code(error) == ErrorCode.UNKNOWN_OUTCOME) {
                fenceDeparted(fence);
            } else if (error != null && Errors.passes(error)) {
                LOG.info("The next controller must detect that broker {} has stopped: {}", broker, error.getMessage());
            } else if (error != null) {
                Errors.tell(LOG, error, "Could not fence broker " + broker + ", which has stopped");
            }
        });
    }
}
