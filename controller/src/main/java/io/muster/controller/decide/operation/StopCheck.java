package io.muster.controller.decide.operation;

import io.muster.client.status.BrokerHealth;
import io.muster.client.status.RolloutGates;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.Voters;
import io.muster.controller.placement.MoveBudget;
import io.muster.controller.placement.election.Dormancy;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.BrokerUse;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.NeverServed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The safety check for taking nodes away together. It objects if the quorum would lose its majority, a partition would have nobody to lead
 * it, or durable state would have too few confirmed copies. {@code can-stop} asks all of it; a command asks the part that it does not take
 * care of itself. Not thread-safe.
 */
public final class StopCheck {
    /** Reasons that are told one by one. */
    private static final int TOLD = 100;

    private final MetadataImage image;
    private final BrokerIndex brokers;
    private final Evidence evidence;
    private final Set<Integer> stopping;
    /** The brokers with an application that do not stop. */
    private final List<Broker> remaining;

    private final boolean waitsForMoves;
    private final List<String> reasons = new ArrayList<>();
    private final Set<String> leaderless = new HashSet<>();
    private int count;

    /**
     * For nodes that are stopped now. A partition that is moving from or to one of them is an objection too, unless the move only
     * waits for the consent of its owner.
     *
     * @throws MusterException NOT_FOUND for a node that is not known
     */
    public StopCheck(MetadataImage image, Voters voters, Collection<Integer> nodes, DecisionContext context) {
        this(image, voters, nodes, context, true);
    }

    /** For the broker that stops when its node is removed from the quorum. Such a change does not wait for moves. */
    public static StopCheck ofRemovedVoter(MetadataImage image, int node, DecisionContext context) {
        boolean isLive = image.broker(node).filter(broker -> !broker.isFenced()).isPresent();
        return new StopCheck(image, Voters.NONE, isLive ? List.of(node) : List.of(), context, false);
    }

    private StopCheck(
            MetadataImage image,
            Voters voters,
            Collection<Integer> nodes,
            DecisionContext context,
            boolean waitsForMoves) {
        this.image = image;
        this.evidence = context.evidence();
        this.brokers = context.brokers(image);
        this.stopping = new TreeSet<>(nodes);
        this.remaining = image.brokerStream()
                .filter(broker -> !stopping.contains(broker.id()) && broker.hasApplication())
                .toList();
        this.waitsForMoves = waitsForMoves;
        voters.objectionToLosing(nodes).ifPresent(this::object);
        Set<Integer> slots = new HashSet<>();
        for (int id : stopping) {
            // A node may be a voter only, or a broker that was removed and has not stopped yet.
            if (!voters.all().contains(id) && image.removedBroker(id).isEmpty()) {
                KnownBrokers.named(image, id);
            }
            image.partitionsOn(id)
                    .filter(state -> brokers.handlesById(id, state.resource()))
                    .filter(state -> stopping.size() == 1 || slots.add(state.slot()))
                    .forEach(this::check);
        }
        if (waitsForMoves) {
            checkDeploy();
        }
    }

    /** A broker with a broken version may stop, and no other that could do its work. A cordon takes it out of the deploy. */
    private void checkDeploy() {
        for (int b = 0; b < brokers.size(); b++) {
            int id = brokers.id(b);
            if (stopping.contains(id) || !brokers.isLive(b) || brokers.use(b) != BrokerUse.OPEN) {
                continue;
            }
            servedOnlyElsewhere(id)
                    .filter(failed -> isNeededFor(failed.getResourceId()))
                    .findFirst()
                    .map(failed -> BrokerHealth.describe("broker " + id, failed)
                            + "; correct, restart or cordon that broker first")
                    .or(() -> evidence.failedGate(id)
                            .filter(gate ->
                                    gate.getFailedResourcesList().stream().anyMatch(this::isNeededFor))
                            .map(gate -> RolloutGates.describe("broker " + id, gate)))
                    .ifPresent(this::object);
        }
    }

    /** True if a stopping broker could serve the resource. */
    private boolean isNeededFor(long resourceId) {
        return image.resource(resourceId)
                .filter(resource -> stopping.stream().anyMatch(id -> couldServe(id, resource)))
                .isPresent();
    }

    private Stream<NeverServed> servedOnlyElsewhere(int id) {
        return evidence.neverServed(id).stream().filter(BrokerHealth::isServedElsewhere);
    }

