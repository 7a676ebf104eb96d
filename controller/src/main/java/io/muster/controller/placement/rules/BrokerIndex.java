package io.muster.controller.placement.rules;

import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.OperationState;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The brokers of an image in a dense order (by id), with counts that run along while one decision is made. Everything in this
 * package names brokers by their index here. Not thread-safe.
 */
public final class BrokerIndex {
    /** Ids below this are looked up in a table, larger ones by binary search. */
    private static final int TABLE_LIMIT = 1 << 16;

    /** Weight of a broker that names no capacity: one share. */
    private static final int ONE_SHARE = 100;

    private final Broker[] brokers;
    private final int[] ids;
    private final int[] table;
    private final int[] racks;
    private final int rackCount;
    private final BrokerUse[] uses;
    private final boolean[] live;
    private final int[] leaders;
    private final int[] replicas;
    /** Replicas that each broker may still get; negative above its limit. */
    private final int[] room;

    private final BitSet liveWithRoom = new BitSet();
    private final RuleAnswers answers;
    private final VersionPreference versions;
    private final Handlers handlers;
    /** By broker id, the broker that a running operation replaces it with. */
    private final Map<Integer, Integer> successors = new HashMap<>();

    private final MetadataImage image;
    private final PlacementRules rules;
    private final RecentFailures recentFailures;
    private final @Nullable ReplacementDelay delay;
    private final long clockMs;

    /**
     * For {@code DecisionContext.brokers}.
     *
     * @param delay the cluster's; null while no broker's replicas are to be replaced
     */
    public BrokerIndex(
            MetadataImage image,
            PlacementRules rules,
            RecentFailures recentFailures,
            @Nullable ReplacementDelay delay,
            long clockMs) {
        this.image = image;
        this.rules = rules;
        this.recentFailures = recentFailures;
        this.delay = delay;
        this.clockMs = clockMs;
        for (OperationRecord operation : image.operations().open()) {
            if (operation.hasReplacement() && operation.getState() == OperationState.RUNNING) {
                successors.put(operation.getBrokers(0), operation.getReplacement());
            }
        }
        answers = new RuleAnswers(rules, this);
        versions = new VersionPreference(image, this);
        handlers = new Handlers(image);
        int count = image.brokerCount();
        brokers = new Broker[count];
        ids = new int[count];
        racks = new int[count];
        uses = new BrokerUse[count];
        live = new boolean[count];
        leaders = new int[count];
        replicas = new int[count];
        room = new int[count];
        Map<String, Integer> rackNumbers = new HashMap<>();
        int nextRack = 0;
        int i = 0;
        for (Broker broker : image.brokers()) {
            brokers[i] = broker;
            ids[i] = broker.id();
            uses[i] = BrokerUse.of(image, broker);
            live[i] = broker.isUnfenced();
            // Balancing does not count elections, so it would undo a choice that did.
            int elections = image.ownedElectionsOn(broker.id());
            int held = image.replicasTakingRoom(broker.id());
            leaders[i] = Math.max(0, image.work(broker.id()).leaders() - elections);
            replicas[i] = held - elections;
            room[i] = room(broker, held);
            noteRoom(i);
            // A broker that names no rack is a failure domain of its own.
            Integer rack = broker.rack().isEmpty() ? null : rackNumbers.get(broker.rack());
            if (rack == null) {
                rack = nextRack++;
                if (!broker.rack().isEmpty()) {
                    rackNumbers.put(broker.rack(), rack);
                }
            }
            racks[i] = rack;
            i++;
        }
        rackCount = nextRack;
        int max = count == 0 ? -1 : ids[count - 1];
        table = new int[max < TABLE_LIMIT ? max + 1 : 0];
        Arrays.fill(table, -1);
        for (int b = 0; b < count && table.length > 0; b++) {
            table[ids[b]] = b;
        }
    }

    public int size() {
        return ids.length;
    }

    public int id(int index) {
        return ids[index];
    }

    public Broker broker(int index) {
        return brokers[index];
    }

    /** The index of a broker id, or -1 for an unknown one. */
    public int indexOf(int id) {
        if (table.length > 0) {
            return id < 0 || id >= table.length ? -1 : table[id];
        }
        int found = Arrays.binarySearch(ids, id);
        return found < 0 ? -1 : found;
    }

