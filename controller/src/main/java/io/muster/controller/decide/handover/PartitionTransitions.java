package io.muster.controller.decide.handover;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.Attribution;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.FencingHold;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.copies.EligibleReplicas;
import io.muster.controller.decide.copies.LastCopy;
import io.muster.controller.decide.copies.NewestCopy;
import io.muster.controller.decide.copies.ReportedCopy;
import io.muster.controller.decide.copies.RestartElection;
import io.muster.controller.decide.need.Needs;
import io.muster.controller.placement.election.Elections;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.controller.placement.rules.Neighbours;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.PassedOverRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionChanges;
import io.muster.metadata.image.PartitionEdit;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.record.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The partition changes of one decision, and the safety rules that each of them passes. {@link Grants}, {@link Moves}, {@link Departure}
 * and {@link LostCopies} make the changes. Not thread-safe; lives for one decision.
 */
public final class PartitionTransitions {
    private final BrokerIndex brokers;
    private final PartitionChanges changes;
    private final MetadataImage image;
    private final DecisionContext context;
    private final Grants grants;
    private final Moves moves;
    private final PlannedHandOvers handOvers;
    private final Neighbours neighbours;
    private final Elections elections;
    private final Needs needs;
    private final LostCopies lostCopies;
    private final ChangeTally tally = new ChangeTally();
    private final List<Record> requeued = new ArrayList<>();

    /** The brokers that get no partitions only because of a fencing hold. */
    private final Set<Integer> silent;

    private @Nullable NewestCopy newestCopy;
    private @Nullable RestartElection restartElection;

    public PartitionTransitions(MetadataImage image, DecisionContext context) {
        this.image = image;
        this.context = context;
        this.brokers = context.brokers(image);
        this.silent = new TreeSet<>(context.hold().excluded());
        this.changes = new PartitionChanges(image);
        Adoption adoption = new Adoption(brokers, context.clockMs());
        this.neighbours = new Neighbours(image, changes::get);
        this.elections = new Elections(
                image, brokers, adoption::hasRoom, neighbours, context.hold().isActive());
        this.needs = new Needs(context, brokers, neighbours);
        this.grants = new Grants(this, adoption);
        this.handOvers = new PlannedHandOvers(image, brokers, neighbours, context.evidence());
        this.moves = new Moves(this);
        this.lostCopies = new LostCopies(this, adoption);
    }

    /** The image that the decision began with. */
    MetadataImage image() {
        return image;
    }

    public Grants grants() {
        return grants;
    }

    public Elections elections() {
        return elections;
    }

    public Needs needs() {
        return needs;
    }

    public Moves moves() {
        return moves;
    }

    public PlannedHandOvers handOvers() {
        return handOvers;
    }

    /** The changes that give up a copy of the data. */
    LostCopies lostCopies() {
        return lostCopies;
    }

    NewestCopy newestCopy() {
        if (newestCopy == null) {
            newestCopy = new NewestCopy(image, brokers, context);
        }
        return newestCopy;
    }

    RestartElection restartElection() {
        if (restartElection == null) {
            restartElection = new RestartElection(image, context);
        }
        return restartElection;
    }

    ReportedCopy reportedCopy(PartitionState state, int broker) {
        return ReportedCopy.finder(context.copies(), state).apply(broker);
    }

    public Evidence evidence() {
        return context.evidence();
    }

    /** The brokers, with what this decision changes about them. */
    public BrokerIndex brokers() {
        return brokers;
    }

    /** From now on, this decision gives the broker nothing. */
    void exclude(int broker) {
        brokers.setLive(broker, false);
        silent.remove(broker);
    }

    /** The partition at a slot, as it is after all changes so far. */
    public PartitionState now(int slot) {
        return changes.get(slot);
    }

    /** The partition that a co-located one goes with, after all changes so far; null if it is placed on its own. */
    public @Nullable PartitionState anchor(PartitionState state) {
        return neighbours.anchor(state);
    }

    /** Records a new state of a partition, as far as {@link LastCopy} and {@link EligibleReplicas} allow it. */
    public void put(PartitionState state) {
        putUnprotected(protect(state));
    }