    private boolean couldServe(int id, Resource resource) {
        return brokers.isLiveId(id)
                && !resource.isPaused()
                && brokers.handlesById(id, resource)
                && brokers.broker(brokers.indexOf(id)).carries(resource.requiredTags())
                && servedOnlyElsewhere(id).findAny().isEmpty()
                && evidence.failedGate(id).isEmpty();
    }

    private void check(PartitionState state) {
        if (state.resource().isShrinking()) {
            return; // its deletion needs no replica, and moves it nowhere
        }
        String name = state.name();
        boolean isMoving = state.isMoving() && !MoveBudget.awaitsOwner(image, state, evidence.recentFailures());
        if (waitsForMoves && (state.isHandingOver() || isMoving)) {
            object(name + " is moving to another broker; retry shortly");
            return;
        }
        int ready = 0;
        List<Integer> unconfirmed = new ArrayList<>();
        for (int id : state.readyBrokers()) {
            if (stopping.contains(id) || !brokers.isLiveId(id)) {
                continue;
            }
            if (evidence.confirmsCopy(state, id)) {
                ready++;
            } else {
                unconfirmed.add(id);
            }
        }
        int least = state.resource().minReady();
        if (ready < least) {
            object(name + " would have " + Sentences.count(ready, "ready replica") + ", and it needs " + least
                    + (unconfirmed.isEmpty() ? "" : "; no copy is confirmed by " + Sentences.brokers(unconfirmed)));
        } else if (ready == 0
                && !state.resource().isDurable()
                && !state.resource().isPaused()
                && unconfirmed.stream().noneMatch(evidence::isResponding)
                && !reserveAnotherLeader(state)
                && !hasAnotherCandidate(state)
                && !mayBecomeDormant(state)) {
            leaderless.add(state.resource().name());
            object(name + " would have no leader: no other broker may lead it" + whyNoOtherLeader(state));
        }
    }

    private boolean hasAnotherCandidate(PartitionState state) {
        return Candidacies.of(image, state.resource()).stream()
                .anyMatch(id -> !stopping.contains(id)
                        && evidence.isResponding(id)
                        && brokers.isAvailableCandidate(brokers.indexOf(id), state.resource()));
    }

    private boolean mayBecomeDormant(PartitionState state) {
        return Dormancy.isOptional(image, state)
                && Candidacies.runners(image, state.resource()).allMatch(broker -> stopping.contains(broker.id()));
    }

    private String whyNoOtherLeader(PartitionState state) {
        if (hostAmong(brokers.fullDestinations(state), state).isPresent()) {
            return " within its replica limit";
        }
        String resource = state.resource().name();
        return !remaining.isEmpty()
                        && remaining.stream()
                                .allMatch(broker -> broker.workload().excludes(resource))
                ? "; if an application should run it, " + HandledResources.howToHandle(resource)
                        + "; if a release has removed its workload for good, run 'muster resources delete " + resource
                        + "'"
                : "";
    }

    /** False if no broker that stays could lead the partition. One that has no replica of it needs room. */
    private boolean reserveAnotherLeader(PartitionState state) {
        if (Arrays.stream(state.replicas()).anyMatch(id -> staysAndMayLead(state, id))) {
            return true;
        }
        OptionalInt host = hostAmong(brokers.destinations(state), state);
        host.ifPresent(b -> brokers.reserve(b, 1));
        return host.isPresent();
    }

    private OptionalInt hostAmong(IntStream indexes, PartitionState state) {
        return indexes.filter(b -> staysAndMayLead(state, brokers.id(b))).findFirst();
    }

    private boolean staysAndMayLead(PartitionState state, int id) {
        return !stopping.contains(id) && evidence.isResponding(id) && brokers.mayLead(state, id);
    }

    /** Adds a reason, a clause. */
    public void object(String reason) {
        count++;
        if (reasons.size() < TOLD) {
            reasons.add(reason);
        }
    }

    /** True if one of the reasons is that a partition of the resource would have no leader. */
    public boolean needsLeaderFor(String resource) {
        return leaderless.contains(resource);
    }

    /** The first reasons, each a clause. */
    public List<String> reasons() {
        return List.copyOf(reasons);
    }

    /** All reasons, those that are not told too. */
    public int count() {
        return count;
    }
}