    /** True if the broker is unfenced, or will be by this decision. Whether it may get work is for the rules to say. */
    public boolean isLive(int index) {
        return live[index];
    }

    public boolean isLiveId(int id) {
        int index = indexOf(id);
        return index >= 0 && live[index];
    }

    /** This decision fences the broker, or unfences it. */
    public void setLive(int id, boolean isLive) {
        int index = indexOf(id);
        if (index >= 0) {
            live[index] = isLive;
            noteRoom(index);
            answers.forget();
        }
    }

    /** True if others get the broker's replicas of the resource, because its delay is over or a deploy has replaced it. */
    public boolean isAway(int index, Resource resource) {
        return !live[index]
                && delay != null
                && (delay.of(resource).isOver(image, brokers[index], clockMs) || versions.isReplaced(index));
    }

    /** True if the broker's replica is to be replaced: the broker stays away, or the replica does not recover. */
    public boolean isLost(PartitionState state, int id) {
        int index = indexOf(id);
        return index < 0
                || isAway(index, state.resource())
                || recentFailures.stall(state, id) == RecentFailures.Stall.REPLACE;
    }

    /** The broker to which an operation is moving this one's replicas, or {@link PartitionState#NONE}. */
    public int successor(int id) {
        return successors.isEmpty() ? PartitionState.NONE : successors.getOrDefault(id, PartitionState.NONE);
    }

    /** Whether a successor may receive a replica. The cordon that reserves it does not count, and a full one will not get more room. */
    public Answer answerAsSuccessor(int id, Resource resource) {
        int b = indexOf(id);
        if (b < 0 || isFull(b)) {
            return b < 0 ? Answer.NOT_YET : Answer.NO;
        }
        return rules.answer(
                Question.RECEIVE,
                new BrokerStanding(
                        brokers[b],
                        BrokerUse.OPEN,
                        live[b],
                        false,
                        false,
                        handles(b, resource),
                        resource.requiredTags()));
    }

    /** True if the broker is live and is to give up all its replicas. */
    public boolean isLeaving(int id) {
        int b = indexOf(id);
        return b >= 0 && uses[b] == BrokerUse.LEAVING && live[b];
    }

    /** True if a rule forbids that the broker keeps replicas of the resource, and they may move for that reason. */
    public boolean isMisplaced(int id, Resource resource) {
        int index = indexOf(id);
        return mayRebalance(index) && uses[index] != BrokerUse.LEAVING && !hasShare(index, resource, true);
    }

    /** True if a replica may move from the broker without being required to. */
    public boolean mayRebalance(int index) {
        return index >= 0 && live[index] && mayGive(index);
    }

    public VersionPreference versions() {
        return versions;
    }

    public RecentFailures recentFailures() {
        return recentFailures;
    }

    /** What operators have planned for the broker. */
    public BrokerUse use(int index) {
        return uses[index];
    }

    /** This decision changes the broker's entries. */
    public void setEntries(Broker changed) {
        brokers[indexOf(changed.id())] = changed;
        answers.forget();
    }

    /** True if the broker has entered the resource's election, and only a cordon, a drain or maintenance could keep it from leading. */
    public boolean isAvailableCandidate(int index, Resource resource) {
        return brokers[index].isCandidate(resource)
                && brokers[index].carries(resource.requiredTags())
                && !isFull(index)
                && may(Question.LEAD_AS_LAST_RESORT, index, resource);
    }

    /** This decision changes what is planned for the broker. */
    public void setUse(int id, BrokerUse use) {
        int index = indexOf(id);
        if (index >= 0) {
            uses[index] = use;
            answers.forget();
        }
    }

    BrokerStanding standing(
            int index, Map<String, String> requiredTags, boolean hasPlace, boolean isFull, boolean handles) {
        return new BrokerStanding(brokers[index], uses[index], live[index], hasPlace, isFull, handles, requiredTags);
    }

    public Handlers handlers() {
        return handlers;
    }

    /** True if the broker's process can run the resource. */
    public boolean handles(int index, Resource resource) {
        return handlers.handles(brokers[index], resource);
    }

    /** As {@link #handles(int, Resource)}, by the broker's id. */
    public boolean handlesById(int id, Resource resource) {
        return handles(indexOf(id), resource);
    }

