package io.muster.controller.decide.membership;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.handover.Departure;
import io.muster.controller.decide.handover.ExpiredLease;
import io.muster.controller.decide.handover.FormerOwner;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Duty;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.Losses;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fences a broker and moves its work: in one batch, or, if it leads more than a batch may change, batch by batch while it is
 * FENCING.
 *
 * <p>When it can act no longer (session timeout, a farewell, a graceful stop that has ended), its work is granted on at once. When it may still
 * act (operator, gray failure), its leased work is revoked, and granted on when it has released or {@link LeaseOver} says so. After proof of
 * death, the same holds for the resources that decline such proof. True if the broker is fenced by this; false if it was fenced already or has registered anew since.
 *
 * @param id the broker
 * @param epoch the epoch that is meant
 * @param kind why
 * @param reason why, a clause for the log: "no heartbeat for 3000 ms"
 * @param flapping how long a broker waits that was lost again and again
 * @param lease the expired lease that this rests on, if any; the fencing stops once that may have been renewed
 * @param owner whether it may still act
 */
public record FenceBroker(
        int id,
        long epoch,
        CauseKind kind,
        String reason,
        Flapping flapping,
        @Nullable ExpiredLease lease,
        FormerOwner owner)
        implements Command<Boolean> {
    /** For a fence whose kind says whether the broker may still act. */
    public FenceBroker(
            int id, long epoch, CauseKind kind, String reason, Flapping flapping, @Nullable ExpiredLease lease) {
        this(id, epoch, kind, reason, flapping, lease, ownerAfter(kind));
    }

    /** For a fence that does not depend on the expiry of a lease. */
    public FenceBroker(int id, long epoch, CauseKind kind, String reason, Flapping flapping) {
        this(id, epoch, kind, reason, flapping, null);
    }

    /** With the default rules for flapping. */
    public FenceBroker(int id, long epoch, CauseKind kind, String reason) {
        this(id, epoch, kind, reason, Flapping.DEFAULTS);
    }

    private static FormerOwner ownerAfter(CauseKind kind) {
        return switch (kind) {
            case OPERATOR, GRAY_FAILURE -> FormerOwner.MAY_STILL_ACT;
            case PROOF_OF_DEATH -> FormerOwner.PROVED_DEAD;
            default -> FormerOwner.LEASE_OVER;
        };
    }

    /** The same fence for a broker that can act no longer, so that no partition waits for its lease. */
    public FenceBroker withoutWait() {
        return new FenceBroker(id, epoch, kind, reason, flapping, lease, FormerOwner.LEASE_OVER);
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        Broker broker = image.broker(id).orElse(null);
        if (broker == null || broker.epoch() != epoch || (lease != null && !lease.holdsIn(image))) {
            return Decision.nothing(false);
        }
        if (broker.isFenced()) {
            return owner == FormerOwner.MAY_STILL_ACT
                    ? Decision.nothing(false)
                    : new LeaseOver(ExpiredLease.of(broker, image), reason, owner == FormerOwner.PROVED_DEAD)
                            .decide(image, context);
        }
        String stateReason = broker.isFencing() ? broker.reason() : reason;
        Losses losses = broker.losses();
        if (Flapping.isLoss(broker, kind)) {
            losses = flapping.lost(losses, context.clockMs());
            String wait = Flapping.clause(id, losses, context.clockMs());
            stateReason = wait.isEmpty() ? reason : Sentences.clause(reason) + wait;
        }
        PartitionTransitions transitions = new PartitionTransitions(image, context);
        return fence(image, transitions, broker, stateReason, broker.duty(), losses);
    }

    /** Fences a broker that is not fenced; if {@code transitions} get full, that is a piece and the broker is FENCING. */
    Decision<Boolean> fence(
            MetadataImage image,
            PartitionTransitions transitions,
            Broker broker,
            String stateReason,
            Duty duty,
            Losses losses) {
        boolean done = new Departure(transitions, id).takeAll(owner);
        List<Record> records = new ArrayList<>();
        if (done || !broker.isFencing() || broker.duty() != duty) {
            BrokerState state = done ? BrokerState.FENCED : BrokerState.FENCING;
            Record.Builder record = StateRecords.of(broker, state, stateReason, duty, losses).toBuilder();
            // A stopping broker's goodbye may be lost with the controller, and it is then fenced for its silence.
            boolean isRequested = kind == CauseKind.GRACEFUL_STOP || broker.state() == BrokerState.STOPPING;
            record.getBrokerStateBuilder().setStopRequested(isRequested);
            records.add(record.build());
        }
        records.addAll(transitions.records());
        String verb = kind == CauseKind.GRACEFUL_STOP
                ? (done ? " has stopped: " : " is stopping: ")
                : (done ? " was fenced: " : " is being fenced: ");
        String sentence = Sentences.join("Broker " + id + verb + Sentences.clause(reason), transitions.summary());
        return Decision.of(kind, Decision.CONTROLLER, sentence, records).withRest(!done, this);
    }
}
