package io.muster.controller.decide.operation;

import io.muster.controller.decide.Attribution;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.OperationNames;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.handover.Departure;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.need.Need;
import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.MovePriority;
import io.muster.controller.placement.rules.Blocker;
import io.muster.log.v1.BrokerRemovedRecord;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.OperationState;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PrimitiveIterator;

/** One round of {@link AdvanceOperations}. Not thread-safe. */
final class OperationRound {
    private final MetadataImage image;
    private final PartitionTransitions transitions;
    private final DecisionContext context;
    private final List<Record> records = new ArrayList<>();
    private final List<String> sentences = new ArrayList<>();
    private final MoveBudget budget;

    OperationRound(MetadataImage image, DecisionContext context) {
        this.image = image;
        this.transitions = new PartitionTransitions(image, context);
        this.context = context;
        this.budget = MoveBudget.left(image, transitions.brokers(), context.limits());
        budget.planFor(MovePriority.DRAIN);
    }

    void advance(OperationRecord operation) {
        switch (operation.getKind()) {
            case MAINTENANCE -> {
                if (context.clockMs() >= operation.getUntilClockMs()) {
                    end(operation, "");
                } else {
                    handLeadersOver(operation);
                }
            }
            case DRAIN_LEADERS -> {
                if (!handLeadersOver(operation)) {
                    endCordoned(operation);
                }
            }
            case DRAIN -> {
                if (isEmpty(operation)) {
                    endCordoned(operation);
                }
            }
            case REPLACE -> {
                if (isEmpty(operation)) {
                    endCordoned(operation);
                } else if (operation.hasReplacement() && !context.hold().isActive()) {
                    moveToSuccessor(operation);
                }
            }
            case REPLACE_NOW -> replaceNow(operation);
            case DECOMMISSION, REMOVE -> {
                if (isEmpty(operation) && OwnDrain.isLeave(operation)) {
                    image.broker(operation.getBrokers(0)).ifPresent(broker -> forgetOnceStopped(operation, broker));
                } else if (isEmpty(operation)) {
                    remove(operation);
                } else if (operation.getAcceptsLoss()) {
                    giveUpData(operation);
                }
            }
            case OPERATION_KIND_UNSPECIFIED, UNRECOGNIZED -> {}
        }
    }

    /** After a restore or a recovery, a broker without replicas may still have the only copy of a partition. */
    private boolean isEmpty(OperationRecord operation) {
        return operation.getBrokersList().stream()
                        .allMatch(id -> image.work(id).replicas() == 0 && image.hasNothing(id))
                && (operation.getAcceptsLoss() || Blocker.anyUnconfirmed(image).isEmpty());
    }

    /** True while a broker leads something that another one could lead, or has not released everything. */
    private boolean handLeadersOver(OperationRecord operation) {
        boolean busy = false;
        for (int id : operation.getBrokersList()) {
            if (image.broker(id).map(Broker::isUnfenced).orElse(false)) {
                busy |= new Departure(transitions, id).handOverWhatOthersCanLead();
            }
        }
        return busy;
    }

    /** What the successor cannot take is spread over all brokers afterwards. */
    private void moveToSuccessor(OperationRecord operation) {
        int old = operation.getBrokers(0);
        int to = operation.getReplacement();
        Optional<Broker> successor = image.broker(to); // it may have joined after the operation began
        String rack = image.broker(old).map(Broker::rack).orElse("");
        if (successor.isPresent() && !successor.get().rack().equals(rack)) {
            dropSuccessor(
                    operation,
                    "Broker " + to + " is in a different rack from broker " + old
                            + "; the replicas are spread over all brokers");
            return;
        }
        if (transitions.brokers().recentFailures().avoids(to)) {
            dropSuccessor(
                    operation,
                    "Work fails on broker " + to + "; the replicas of broker " + old + " are spread over all brokers");
            return;
        }
        boolean hasMore = false;
        PrimitiveIterator.OfInt slots = image.work(old).iterator();
        while (slots.hasNext()) {
            PartitionState state = transitions.now(slots.nextInt());
            Need need = transitions.needs().of(Need.Purpose.EVACUATE, state, old);
            hasMore |= need == null ? Blocker.isAdvancing(image, state) : need.waitsFor() != Need.Wait.NO_SOURCE;
            if (need != null && need.canProceed() && budget.hasRoom() && !transitions.isFull()) {
                transitions.moves().start(budget, state, old, to);
            }
        }
        if (!hasMore) {
            dropSuccessor(
                    operation,
                    "Broker " + to + " has taken all eligible replicas of broker " + old
                            + "; the rest are spread over all brokers");
        }
    }