    /** Bypasses the rules for the last copy; for {@link LostCopies}. Every change passes here, so the brokers' room is exact. */
    void putUnprotected(PartitionState state) {
        PartitionState before = changes.get(state.slot());
        if (before.leader() != state.leader() && before.leader() != NONE && before.partition() == 0) {
            requeue(brokers.broker(brokers.indexOf(before.leader())), before.resource());
        }
        brokers.countChange(before, state);
        changes.put(state);
    }

    /** A candidate that loses the name goes to the end of the queue. */
    private void requeue(Broker owner, Resource resource) {
        if (owner.isCandidate(resource) && Feature.ELECTION_QUEUE.isIn(image.formatLevel())) {
            requeued.add(Candidacies.record(owner, resource.name()));
        }
    }

    PartitionState protect(PartitionState next) {
        PartitionState before = changes.get(next.slot());
        boolean isForbiddenGrant = next.leader() != NONE && next.leader() != before.leader() && grants.isParked(next);
        PartitionState allowed = isForbiddenGrant ? next.edit().leader(NONE).build() : next;
        PartitionState kept = LastCopy.protect(image, evidence(), before, allowed);
        return EligibleReplicas.remember(image, before, withoutUnhandledCopies(before, kept));
    }

    /** A process that cannot run a durable partition misses the writes of a leader that can, so its replica is not ready. */
    private PartitionState withoutUnhandledCopies(PartitionState before, PartitionState after) {
        int writer = after.leader() == NONE ? before.leader() : after.leader();
        if (!brokers.handlers().isAnyRestricted()
                || !after.resource().isDurable()
                || writer == NONE
                || !brokers.handlesById(writer, after.resource())) {
            return after;
        }
        PartitionEdit edit = after.edit();
        for (int id : after.readyBrokers()) {
            edit.ready(id, brokers.handlesById(id, after.resource()));
        }
        return edit.build();
    }

    /** True if {@code after} keeps enough confirmed copies to drop the replicas that only {@code before} has. */
    public boolean allowsDrops(PartitionState before, PartitionState after) {
        return LastCopy.allowsDrops(image, evidence(), before, after);
    }

    /** The operations that the changes so far advance. */
    public Attribution attribution() {
        return new Attribution(image, image.operations().open().isEmpty() ? List.of() : changes.states());
    }

    /** Partitions that changed. */
    public int size() {
        return changes.size();
    }

    /** True when the rest has to wait for the next piece. */
    public boolean isFull() {
        return changes.bytesAtMost() >= context.pieceBytes();
    }

    /** A partition as it is now; null if there is none. */
    @Nullable
    public PartitionState partition(long resourceId, int partition) {
        PartitionState state = image.partition(resourceId, partition).orElse(null);
        return state == null ? null : changes.get(state.slot());
    }

    public boolean isEmpty() {
        return changes.isEmpty();
    }

    /** The partition changes, and how their elections were unusual; empty if nothing changed. */
    public List<Record> records() {
        List<Record> records = new ArrayList<>();
        if (!changes.isEmpty()) {
            records.add(
                    Record.newBuilder().setPartitionChanges(changes.toRecord()).build());
        }
        if (!changes.isEmpty()) {
            records.addAll(requeued);
            tally.uncleanRecord().ifPresent(records::add);
            if (!passedOver().isEmpty()) {
                records.add(Record.newBuilder()
                        .setPassedOver(PassedOverRecord.newBuilder().addAllBrokers(silent))
                        .build());
            }
        }
        return records;
    }

    /** The changes as a decision whose reply is true if there are any. Its sentence is {@code head} and the {@link #summary}. */
    public Decision<Boolean> decision(CauseKind kind, String actor, String head) {
        return isEmpty()
                ? Decision.nothing(false)
                : Decision.of(kind, actor, Sentences.join(head, summary()), records());
    }

    /** What happened to leaderships, for a sentence: "100 partitions moved to 2 brokers"; empty if nothing did. */
    public String summary() {
        return Sentences.join(tally.summary(), passedOver());
    }

    /** The clause that explains why brokers that the log shows as unfenced were not chosen to lead; empty if there are none. */
    public String passedOver() {
        return silent.isEmpty() || tally.summary().isEmpty() ? "" : FencingHold.PASSED_OVER;
    }

    public ChangeTally tally() {
        return tally;
    }
}