    /** True if the broker could {@link #mayHost} the resource if it handled it. One that lacks only the list would fail at its next start. */
    public boolean mayHostIfHandled(int index, Resource resource) {
        return !Handlers.lacksOnlyList(brokers[index], resource)
                && answers.allow(Question.RECEIVE, index, resource.requiredTags(), false, isFull(index), true)
                && answers.allow(Question.LEAD, index, resource.requiredTags(), false, isFull(index), true);
    }

    /** True if a durable partition's leader cannot have its data, and another replica may. A move would replace that one with an empty copy. */
    public boolean hasLeaderWithoutData(PartitionState state) {
        return handlers.isAnyRestricted()
                && state.resource().isDurable()
                && state.leader() != PartitionState.NONE
                && !handlesById(state.leader(), state.resource())
                && IntStream.of(state.replicas())
                        .anyMatch(id -> !state.isAdding(id) && handlesById(id, state.resource()));
    }

    /** Whether the rules allow the broker another replica of a resource that asks for these tags. */
    public boolean mayReceive(int index, Resource resource) {
        return answers.allow(Question.RECEIVE, index, resource, false);
    }

    /** Whether the broker may receive a replica of the resource and lead it; false for -1. */
    public boolean mayHost(int index, Resource resource) {
        return index >= 0 && mayReceive(index, resource) && mayLead(index, resource);
    }

    /** The indexes of the brokers without a replica of the partition that may receive one. */
    public IntStream destinations(PartitionState state) {
        return withoutReplica(state).filter(b -> mayReceive(b, state.resource()));
    }

    public boolean hasDestination(PartitionState state) {
        return destinations(state).findAny().isPresent();
    }

    /** Those that only their replica limit keeps from being {@link #destinations}. */
    public IntStream fullDestinations(PartitionState state) {
        return withoutReplica(state).filter(b -> lacksOnlyRoom(b, state.resource()));
    }

    private IntStream withoutReplica(PartitionState state) {
        return IntStream.range(0, size()).filter(b -> !state.hasReplica(ids[b]));
    }

    /** True if only its replica limit keeps the broker from getting a replica of such a resource. */
    public boolean lacksOnlyRoom(int index, Resource resource) {
        return isFull(index)
                && answers.allow(
                        Question.RECEIVE, index, resource.requiredTags(), false, false, handles(index, resource));
    }

    /** Whether the rules allow that the broker is made the leader of a partition of such a resource. */
    public boolean mayLead(int index, Resource resource) {
        return answers.allow(Question.LEAD, index, resource, false);
    }

    /** As {@link #mayLead(int, Resource)} of a partition by the broker's id; false for an unknown one. */
    public boolean mayLead(PartitionState partition, int id) {
        int index = indexOf(id);
        return index >= 0 && mayLead(index, partition.resource());
    }

    /** As {@link #mayLead(PartitionState, int)}, if nobody else can lead it. */
    public boolean mayLeadAsLastResort(PartitionState partition, int id) {
        int index = indexOf(id);
        return index >= 0 && may(Question.LEAD_AS_LAST_RESORT, index, partition.resource());
    }

    /** Whether the rules say yes to a question that does not depend on what the broker holds. */
    public boolean may(Question question, int index, Resource resource) {
        return answers.allow(question, index, resource, false);
    }

    /** Whether the broker may give something away for the sake of evenness. */
    public boolean mayGive(int index) {
        return answers.allow(Question.GIVE, index);
    }

    /** Whether more partitions may prefer the broker as their leader. */
    public boolean mayBePreferred(int index) {
        return answers.allow(Question.BE_PREFERRED, index);
    }

    /**
     * Whether the broker has a share of the replicas of such a resource.
     *
     * @param hasPlace it holds replicas of it, and has not been away for so long that others get them
     */
    public boolean hasShare(int index, Resource resource, boolean hasPlace) {
        return answers.allow(Question.HAVE_SHARE, index, resource, hasPlace);
    }

    /** Why the rules say no, one clause; empty if they do not. */
    public String objection(Question question, int index, Resource resource) {
        if (!brokers[index].hasCode(resource) && Candidacies.isElection(image, resource)) {
            return "broker " + id(index) + " has not entered the election " + resource.name();
        }
        boolean lacksList = Handlers.lacksOnlyList(brokers[index], resource);
        String objection = rules.objection(
                question,
                standing(index, resource.requiredTags(), false, isFull(index), lacksList || handles(index, resource)));
        return lacksList && objection.isEmpty()
                ? "broker " + id(index)
                        + " does not list its partitions with DataDirectory.storedExactly, which a durable"
                        + " resource needs unless it allows unclean elections"
                : objection;
    }