    private void dropSuccessor(OperationRecord operation, String why) {
        put(operation.toBuilder().clearReplacement().build());
        sentences.add(why);
    }

    /** Balance replaces the replicas. Who is back is waited for again when it dies another time. */
    private void replaceNow(OperationRecord operation) {
        List<Integer> dead = operation.getBrokersList().stream()
                .filter(id -> image.broker(id).map(Broker::isFenced).orElse(false))
                .toList();
        OperationRecord rest =
                operation.toBuilder().clearBrokers().addAllBrokers(dead).build();
        if (!OperationProgress.canContinue(image, rest, context.brokers(image))) {
            int stay = dead.stream().mapToInt(id -> image.work(id).replicas()).sum();
            String tail = stay == 0
                    ? dead.isEmpty() ? ": all brokers are back" : ""
                    : "; no other broker can take the " + Sentences.count(stay, "replica") + " left";
            end(replaced(operation, OperationProgress.left(image, operation)), tail);
        } else if (dead.size() < operation.getBrokersCount()) {
            put(replaced(rest, OperationProgress.left(image, operation) - OperationProgress.left(image, rest)));
            sentences.add("The " + OperationNames.of(operation) + " continues with " + Sentences.brokers(dead)
                    + "; the others are back");
        }
    }

    /** What stays where it is was not replaced. */
    private static OperationRecord replaced(OperationRecord operation, int stay) {
        return operation.toBuilder()
                .setTotal(Math.max(0, operation.getTotal() - stay))
                .build();
    }

    private void giveUpData(OperationRecord operation) {
        for (int id : operation.getBrokersList()) {
            // A broker that runs again, or may still act, keeps its data: it is emptied as any other.
            boolean isGone = image.broker(id).map(Broker::isFenced).orElse(false) && image.hasNothing(id);
            if (isGone && new Departure(transitions, id).giveUpData(operation.getBrokersList())) {
                sentences.add("Data stored only on broker " + id + " is lost");
            }
        }
    }

    private void remove(OperationRecord operation) {
        for (int id : operation.getBrokersList()) {
            image.broker(id)
                    .ifPresent(broker -> records.add(Record.newBuilder()
                            .setBrokerRemoved(BrokerRemovedRecord.newBuilder()
                                    .setBrokerId(id)
                                    .setBrokerEpoch(broker.epoch()))
                            .build()));
        }
        end(operation, "; removed " + Sentences.brokers(operation.getBrokersList()));
    }

    /** A process that still runs would register again at once, and get work. */
    private void forgetOnceStopped(OperationRecord leave, Broker broker) {
        if (!broker.isFenced() || context.evidence().isResponding(broker.id())) {
            return;
        }
        if (Forgetting.hasOrders(broker)) {
            end(leave, "; it stays registered because of an operator's fence, cordon or overrides");
        } else {
            records.add(Forgetting.record(broker));
            end(leave, "; it has left the cluster");
        }
    }

    /** Without a cordon, balance would give the brokers work again at once. */
    private void endCordoned(OperationRecord operation) {
        for (int id : operation.getBrokersList()) {
            boolean byBroker = operation.getByBroker()
                    && image.broker(id).filter(Broker::isCordonedByOperator).isEmpty();
            records.add(OwnDrain.cordon(id, true, byBroker));
        }
        end(
                operation,
                operation.getByBroker()
                        ? "; its own cordon lasts until it ends the drain or restarts"
                        : "; it stays cordoned until 'muster brokers uncordon'");
    }

    private void end(OperationRecord operation, String tail) {
        put(operation.toBuilder().setState(OperationState.DONE).build());
        sentences.add("The " + OperationNames.of(operation) + " is done" + tail);
    }

    private void put(OperationRecord operation) {
        records.add(Record.newBuilder().setOperation(operation).build());
    }

    Decision<Integer> decision() {
        if (records.isEmpty() && transitions.isEmpty()) {
            return Decision.nothing(0);
        }
        int changed = records.size() + transitions.size();
        List<Record> all = new ArrayList<>(transitions.records());
        all.addAll(records);
        Attribution attribution = transitions.attribution();
        records.stream().filter(Record::hasOperation).map(Record::getOperation).forEach(attribution::add);
        String moves = transitions.summary();
        String sentence = sentences.isEmpty()
                ? attribution.title("related moves") + ": " + (moves.isEmpty() ? "replicas started to move" : moves)
                : Sentences.join(String.join(". ", sentences), moves);
        return new Decision<>(
                attribution.cause(CauseKind.OPERATION, Decision.CONTROLLER, sentence), all, offset -> changed);
    }
}
