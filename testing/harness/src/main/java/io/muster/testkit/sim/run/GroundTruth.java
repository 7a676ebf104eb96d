package io.muster.testkit.sim.run;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.image.resource.ResourcePolicy;
import io.muster.testkit.invariant.HandledWork;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimNode;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.work.CallJournal;
import io.muster.testkit.sim.work.SimData;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the applications really serve and store, and for how long they have. It reads their calls, their disks and the network; the image
 * only says which replicas should exist. One instance lasts as long as one undisturbed controller. Not thread-safe.
 */
final class GroundTruth {
    static final long SECOND = 1_000_000_000;
    /** The controller must know a condition that has lasted this long, if the broker's heartbeats arrive. */
    static final long REPORTED_NS = 2 * SECOND;

    private static final long STUCK_NS = 11 * SECOND + REPORTED_NS;

    /** A sampled value, and since when it has been the same. */
    static final class Lasting {
        private @Nullable Object value;
        private long sinceNs;

        /** Returns how long the value has lasted; -1 for null. */
        long sample(@Nullable Object now, long nowNs) {
            if (!Objects.equals(now, value)) {
                value = now;
                sinceNs = nowNs;
            }
            return now == null ? -1 : nowNs - sinceNs;
        }
    }

    /**
     * A broker. If it is neither steady nor silent, the controller may know either its old or its new state.
     *
     * @param process its registered process; null if that is dead
     * @param isSteady its heartbeats have arrived promptly for {@link #REPORTED_NS}
     * @param isSilent none has arrived for a lease
     */
    record BrokerFacts(
            Broker registered, @Nullable SimBroker process, int machine, boolean isSteady, boolean isSilent) {
        boolean isUp() {
            return isSteady && registered.isUnfenced();
        }

        boolean isWell() {
            return isUp()
                    && process != null
                    && !process.isUnhealthy()
                    && process.core().hasLease();
        }
    }

    /** The conditions of a replica that have lasted long enough. During a change, none is true. */
    static final class ReplicaFacts {
        private final Lasting good = new Lasting();
        private final Lasting lacking = new Lasting();
        private final Lasting failure = new Lasting();
        private final Lasting call = new Lasting();
        private final Lasting epoch = new Lasting();
        /** It is reachable, prepared and complete, and no call runs. */
        boolean isGood;
        /** It is unreachable, or lacks the data. */
        boolean isLost;

        boolean isFailing;
        boolean isStuck;

        private void reset(boolean isUnreachable) {
            List.of(good, lacking, failure, call).forEach(each -> each.sample(null, 0));
            isGood = false;
            isLost = isUnreachable;
            isFailing = false;
            isStuck = false;
        }
    }

    /** After five minutes, the next owner no longer waits for a callback. */
    private static final long LAST_SECONDS_OF_CALLBACKS_NS = 290_000_000_000L;

    /** The conditions of a partition. */
    static final class PartitionFacts {
        private final Lasting served = new Lasting();
        private final Lasting unserved = new Lasting();
        private final Lasting idle = new Lasting();
        private final Lasting ownersWork = new Lasting();
        final Map<Integer, ReplicaFacts> replicas = new TreeMap<>();
        private @Nullable ResourcePolicy policy;
        private long alterations;
        PartitionState state;
        boolean isServed;
        /** How long nobody has served it although somebody should; -1 if that is not so. */
        long unservedNs;
        /** The part of that time since the last owner's work has changed. The time for a finding begins anew at the end of that work. */
        long unchangedNs;

        /** Its leader needs no lease and is unreachable, so the controller cannot know whether it serves. */
        boolean isUnknowable;
        /** Its leader runs a guarded action, or did until recently. */
        boolean isActing;
        /** Its hand-over waits for a broker that is running and not fenced. */
        boolean awaitsOwner;
        /** It is an optional singleton without an owner, and no running broker has its code. */
        boolean isDormant;

        PartitionFacts(PartitionState state) {
            this.state = state;
        }

        /** Rises when the resource's policy is replaced, also by an equal one: a pause may begin and end between two samples. */
        @SuppressWarnings("ReferenceEquality")
        long alterations() {
            if (policy != state.resource().policy()) {
                policy = state.resource().policy();
                alterations++;
            }
            return alterations;
        }

        /** The replicas that match, apart from the one on broker {@code without}. */
        int count(Predicate<ReplicaFacts> matches, int without) {
            int count = 0;
            for (Map.Entry<Integer, ReplicaFacts> replica : replicas.entrySet()) {
                count += replica.getKey() != without && matches.test(replica.getValue()) ? 1 : 0;
            }
            return count;
        }

        boolean has(Predicate<ReplicaFacts> matches) {
            return count(matches, NONE) > 0;
        }

        boolean isUnserved() {
            return unservedNs >= REPORTED_NS && !isUnknowable;
        }

        boolean isUnderReplicated() {
            return !isDormant
                    && count(replica -> !replica.isLost, NONE)
                            < state.resource().replicationFactor();
        }

        boolean isFullyReplicated() {
            return count(replica -> replica.isGood, NONE) >= state.resource().replicationFactor();
        }

