package io.muster.controller.decide.handover;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.copies.Candidates;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Question;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * An operator chooses the copy that durable partitions continue from, because no running broker is known to have their data. After a
 * restore or a recovery the partition may be paused, and then gets its leader when it is resumed. Not thread-safe; lives for one decision.
 */
final class UncleanElection {
    private final MetadataImage image;
    private final ElectLeaderRequest request;
    private final PartitionTransitions transitions;
    private final Set<Integer> chosen = new TreeSet<>();
    private final Candidates candidates;
    private final List<PartitionState> elected = new ArrayList<>();
    private boolean waitsForResume;

    UncleanElection(
            MetadataImage image, ElectLeaderRequest request, List<ReplicaPosition> positions, DecisionContext context) {
        this.candidates = new Candidates(image, positions);
        this.image = image;
        this.request = request;
        this.transitions = new PartitionTransitions(image, context);
    }

    Decision<ChangeReply> decide() {
        if (request.hasTo()) {
            KnownBrokers.named(image, request.getTo());
        }
        return request.getAllPartitions() ? electAll() : electNamed();
    }

    private Decision<ChangeReply> electNamed() {
        List<Integer> numbers =
                request.getPartitionsCount() == 0 ? List.of(request.getPartition()) : request.getPartitionsList();
        for (int number : new TreeSet<>(numbers)) {
            PartitionState state = KnownResources.partition(image, request.getResource(), number);
            String objection = transitions.isFull()
                    ? "one request cannot change so many partitions; name fewer at a time"
                    : elect(state);
            if (!objection.isEmpty()) {
                throw ElectLeader.refused(state, objection);
            }
        }
        return decision("");
    }

    /** Never gives the named broker a replica: it is unlikely to have the data of every partition of the resource. */
    private Decision<ChangeReply> electAll() {
        Resource resource = KnownResources.resource(image, request.getResource());
        int left = 0;
        String why = "";
        for (int p = 0; p < resource.partitions(); p++) {
            PartitionState state = image.partitionAt(resource.slotOf(p));
            if (Blocker.of(image, state) == Blocker.NONE) {
                continue;
            }
            String objection;
            if (transitions.isFull()) {
                objection = "one request cannot change more partitions; run the command again";
            } else if (request.hasTo() && !state.hasReplica(request.getTo())) {
                objection =
                        "broker " + request.getTo() + " has no replica of it; name the partition if its data is there";
            } else if (Blocker.of(image, state) == Blocker.UNCONFIRMED
                    && state.readyCount() > 0
                    && request.hasTo()
                    && !state.isReady(request.getTo())) {
                objection = "its data is recorded on another broker; name the partition if that is wrong";
            } else {
                objection = elect(state);
            }
            if (!objection.isEmpty() && left++ == 0) {
                why = state.name() + ": " + objection;
            }
        }
        String rest = left == 0 ? "" : Sentences.count(left, "partition") + " not changed, such as " + why;
        if (chosen.isEmpty() && left > 0) {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, "No leader was elected; " + rest + ".");
        }
        return chosen.isEmpty()
                ? OperatorDecision.nothing("No partition of " + resource.name() + " needs an unclean election")
                : decision(rest);
    }

    /** Returns why it cannot be done; empty if it is done. */
    private String elect(PartitionState state) {
        String objection = objection(state);
        if (!objection.isEmpty()) {
            return objection;
        }
        int next = request.hasTo() ? request.getTo() : transitions.lostCopies().bestRemaining(state, candidates);
        if (next == NONE) {
            return "no running broker may lead it";
        }
        transitions.lostCopies().electUnclean(state, next);
        chosen.add(next);
        elected.add(state);
        waitsForResume |= !image.mayBeLed(state);
        return "";
    }

    private String objection(PartitionState state) {
        if (state.leader() != NONE) {
            return "broker " + state.leader()
                    + " leads it, so no unclean election is needed; if that broker cannot serve it, stop or fence the broker "
                    + "first";
        }
        if (state.isHandingOver()) {
            return "broker " + state.releasing()
                    + " may still act as its owner; retry after it releases the partition or its lease expires";
        }
        boolean mayBeLed = image.mayBeLed(state);
        Blocker blocker = Blocker.of(image, state);
        if (!mayBeLed && blocker != Blocker.UNCONFIRMED) {
            // Only a grant raises the leader epoch, and so voids what other replicas have prepared before.
            return "it is paused or parked; resume or release it first";
        }
        if (blocker == Blocker.NONE) {
            return "no unclean election is needed: it gets a leader as soon as a broker is eligible";
        }
        if (!request.hasTo()) {
            return mayBeLed ? "" : "it is paused or parked; choose a broker with '--to'";
        }
        BrokerIndex brokers = transitions.brokers();
        int index = brokers.indexOf(request.getTo());
        // After a restore the operator states where the data is, and a cordon or a drain does not change that.
        boolean mayHold = state.hasReplica(request.getTo()) || blocker == Blocker.UNCONFIRMED;
        String objection = mayHold ? "" : brokers.objection(Question.RECEIVE, index, state.resource());
        // A paused partition can wait for a broker that is down, but one that cannot run it would never lead.
        return objection.isEmpty() && (mayBeLed || !brokers.handles(index, state.resource()))
                ? brokers.objection(Question.LEAD_AS_LAST_RESORT, index, state.resource())
                : objection;
    }

    private Decision<ChangeReply> decision(String rest) {
        if (transitions.isEmpty()) {
            String same = Sentences.begin(Sentences.brokers(chosen)) + " already has the only ready replica of "
                    + transitions.tally().uncleanPartitions();
            return OperatorDecision.nothing(Sentences.join(same, rest));
        }
        String sentence = Sentences.begin(Sentences.brokers(chosen))
                + (waitsForResume ? " will lead " : chosen.size() == 1 ? " leads " : " lead ")
                + transitions.tally().uncleanPartitions() + " by an unclean election"
                + (waitsForResume ? ", once resumed or released" : "")
                + ": data stored only on other brokers is lost";
        return OperatorDecision.of(
                Sentences.join(Sentences.join(sentence, candidates.describe(elected)), rest), transitions.records());
    }
}
