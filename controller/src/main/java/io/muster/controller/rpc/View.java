package io.muster.controller.rpc;

import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.liveness.BrokerLiveness;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.BrokerWork;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.log.ReplicationStatus;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionPhase;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.rpc.v1.Voter;
import io.muster.rpc.v1.VoterStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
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
    public static BrokerInfo broker(MetadataImage image, Broker broker, BrokerLiveness life, Set<Integer> voters) {
        BrokerWork work = image.work(broker.id());
        BrokerInfo.Builder info = BrokerInfo.newBuilder();
        image.operations().openOn(broker.id()).ifPresent(operation -> info.setOperation(operation.getOperationId()));
        return info.setCordoned(broker.isCordoned())
                .setOrderedTraits(broker.orderedTraits())
                .setId(broker.id())
                .setState(broker.state())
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
                .putAllTags(new TreeMap<>(broker.tags()))
                .setCapacity(broker.capacity())
                .setLastContactMs(life.lastContactMs())
                .setLeaseLeftMs(life.leaseLeftMs())
                .setVoter(voters.contains(broker.id()))
                .setAddress(life.address())
                .setVersion(life.version())
                .build();
    }

    /** A resource. */
    public static ResourceInfo resource(MetadataImage image, Resource resource) {
        ResourceInfo.Builder info = CreateResource.info(image, resource);
        if (!resource.isComplete()) {
            info.setPlannedPartitions(resource.planned());
        }
        return info.setLeaderless(image.sets().leaderlessIn(resource))
                .setBelowMinReady(image.sets().belowMinReadyIn(resource))
                .setUnderReplicated(underReplicated(image, resource))
                .build();
    }

    /** Partitions with fewer ready replicas than wanted. */
    private static int underReplicated(MetadataImage image, Resource resource) {
        int count = 0;
        PrimitiveIterator.OfInt slots = image.sets().notReadyIn(resource);
        while (slots.hasNext()) {
            count += image.partitionAt(slots.nextInt()).readyCount() < resource.replicationFactor() ? 1 : 0;
        }
        return count;
    }

    /** @throws MusterException NOT_FOUND if the resource has no partition of this number */
    public static void checkPartition(Resource resource, int partition) {
        if (partition < 0 || partition >= resource.partitions()) {
            throw new MusterException(
                    ErrorCode.NOT_FOUND,
                    "There is no partition " + resource.name() + "/" + partition + "; " + resource.name()
                            + " has partitions 0 to " + (resource.partitions() - 1) + ".");
        }
    }

    public static PartitionInfo partition(MetadataImage image, PartitionState state) {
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
        addAll(state.replicas(), info::addReplicas);
        addAll(state.readyBrokers(), info::addReady);
        if (state.resource().isReplicated()) {
            info.setMinReady(state.resource().minReady());
            addAll(state.brokersIn(state.eligibleMask()), info::addEligible);
        }
        addAll(state.brokersIn(state.addingMask()), info::addAdding);
        addAll(state.brokersIn(state.removingMask()), info::addRemoving);
        return info.build();
    }

    private static PartitionPhase phase(PartitionState state) {
        return switch (state.phase()) {
            case STEADY -> PartitionPhase.STEADY;
            case MOVING -> PartitionPhase.MOVING;
            case LEADERLESS -> PartitionPhase.LEADERLESS;
            case HANDING_OVER -> PartitionPhase.HANDING_OVER;
        };
    }

    private static void addAll(int[] brokers, java.util.function.IntConsumer add) {
        for (int broker : brokers) {
            add.accept(broker);
        }
    }

    /** The partitions with a replica on a broker. */
    public static List<PartitionInfo> partitionsOf(MetadataImage image, int broker) {
        List<PartitionInfo> infos = new ArrayList<>();
        image.work(broker).replicaSlots().forEach(slot -> infos.add(partition(image, image.partitionAt(slot))));
        return infos;
    }

    public static DescribeQuorumReply quorum(MetadataImage image, ReplicationStatus status) {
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
                .filter(ReplicationStatus.VoterStatus::isRunning)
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