        /** Nothing about it deserves a finding. */
        boolean isHealthy() {
            return isServed && isFullyReplicated() && !has(replica -> !replica.isGood);
        }
    }

    /** Changes whenever a replica may have changed between two samples. */
    private record Version(SimBroker process, long calls, long leaseGaps, long leaderEpoch) {}

    /** A running call. A copy that advances is not stuck. */
    private record Progress(Callback call, long done) {
        static Progress of(Callback call) {
            return new Progress(
                    call,
                    call instanceof Callback.Prepare prepare
                            ? prepare.preparation().done()
                            : 0);
        }
    }

    private final SimCluster cluster;
    private final SimVoter controller;
    private final Map<Integer, BrokerFacts> brokers = new TreeMap<>();
    private Map<Partition, PartitionFacts> partitions = Map.of();
    private final Lasting allWell = new Lasting();
    private final Lasting allHealthy = new Lasting();
    private long allWellNs;
    private long allHealthyNs;
    private long nowNs;

    GroundTruth(SimCluster cluster, SimVoter controller) {
        this.cluster = cluster;
        this.controller = controller;
    }

    Collection<BrokerFacts> brokers() {
        return brokers.values();
    }

    Collection<PartitionFacts> partitions() {
        return partitions.values();
    }

    /** True if every broker has been well for long enough to end a fencing hold. */
    boolean haveAllBrokersRecovered() {
        return allWellNs > REPORTED_NS;
    }

    /** How long every partition has been healthy; -1 if one is not. */
    long allHealthyNs() {
        return allHealthyNs;
    }

    void sample() {
        nowNs = cluster.queue().nowNs();
        MetadataImage image = controller.image();
        sampleBrokers(image);
        allWellNs = allWell.sample(brokers().stream().allMatch(BrokerFacts::isWell) ? true : null, nowNs);
        Map<Partition, PartitionFacts> existing = new LinkedHashMap<>();
        for (Resource resource : image.resources()) {
            for (int p = 0; p < resource.partitions(); p++) {
                PartitionState state = image.partitionAt(resource.slotOf(p));
                Partition name = SimData.name(state);
                PartitionFacts facts =
                        Objects.requireNonNullElseGet(partitions.get(name), () -> new PartitionFacts(state));
                existing.put(name, facts);
                facts.state = state;
                facts.replicas.keySet().removeIf(id -> !state.hasReplica(id));
                for (int id : state.replicas()) {
                    sampleReplica(
                            name, state, broker(id), facts.replicas.computeIfAbsent(id, unused -> new ReplicaFacts()));
                }
                facts.isDormant = state.leader() == NONE
                        && !state.isHandingOver()
                        && image.mayBeLed(state)
                        && isDormantWithout(NONE, state);
                sampleService(name, facts, !resource.isPaused() && !resource.isShrinking() && !facts.isDormant);
            }
        }
        partitions = existing;
        allHealthyNs =
                allHealthy.sample(partitions().stream().allMatch(PartitionFacts::isHealthy) ? true : null, nowNs);
    }

    /** True for an optional singleton whose code no running broker has, apart from {@code id}. */
    boolean isDormantWithout(int id, PartitionState state) {
        MetadataImage image = controller.image();
        return image.resource(state.resource().id()).orElseThrow().isOptional()
                && image.brokerStream()
                        .noneMatch(broker -> broker.id() != id
                                && broker.isUnfenced()
                                && HandledWork.hasCode(image, broker.id(), state));
    }

    BrokerFacts broker(int id) {
        return Objects.requireNonNull(brokers.get(id));
    }

    private void sampleBrokers(MetadataImage image) {
        Map<String, SimNode> byIncarnation = new HashMap<>();
        cluster.nodes().forEach(node -> byIncarnation.put(node.machine().incarnation(), node));
        Set<Integer> silent = controller.silentBrokers();
        long leaseNs = controller.unit().settings().liveness().leaseNs();
        brokers.clear();
        for (Broker broker : image.brokers()) {
            int id = broker.id();
            SimNode node = byIncarnation.get(broker.incarnation());
            SimBroker process = node == null ? null : node.broker();
            if (process != null) {
                process.journal().forgetRemoved(image, id);
            }
            brokers.put(
                    id,
                    new BrokerFacts(
                            broker,
                            process,
                            node == null ? id : node.id(),
                            process != null && controller.heartbeats().isSteady(id, REPORTED_NS, leaseNs),
                            silent.contains(id)));
        }
    }