    public int rack(int index) {
        return racks[index];
    }

    /** True if both are in one failure domain. */
    public boolean isSameRack(int id, int otherId) {
        int a = indexOf(id);
        int b = indexOf(otherId);
        return a >= 0 && b >= 0 && racks[a] == racks[b];
    }

    /** How many of {@code others} are in the failure domain of broker {@code id}. */
    public long inRack(int id, List<Integer> others) {
        return others.stream().filter(other -> isSameRack(id, other)).count();
    }

    /** True if a move to {@code wanted} puts more replicas into one rack than any rack has now. */
    public boolean crowdsRack(PartitionState state, List<Integer> wanted) {
        List<Integer> held = state.replicaList();
        return wanted.stream().anyMatch(id -> held.stream().allMatch(own -> inRack(id, wanted) > inRack(own, held)));
    }

    public int rackCount() {
        return rackCount;
    }

    public String rackName(int index) {
        String name = brokers[index].rack();
        return name.isEmpty() ? "(none)" : name;
    }

    /** Relative capacity; always positive. */
    public int capacity(int index) {
        int capacity = brokers[index].capacity();
        return capacity > 0 ? capacity : ONE_SHARE;
    }

    /** Partitions it leads, those that this decision grants included. */
    public int leaders(int index) {
        return leaders[index];
    }

    public void addLeader(int index, int by) {
        leaders[index] += by;
    }

    public int replicas(int index) {
        return replicas[index];
    }

    /** Adds to the load by which brokers are ranked. The {@link #room(int)} is counted separately. */
    public void addReplica(int index, int by) {
        replicas[index] += by;
    }

    static int room(Broker broker, int replicas) {
        return (broker.replicaLimit() > 0 ? broker.replicaLimit() : Integer.MAX_VALUE) - replicas;
    }

    /** How many more replicas fit within the broker's limit. A moving replica counts on both of its brokers. */
    public int room(int index) {
        return Math.max(0, room[index]);
    }

    /** The broker's replicas, with those that this decision has added, dropped or planned. */
    public int planned(int index) {
        return room(brokers[index], 0) - room[index];
    }

    /** How many replicas of so many partitions fit on the brokers that are selected by index. */
    public long roomFor(int partitions, IntPredicate isSelected) {
        long total = 0;
        for (int b = 0; b < size(); b++) {
            total += isSelected.test(b) ? Math.min(partitions, room(b)) : 0;
        }
        return total;
    }

    public boolean isFull(int index) {
        return room[index] <= 0;
    }

    /** If false, a search for a broker is pointless. A million waiting partitions would repeat it in every round. */
    public boolean hasAnyRoom() {
        return !liveWithRoom.isEmpty();
    }

    /** Takes room for planned replicas; a negative count returns it. */
    public void reserve(int index, int count) {
        room[index] -= count;
        noteRoom(index);
    }

    private void noteRoom(int index) {
        liveWithRoom.set(index, live[index] && !isFull(index));
    }

    /** Takes and returns room for the replicas that a change of a partition adds and drops. */
    public void countChange(PartitionState before, PartitionState after) {
        reserveDifference(after, before, 1);
        reserveDifference(before, after, -1);
    }

    private void reserveDifference(PartitionState state, PartitionState other, int count) {
        for (int i = 0; i < state.replicaCount() && !state.mayBeDormant(); i++) {
            int id = state.replica(i);
            boolean isInBoth = (i < other.replicaCount() && other.replica(i) == id) || other.hasReplica(id);
            if ((!isInBoth || other.mayBeDormant()) && indexOf(id) >= 0) {
                reserve(indexOf(id), count);
            }
        }
    }

    /** True if {@code a}, given one more leadership, would be less loaded than {@code b} given one more. */
    public boolean leadsLess(int a, int b) {
        return (leaders[a] + 1L) * capacity(b) < (leaders[b] + 1L) * capacity(a);
    }

    /** Replicas for each unit of capacity if it got one more. */
    public double loadWithOneMore(int index) {
        return (replicas[index] + 1.0) / capacity(index);
    }

    public double leadersWithOneMore(int index) {
        return (leaders[index] + 1.0) / capacity(index);
    }
}
