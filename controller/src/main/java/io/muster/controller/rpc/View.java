package io.muster.controller.rpc;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.operation.OperationProgress;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.liveness.BrokerLiveness;
import io.muster.controller.observed.Observation;
import io.muster.controller.placement.election.Dormancy;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.log.v1.OperationRecord;
import io.muster.metadata.image.BrokerWork;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.Operations;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Reserved;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.log.ReplicationStatus;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionPhase;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.rpc.v1.ServiceCounts;
import io.muster.rpc.v1.Voter;
import io.muster.rpc.v1.VoterStatus;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** The image and what liveness knows, as replies. Stateless. */
public final class View {
    private View() {}

    /**
     * A broker.
     *
     * @param voters node ids of the voters
     */
    public static BrokerInfo broker(Observation observation, Broker broker, BrokerLiveness life, Set<Integer> voters) {
        MetadataImage image = observation.image();
        BrokerWork work = image.work(broker.id());
        BrokerInfo.Builder info = BrokerInfo.newBuilder();
        image.operations().openOn(broker.id()).ifPresent(operation -> info.setOperation(operation.getOperationId()));
        if (broker.workload().isKnown()) {
            info.setWorkload(broker.workload().toRecord());
        }
        return info.setCordoned(broker.isCordoned())
                .setOrderedTraits(broker.orderedTraits())
                .setId(broker.id())
                .setState(broker.state())
                .setStopped(broker.hasStoppedGracefully())
                .setReason(broker.reason())
                .setDuty(broker.duty())
                .setStateSinceMs(broker.stateSinceMs())
                .setLeaders(work.leaders())
                .setReplicas(work.replicas())
                .setBrokerEpoch(broker.epoch())
                .setIncarnation(broker.incarnation())
                .setDirectoryId(broker.directoryId())
                .setEndpoint(broker.endpoint())
                .putAllEndpoints(new TreeMap<>(broker.endpoints()))
                .setRack(broker.rack())
                .putAllTags(new TreeMap<>(Reserved.shown(broker.tags())))
                .setCapacity(broker.capacity())
                .setLastContactMs(life.lastContactMs())
                .setLeaseLeftMs(life.leaseLeftMs())
                .setVoter(voters.contains(broker.id()))
                .setAddress(life.address())
                .setAddressWasVerified(life.wasAddressVerified())
                .setVersion(life.version())
                .setApplicationVersion(broker.version().getName())
                .setObserved(observation.status(broker))
                .build();
    }

    /** A resource. */
    public static ResourceInfo resource(Observation observation, Resource resource) {
        MetadataImage image = observation.image();
        ServiceCounts counts = observation.sets().counts(resource);
        ResourceInfo.Builder info = CreateResource.info(image, resource);
        if (!resource.isComplete()) {
            info.setPlannedPartitions(resource.planned());
        }
        info.addAllCandidates(Candidacies.of(image, resource));
        image.partition(resource.id(), 0)
                .map(PartitionState::leader)
                .filter(info.getCandidatesList()::contains)
                .ifPresent(info::setElected);
        if (resource.isOptional() && Dormancy.isDormant(image, image.partitionAt(resource.slotOf(0)))) {
            info.setDormant(true);
        }
        if (image.checkpoints().anyIn(resource)) {
            info.setHasCheckpoints(true);
        }
        return info.setLeaderless(image.sets().leaderlessIn(resource))
                .setBelowMinReady(image.sets().belowMinReadyIn(resource))
                .setUnderReplicated(counts.getUnderReplicated())
                .setObserved(counts)
                .build();
    }

    /** An operation, with the progress of the replicas that are being prepared for the partitions of its brokers. */
    public static OperationInfo operation(Observation observation, OperationRecord operation, DecisionContext context) {
        OperationInfo info = OperationProgress.of(observation.image(), operation, context);
        if (!Operations.isOpen(operation)) {
            return info;
        }
        DoubleSummaryStatistics shares = observation.preparedShares(
                state -> operation.getBrokersList().stream().anyMatch(state::hasReplica));
        int count = (int) shares.getCount();
        int percent = (int) (100 * shares.getAverage());
        return count == 0
                ? info
                : info.toBuilder()
                        .setPreparing(count)
                        .setPreparedPercent(percent)
                        .setWaitsFor(info.getWaitsFor() + "; preparing " + Sentences.count(count, "replica") + ", "
                                + percent + " % done")
                        .build();
    }