    private void sampleService(Partition name, PartitionFacts facts, boolean isWanted) {
        PartitionState state = facts.state;
        BrokerFacts leader = brokers.get(state.leader());
        SimBroker process = leader == null ? null : leader.process();
        CallJournal.Entry calls = process == null ? null : process.journal().of(name);
        Ownership led = calls == null ? null : calls.led();
        boolean serves = led != null && led.isValid() && led.epoch() == state.leaderEpoch();
        Version version = process == null || calls == null ? null : version(process, calls, state);
        boolean isSteady = leader != null && leader.isSteady();
        facts.isServed = facts.served.sample(isWanted && serves ? version : null, nowNs) >= REPORTED_NS
                && isSteady
                && leader != null
                && !leader.registered().isFencing();
        boolean isKnown =
                leader == null || isSteady || (leader.isSilent() && !controller.isLeaseConfirmed(state.leader()));
        facts.unservedNs = facts.unserved.sample(
                isWanted && !serves && isKnown
                        ? Objects.<Object>requireNonNullElse(version, state.leaderEpoch())
                        : null,
                nowNs);
        facts.isActing = facts.idle.sample(calls != null && calls.isActing() ? null : true, nowNs) <= REPORTED_NS;
        // After a lapse, the next ownership waits for the leader's own work.
        Callback running = calls == null ? null : calls.running();
        boolean isEnding = process != null
                && calls != null
                && !serves
                && (calls.isActing()
                        || led != null
                        || running instanceof Callback.OfOwnership
                        || cluster.checkpoints().awaitsResult(state.leader(), name))
                && process.core().ownerships().stream()
                        .noneMatch(open -> open.partition().equals(name));
        BrokerFacts releasing = isEnding ? leader : brokers.get(state.releasing());
        facts.awaitsOwner = releasing != null
                && !releasing.isSilent()
                && !releasing.registered().isFenced();
        SimBroker owner =
                brokers.containsKey(state.owner()) ? broker(state.owner()).process() : null;
        List<?> work = owner == null
                ? List.of()
                : List.of(
                        owner.journal().of(name).changes(),
                        owner.journal().of(name).isActing(),
                        facts.awaitsOwner,
                        broker(state.owner()).isSteady(),
                        facts.unservedNs >= LAST_SECONDS_OF_CALLBACKS_NS,
                        facts.alterations());
        facts.unchangedNs = Math.min(facts.unservedNs, facts.ownersWork.sample(work, nowNs));
        facts.isUnknowable = leader != null && !isSteady && state.resource().servesWithoutQuorum();
    }

    private static Version version(SimBroker process, CallJournal.Entry calls, PartitionState state) {
        return new Version(process, calls.changes(), process.lapses() + process.suspensions(), state.leaderEpoch());
    }

    private void sampleReplica(Partition name, PartitionState state, BrokerFacts broker, ReplicaFacts facts) {
        SimBroker process = broker.process();
        if (process == null || !broker.isSteady()) {
            facts.reset(broker.isSilent());
            return;
        }
        if (process.candidate().lacksEntry(state)) { // the replica only holds the partition's place
            facts.reset(false);
            return;
        }
        int id = broker.registered().id();
        CallJournal.Entry calls = process.journal().of(name);
        Version version = version(process, calls, state);
        Callback running = calls.running();
        Ownership led = calls.led();
        boolean isComplete = cluster.data().isComplete(name, id, broker.machine());
        boolean isDurable = state.resource().stateKind() == StateKind.STATE_DURABLE;
        boolean isIdle = running == null && (led == null ? !calls.isActing() : led.isValid());
        // After a restore, nobody knows which copies are complete until the resource is resumed.
        boolean isConfirmed =
                !Generation.isUnconfirmed(state, controller.image().nextOffset());
        boolean isGood = broker.isUp()
                && !process.isLeaving()
                && isConfirmed
                && calls.isPrepared()
                && isComplete
                && isIdle
                && state.isReady(id);
        boolean lacksData = isDurable
                ? !isComplete && isConfirmed
                : !calls.isPrepared() && (running != null || calls.hasFailed(NONE));
        boolean fails = running == null && calls.hasFailed(state.leader() == id ? state.leaderEpoch() : NONE);
        facts.isGood = facts.good.sample(isGood ? version : null, nowNs) >= REPORTED_NS;
        // A candidate may leave and enter again between two samples, and then its replica must be reported again.
        List<?> lack = List.of(version, process.candidate().entry(name.resource()));
        facts.isLost = facts.lacking.sample(lacksData ? lack : null, nowNs) >= REPORTED_NS;
        facts.isFailing = facts.failure.sample(fails ? version : null, nowNs) >= REPORTED_NS;
        // A replica may be removed and added again between two samples, and then it must be reported again.
        boolean isSettled = facts.epoch.sample(
                        List.of(state.leaderEpoch(), state.isAdding(id), state.releasing() == id, state.leader() == id),
                        nowNs)
                >= REPORTED_NS;
        facts.isStuck =
                facts.call.sample(led == null && running != null ? Progress.of(running) : null, nowNs) >= STUCK_NS
                        && isSettled
                        && state.releasing() != id
                        && !isAwaitedAfterLapse(state, running);
    }

    /** Such a call is reported like a waiting hand-over (docs/ownership.md). */
    private static boolean isAwaitedAfterLapse(PartitionState state, @Nullable Callback running) {
        return running instanceof Callback.OfOwnership call
                && call.kind() != CallbackKind.LEAD
                && call.ownership() instanceof OwnershipHandle handle
                && handle.refusesActions()
                && state.leader() == handle.nodeId()
                && state.resource().ownership() != OwnershipMode.TOKEN_FENCED;
    }
}
