package io.muster.controller.decide.operation;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.OperationNames;
import io.muster.controller.decide.Refusal;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.BrokerUse;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.OperationState;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.OperationReply;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.text.Lengths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Begins an operation. Refused if it makes no sense, if one of its brokers takes part in another one, if the other brokers cannot
 * take what is to move, or if it decommissions nodes that the quorum cannot do without.
 *
 * @param request what is wanted
 * @param voters the voters when the request arrived
 */
public record StartOperation(StartOperationRequest request, Voters voters) implements AdminCommand<OperationReply> {
    /** The longest maintenance. What takes longer is a decommission. */
    public static final long MAX_DURATION_MS = 30L * 24 * 3600 * 1000;

    private static final Refusal REFUSAL = new Refusal("The operation was not started");

    /** For brokers that are no voters. */
    public StartOperation(StartOperationRequest request) {
        this(request, Voters.NONE);
    }

    /** The nodes that the quorum must be able to do without: those that the request and the open operations decommission. */
    public static Set<Integer> nodesTakenAway(StartOperationRequest request, MetadataImage image) {
        Set<Integer> nodes = new TreeSet<>();
        if (request.getKind() == OperationKind.DECOMMISSION) {
            nodes.addAll(request.getBrokersList());
            for (OperationRecord open : image.operations().open()) {
                if (open.getKind() == OperationKind.DECOMMISSION) {
                    nodes.addAll(open.getBrokersList());
                }
            }
        }
        return nodes;
    }

    /** One sentence for each voter whose broker this operation retires: its machine is still needed afterwards. */
    public List<String> voterNotes() {
        boolean retires = request.getKind() == OperationKind.DECOMMISSION
                || request.getKind() == OperationKind.REMOVE
                || request.getKind() == OperationKind.REPLACE;
        return voters.among(retires ? request.getBrokersList() : List.of()).stream()
                .map(id -> "Node " + id + " remains a voter; to remove it, also run 'muster quorum replace-voter " + id
                        + " NEW' or 'muster quorum remove-voter " + id + "'")
                .toList();
    }

    @Override
    public Decision<OperationReply> decide(MetadataImage image, DecisionContext context) {
        List<Integer> ids =
                request.getBrokersList().stream().distinct().sorted().toList();
        if (ids.isEmpty()) {
            throw REFUSAL.invalid("at least one broker is required");
        }
        List<Broker> brokers =
                ids.stream().map(id -> KnownBrokers.named(image, id)).toList();
        boolean isOwn = ids.size() == 1 && request.getOptions().getByBroker();
        boolean isLeave = request.getKind() == OperationKind.DECOMMISSION
                && ids.size() == 1
                && request.getOptions().getByBroker();
        List<Record> records = new ArrayList<>();
        if (isLeave) {
            OwnDrain.cancellation(image, ids.get(0)).ifPresent(records::add);
        }
        if (records.isEmpty()) {
            ids.forEach(id -> checkFree(image, id));
        }
        checkKind(image, brokers, context);
        if (!isLeave) { // a voter that leaves stops in any case, and its data is safer elsewhere
            checkQuorum(image, ids);
        }
        OperationRecord.Builder record = OperationRecord.newBuilder()
                .setKind(request.getKind())
                .addAllBrokers(ids)
                .setAcceptsLoss(request.getAcceptsLoss())
                .setByBroker(isOwn && (isLeave || request.getKind() == OperationKind.DRAIN_LEADERS))
                .setState(OperationState.RUNNING)
                .setReason(Sentences.clause(request.getReason()));
        if (request.getKind() == OperationKind.REPLACE) {
            record.setReplacement(request.getReplacement());
        }
        if (request.getKind() == OperationKind.MAINTENANCE) {
            record.setUntilClockMs(context.clockMs() + request.getDurationMs());
        }
        OperationRecord begun = record.setTotal(OperationProgress.stepsLeft(image, record.build()))
                .build();

        String sentence =
                "The " + OperationNames.of(begun) + " started" + forHowLong() + Sentences.because(begun.getReason());
        if (begun.hasReplacement()
                && image.broker(begun.getReplacement()).map(Broker::isCordoned).orElse(false)) {
            records.add(OwnDrain.cordon(begun.getReplacement(), false, false));
        }
        records.add(Record.newBuilder().setOperation(begun).build());
        return new Decision<>(
                Decision.cause(CauseKind.OPERATOR, Decision.CONTROLLER, sentence),
                records,
                offset -> OperationReply.newBuilder()
                        .setOperation(OperationProgress.begun(begun, offset))
                        .setOffset(offset)
                        .setMessage(voterNotes().stream().reduce(sentence, (text, note) -> text + ". " + note))
                        .build());
    }

    private String forHowLong() {
        return request.getKind() == OperationKind.MAINTENANCE
                ? " and ends in " + Lengths.words(Duration.ofMillis(request.getDurationMs()))
                : "";
    }