    public static PartitionInfo partition(Observation observation, PartitionState state) {
        PartitionInfo.Builder info = assignment(observation.image(), state);
        if (info.getReason().isEmpty()) {
            info.setReason(observation.recentFailures().leadFailures(state).reason());
        }
        if (Candidacies.isElection(observation.image(), state.resource())) {
            info.setElection(true);
        }
        if (Dormancy.isDormant(observation.image(), state)) {
            info.setDormant(true);
        }
        return info.setObserved(observation.status(state)).build();
    }

    static PartitionInfo.Builder assignment(MetadataImage image, PartitionState state) {
        PartitionInfo.Builder info = PartitionInfo.newBuilder()
                .setResource(state.resource().name())
                .setPartition(state.partition())
                .setLeader(state.leader())
                .setLeaderEpoch(state.leaderEpoch())
                .setReleasing(state.releasing())
                .setTarget(state.target())
                .setPhase(phase(state))
                .setPinned(image.sets().isPinned(state.slot()))
                .setLoad(image.sets().loads().of(state.slot()));
        image.suspect(state.slot()).ifPresent(suspect -> {
            info.setReason(suspect.reason());
            if (suspect.parked() && !state.isHandingOver()) {
                info.setPhase(PartitionPhase.PARKED);
            }
        });
        WaitReasons.describe(image, state, info);
        Arrays.stream(state.replicas()).forEach(info::addReplicas);
        Arrays.stream(state.readyBrokers()).forEach(info::addReady);
        if (state.resource().isReplicated()) {
            info.setMinReady(state.minReady());
            Arrays.stream(state.brokersIn(state.eligibleMask())).forEach(info::addEligible);
        }
        Arrays.stream(state.brokersIn(state.addingMask())).forEach(info::addAdding);
        Arrays.stream(state.brokersIn(state.removingMask())).forEach(info::addRemoving);
        return info;
    }

    private static PartitionPhase phase(PartitionState state) {
        return switch (state.phase()) {
            case STEADY -> PartitionPhase.STEADY;
            case MOVING -> PartitionPhase.MOVING;
            case LEADERLESS -> PartitionPhase.LEADERLESS;
            case HANDING_OVER -> PartitionPhase.HANDING_OVER;
        };
    }

    /** The partitions with a replica on a broker. */
    public static List<PartitionInfo> partitionsOf(Observation observation, int broker) {
        return observation
                .image()
                .partitionsOn(broker)
                .map(state -> partition(observation, state))
                .toList();
    }

    public static DescribeQuorumReply quorum(MetadataImage image, ReplicationStatus status, List<Integer> stalled) {
        DescribeQuorumReply.Builder reply = DescribeQuorumReply.newBuilder()
                .setClusterId(image.clusterId())
                .setLeaderId(status.leadership().leaderId())
                .setLeaderEpoch(status.leadership().epoch())
                .setHighWatermark(status.commitIndex())
                .setMetadataOffset(image.nextOffset())
                .setLogId(image.logId())
                .setFormatLevel(image.formatLevel())
                .setGeneration(Generation.of(image.nextOffset()));
        long maxLag = -1;
        long maxLagMs = -1;
        for (ReplicationStatus.VoterStatus voter : status.voters()) {
            boolean leads = voter.nodeId() == status.leadership().leaderId();
            long lag = voter.logEndIndex() < 0 ? -1 : Math.max(0, status.logEndIndex() - voter.logEndIndex());
            if (!leads) {
                maxLag = Math.max(maxLag, lag);
                maxLagMs = Math.max(maxLagMs, voter.lastContactMs());
            }
            reply.addCurrentVoters(Voter.newBuilder()
                    .setNodeId(voter.nodeId())
                    .setDirectoryId(voter.directoryId())
                    .setStatus(leads ? VoterStatus.LEADER : VoterStatus.FOLLOWER)
                    .setLogEndOffset(voter.logEndIndex())
                    .setLag(lag)
                    .setLastCaughtUpMs(voter.lastContactMs())
                    .setEndpoint(voter.endpoint()));
        }
        long answering = status.voters().stream()
                .filter(voter -> voter.isRunning() && !stalled.contains(voter.nodeId()))
                .count();
        int majority = status.voters().size() / 2 + 1;
        reply.setFailuresLeft((int) Math.max(0, answering - majority));
        if (status.voters().size() == 1) {
            maxLag = 0;
            maxLagMs = 0;
        }
        return reply.setMaxFollowerLag(maxLag).setMaxFollowerLagTimeMs(maxLagMs).build();
    }
}
