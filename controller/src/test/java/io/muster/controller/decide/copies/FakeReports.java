package io.muster.controller.decide.copies;

import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.Evidence;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CopyReport.Presence;
import io.muster.rpc.v1.LastSeenState;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The reports of brokers, the same for every partition. */
final class FakeReports implements Evidence, CopyReports {
    final Set<Integer> silent = new HashSet<>();

    final Set<Integer> undeclared = new HashSet<>();
    private final Map<Integer, CopyReport.Builder> copies = new TreeMap<>();
    private final List<ReplicaPosition> positions = new ArrayList<>();

    boolean isNewController;

    FakeReports(DurableCluster cluster) {
        cluster.decider.reports(this, this);
    }

    @Override
    public boolean mayLackBrokers() {
        return isNewController;
    }

    void has(Presence presence, int... brokers) {
        for (int id : brokers) {
            copies.put(id, CopyReport.newBuilder().setPresence(presence));
        }
    }

    /** A complete list omits files that these brokers have had. */
    void vanished(int... brokers) {
        for (int id : brokers) {
            copies.put(id, CopyReport.newBuilder().setPresence(Presence.MISSING).setVanished(true));
        }
    }

    /** The replica has been opened, and its application reports no position. */
    void answers(int broker) {
        positions.add(ReplicaPosition.newBuilder().setBrokerId(broker).build());
    }

    /** The application has opened an empty log. */
    void opensEmpty(int broker) {
        positions.add(
                ReplicaPosition.newBuilder().setBrokerId(broker).setPosition(0).build());
    }

    void endsAt(int broker, long epoch, long position) {
        has(Presence.STORED, broker);
        positions.removeIf(earlier -> earlier.getBrokerId() == broker);
        positions.add(ReplicaPosition.newBuilder()
                .setBrokerId(broker)
                .setLastEpoch(epoch)
                .setPosition(position)
                .build());
    }

    void saw(int broker, long offset, boolean wasReady, Integer... replicas) {
        copies.put(
                broker,
                CopyReport.newBuilder()
                        .setPresence(Presence.STORED)
                        .setLastSeen(LastSeenState.newBuilder()
                                .setOffset(offset)
                                .setComplete(wasReady)
                                .addAllReplicas(List.of(replicas))));
    }

    @Override
    public List<Integer> storing(String resource, int from) {
        return List.of();
    }

    @Override
    public boolean isResponding(int broker) {
        return !silent.contains(broker);
    }

    @Override
    public boolean confirmsCopy(PartitionState partition, int broker) {
        return isResponding(broker);
    }

    @Override
    public boolean hasReported(int broker) {
        return isResponding(broker);
    }

    @Override
    public boolean isExhaustive(int broker) {
        return !undeclared.contains(broker);
    }

    @Override
    public Map<Integer, CopyReport> copies(PartitionState partition) {
        Map<Integer, CopyReport> reports = new TreeMap<>();
        copies.forEach((id, report) ->
                reports.put(id, report.setLeaderEpoch(partition.leaderEpoch()).build()));
        return reports;
    }

    @Override
    public List<ReplicaPosition> positions(PartitionState partition) {
        return positions;
    }
}