    private void checkKind(MetadataImage image, List<Broker> brokers, DecisionContext context) {
        OperatorDecision.checkReason(request.getReason());
        if (request.getAcceptsLoss() && request.getKind() != OperationKind.REMOVE) {
            throw REFUSAL.invalid("only the removal of dead brokers may lose data");
        }
        switch (request.getKind()) {
            case DRAIN, DECOMMISSION -> checkRoom(image, brokers, context.brokers(image));
            case REPLACE_NOW -> {
                checkDead(brokers, "drain");
                checkRoom(image, brokers, context.brokers(image));
            }
            case REMOVE -> {
                checkDead(brokers, "decommission");
                checkLoss(image, context.evidence(), brokers);
                checkRoom(image, brokers, context.brokers(image));
            }
            case REPLACE -> {
                // A spare broker is cordoned, so that it stays empty until it is needed, as it is from now on.
                BrokerIndex index = context.brokers(image);
                index.setUse(request.getReplacement(), BrokerUse.OPEN);
                checkReplacement(image, brokers, index);
                if (image.broker(request.getReplacement()).isPresent()) { // one that joins later brings the room
                    checkRoom(image, brokers, index);
                }
            }
            case MAINTENANCE -> {
                if (request.getDurationMs() <= 0 || request.getDurationMs() > MAX_DURATION_MS) {
                    throw REFUSAL.invalid(
                            "it would last " + request.getDurationMs() + " ms; choose more than 0 and at most 30 days");
                }
            }
            case DRAIN_LEADERS -> checkCandidates(image, brokers, context.brokers(image));
            case OPERATION_KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw REFUSAL.invalid("its kind is not known to this version");
        }
    }

    private void checkQuorum(MetadataImage image, List<Integer> ids) {
        if (voters.among(ids).isEmpty()) {
            return;
        }
        Set<Integer> nodes = nodesTakenAway(request, image);
        voters.objectionToLosing(nodes).ifPresent(objection -> {
            throw REFUSAL.conflict("without the voters on " + Sentences.brokers(voters.among(nodes)) + ", " + objection
                    + ". Start the voters that are down, or replace these voters first with 'muster quorum replace-voter'. To "
                    + "empty the brokers and keep the nodes, use 'muster brokers drain'");
        });
    }

    private static void checkFree(MetadataImage image, int id) {
        image.operations().openOn(id).ifPresent(other -> {
            throw REFUSAL.conflict("broker " + id + " is part of operation " + other.getOperationId() + ", the "
                    + OperationNames.of(other)
                    + "; wait for it to finish, or cancel it with 'muster operations cancel "
                    + other.getOperationId() + "'");
        });
    }

    /** @param instead the command for brokers that live */
    private static void checkDead(List<Broker> brokers, String instead) {
        for (Broker broker : brokers) {
            if (!broker.isFenced()) {
                throw REFUSAL.conflict("broker " + broker.id() + " is " + broker.state()
                        + ", not dead; use 'muster brokers " + instead + " " + broker.id()
                        + "', which moves its partitions first");
            }
        }
    }

    private void checkLoss(MetadataImage image, Evidence evidence, List<Broker> brokers) {
        Optional<String> lost = OnlyCopies.describe(image, evidence, brokers);
        if (lost.isPresent() && !request.getAcceptsLoss()) {
            throw REFUSAL.conflict("no other broker has a ready replica of " + lost.get()
                    + "; start the broker again to save the data, or accept the loss with '--accept-loss'");
        }
    }

    private void checkRoom(MetadataImage image, List<Broker> brokers, BrokerIndex index) {
        if (request.getAsFarAsPossible()) {
            return;
        }
        checkCandidates(image, brokers, index);
        Optional<String> problem = RoomElsewhere.problem(image, index, brokers);
        if (problem.isPresent()) {
            throw REFUSAL.conflict(
                    problem.get() + "; add brokers, or allow a partial move with '--as-far-as-possible'");
        }
    }

    private void checkCandidates(MetadataImage image, List<Broker> brokers, BrokerIndex index) {
        Optional<String> problem = RoomElsewhere.withoutCandidate(image, index, brokers);
        if (problem.isPresent() && !request.getAsFarAsPossible()) {
            throw REFUSAL.conflict(problem.get()
                    + "; let another member enter it, stop the broker instead, or allow a partial move with"
                    + " '--as-far-as-possible'");
        }
    }

    private void checkReplacement(MetadataImage image, List<Broker> brokers, BrokerIndex index) {
        if (brokers.size() != 1 || !request.hasReplacement()) {
            throw REFUSAL.invalid("exactly one broker and its replacement are required");
        }
        Broker old = brokers.get(0);
        if (request.getReplacement() == old.id()) {
            throw REFUSAL.invalid("broker " + old.id() + " cannot replace itself");
        }
        checkFree(image, request.getReplacement());
        if (request.getReplacementMayJoinLater()
                && image.broker(request.getReplacement()).isEmpty()) {
            return;
        }
        Broker to = KnownBrokers.named(image, request.getReplacement());
        if (!to.isUnfenced()) {
            throw REFUSAL.conflict(
                    "broker " + to.id() + " is " + to.state() + " (" + Sentences.clause(to.reason()) + ")");
        }
        if (!to.rack().equals(old.rack())) {
            throw REFUSAL.conflict(
                    "broker " + to.id() + " is in rack '" + to.rack() + "' and broker " + old.id() + " in rack '"
                            + old.rack()
                            + "', so replicas would not be spread over racks as before; use 'muster brokers"
                            + " drain " + old.id() + "'");
        }
        RoomElsewhere.missingTags(image, index, old, to).ifPresent(REFUSAL::throwConflict);
    }
}
