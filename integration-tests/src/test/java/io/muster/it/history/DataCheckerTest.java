package io.muster.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.history.DataEvent.Kind;
import io.muster.log.v1.Batch;
import io.muster.log.v1.BrokerRecord;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.BrokerStateRecord;
import io.muster.log.v1.Cause;
import io.muster.log.v1.ClusterRecord;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.PartitionChangesRecord;
import io.muster.log.v1.Record;
import io.muster.log.v1.ResourceRecord;
import io.muster.log.v1.StateKind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Each rule fails on the bug that was planted for it. Every test begins with a durable partition on the brokers 1 and 2, in which only the
 * leader, broker 1, is ready and has the second of two writes.
 */
class DataCheckerTest {
    private static final String PARTITION = "data/0";
    private static final String UNCLEAN = "request-for-an-unclean-election";
    private static final int NOBODY = -1;

    private final List<Batch> batches = new ArrayList<>();
    private final List<DataEvent> events = new ArrayList<>();
    private final Map<Integer, BitSet> copies = new HashMap<>();
    private final Map<Integer, Long> brokerEpochs = new HashMap<>();
    private int writes;

    DataCheckerTest() {
        append("", Record.newBuilder().setCluster(ClusterRecord.newBuilder().setClusterId("c")));
        for (int id = 1; id <= 3; id++) {
            brokerEpochs.put(id, append("", registration(id, "first")));
            append("", state(id, BrokerState.UNFENCED));
        }
        long epoch = append(
                "",
                Record.newBuilder()
                        .setResource(ResourceRecord.newBuilder()
                                .setName("data")
                                .setPartitions(1)
                                .setReplicationFactor(2)
                                .setStateKind(StateKind.STATE_DURABLE)
                                .setOwnership(OwnershipMode.LEASED)
                                .addAllReplicas(List.of(1, 2))));
        event(Kind.LED, 1, epoch);
        write(1, 2);
        append("", partition(1, 0b01, 1, 2));
        write(1);
    }

    @Test
    void aMoveLosesNothing() {
        copy(1, 2);
        copy(1, 3);
        event(Kind.LED, 2, append("", partition(2, 0b11, 2, 3)));
        delete(Kind.DROPPED, 1);
        write(2, 3);
        assertBroken();
    }

    @Test
    void aStaleReplicaLeads() {
        leadAndRepair(2, append("", partition(2, 0b10, 1, 2)));
        assertBroken(Rule.LEADER_HAS_WRITES);
    }

    @Test
    void anUncleanElectionGivesUpWrites() {
        leadAndRepair(2, append(UNCLEAN, partition(2, 0b10, 1, 2)));
        assertBroken();
    }

    @Test
    void anUncleanElectionCountsIfItsLeaderBeginsOnlyAtALaterEpoch() {
        append(UNCLEAN, partition(2, 0b10, 1, 2));
        append("", partition(NOBODY, 0b10, 1, 2));
        leadAndRepair(2, append("", partition(2, 0b10, 1, 2)));
        assertBroken();
    }

    @Test
    void anUncleanElectionExcusesNoLaterLoss() {
        event(Kind.LED, 2, append(UNCLEAN, partition(2, 0b10, 1, 2)));
        write(2);
        leadAndRepair(1, append("", partition(1, 0b01, 1, 2)));
        assertBroken(Rule.LEADER_HAS_WRITES);
    }

    @Test
    void theLastCompleteCopyIsDroppedBesideAStaleOne() {
        delete(Kind.DROPPED, 1);
        assertBroken(Rule.LAST_COPY_KEPT, Rule.REPAIRED);
    }

    @Test
    void anUncleanElectionMayRemoveTheLastCompleteCopy() {
        long epoch = append(UNCLEAN, partition(2, 0b01, 2, 3));
        delete(Kind.DROPPED, 1);
        event(Kind.LED, 2, epoch);
        copy(2, 3);
        append("", partition(2, 0b11, 2, 3));
        assertBroken();
    }

    @Test
    void anUncleanElectionAfterTheRemovalDoesNotExcuseTheDrop() {
        append("", partition(NOBODY, 0b10, 2, 3));
        delete(Kind.DROPPED, 1);
        event(Kind.LED, 2, append(UNCLEAN, partition(2, 0b01, 2, 3)));
        copy(2, 3);
        append("", partition(2, 0b11, 2, 3));
        assertBroken(Rule.LAST_COPY_KEPT);
    }

    @Test
    void aLostDiskExcusesADropOnlyUntilTheNextLeaderBegins() {
        copy(1, 3);
        delete(Kind.DISK_LOST, 3);
        event(Kind.DROPPED, 1, 0);
        assertThat(DataChecker.checkWithoutLoss(events)).isEmpty();

        event(Kind.LED, 1, batches.size());
        event(Kind.DROPPED, 1, 0);
        assertThat(DataChecker.checkWithoutLoss(events))
                .extracting(Violation::rule)
                .containsExactly(Rule.LAST_COPY_KEPT);
    }

    @Test
    void theLastReadyReplicaIsForgotten() {
        append("", partition(NOBODY, 0b00, 1, 2));
        leadAndRepair(2, append(UNCLEAN, partition(2, 0b10, 1, 2)));
        assertBroken(Rule.LAST_COPY_KEPT);
    }

    @Test
    void aBrokerRestartsWithoutFilesBeforeItHasLedByAnUncleanElection() {
        append(UNCLEAN, partition(3, 0b100, 1, 2, 3));
        append("", withoutFiles(0b100, 1, 2, 3));
        leadAndRepair(1, append(UNCLEAN, partition(1, 0b01, 1, 2)));
        assertBroken();
    }

    @Test
    void theFilesOfAnUncleanLeaderAreDeclaredMissing() {
        copy(1, 3);
        event(Kind.COPIED, 3, 0);
        append(UNCLEAN, partition(3, 0b100, 1, 2, 3));
        append("", withoutFiles(0b100, 1, 2, 3));
        leadAndRepair(1, append(UNCLEAN, partition(1, 0b01, 1, 2)));
        assertBroken(Rule.LAST_COPY_KEPT);
    }

    @Test
    void aReplicaWithoutFilesBecomesReadyBesideAnUncleanLeader() {
        append(UNCLEAN, partition(2, 0b110, 1, 2, 3));
        append("", partition(NOBODY, 0b100, 1, 2, 3));
        append("", withoutFiles(0b100, 1, 2, 3));
        leadAndRepair(1, append(UNCLEAN, partition(1, 0b01, 1, 2)));
        assertBroken(Rule.LAST_COPY_KEPT);
    }

    @Test
    void theFilesOfTheLastReadyReplicaAreDeclaredMissing() {
        append("", withoutFiles(0b01, 1, 2));
        leadAndRepair(2, append(UNCLEAN, partition(2, 0b10, 1, 2)));
        assertBroken(Rule.LAST_COPY_KEPT);
    }

    @Test
    void theReplicaOfAnUncleanElectionIsForgotten() {
        append(UNCLEAN, partition(3, 0b100, 1, 2, 3));
        append("", partition(NOBODY, 0b000, 1, 2, 3));
        leadAndRepair(1, append(UNCLEAN, partition(1, 0b01, 1, 2)));
        assertBroken(Rule.LAST_COPY_KEPT);
    }

    @Test
    void theLastReadyReplicaGoesWithItsDisk() {
        delete(Kind.DISK_LOST, 1);
        append("", state(1, BrokerState.FENCED), partition(NOBODY, 0b01, 1, 2));
        brokerEpochs.put(1, append("", registration(1, "second"), partition(NOBODY, 0b00, 1, 2)));
        append("", state(1, BrokerState.UNFENCED));
        leadAndRepair(2, append(UNCLEAN, partition(2, 0b10, 1, 2)));
        assertBroken();
    }

    @Test
    void aReplicaIsNeverMadeReady() {
        copy(1, 2);
        assertBroken(Rule.REPAIRED);
    }

    @Test
    void aReadyReplicaIsStale() {
        append("", partition(1, 0b11, 1, 2));
        assertBroken(Rule.REPAIRED);
    }

    @Test
    void aRunNeedsWritesCopiesAndDrops() {
        List<DataEvent> many = new ArrayList<>();
        List<Kind> needed = List.of(Kind.ACKNOWLEDGED, Kind.COPIED, Kind.DROPPED);
        needed.forEach(kind -> many.addAll(Collections.nCopies(1000, new DataEvent(kind, PARTITION, 1, 0, Map.of()))));
        assertThat(DataSize.of(many).check()).isEmpty();
        for (Kind absent : needed) {
            assertThat(DataSize.of(many.stream()
                                    .filter(event -> event.kind() != absent)
                                    .toList())
                            .check())
                    .extracting(Violation::rule)
                    .containsExactly(Rule.LARGE_ENOUGH);
        }
    }

    private void assertBroken(Rule... rules) {
        assertThat(DataChecker.check(
                        events, Map.of(PARTITION, copies), new CommittedLog(List.of(), batches), Set.of(UNCLEAN)))
                .extracting(Violation::rule)
                .containsExactly(rules);
    }

    private void leadAndRepair(int leader, long epoch) {
        event(Kind.LED, leader, epoch);
        copy(leader, 3 - leader);
        append("", partition(leader, 0b11, 1, 2));
    }

    private void write(int... brokers) {
        writes++;
        for (int broker : brokers) {
            copy(broker, broker).set(writes);
        }
        event(Kind.ACKNOWLEDGED, brokers[0], writes);
    }

    private BitSet copy(int from, int to) {
        BitSet copy = new BitSet();
        copy.or(copies.getOrDefault(from, copy));
        copies.put(to, copy);
        return copy;
    }

    private void delete(Kind why, int broker) {
        event(why, broker, 0);
        copies.remove(broker);
    }

    private void event(Kind kind, int broker, long number) {
        events.add(new DataEvent(kind, PARTITION, broker, number, Map.copyOf(copies)));
    }

    private long append(String requestId, Record.Builder... records) {
        Batch.Builder batch = Batch.newBuilder()
                .setControllerEpoch(1)
                .setBaseOffset(batches.size())
                .setCause(Cause.newBuilder().setRequestId(requestId));
        List.of(records).forEach(batch::addRecords);
        batches.add(batch.build());
        return batch.getBaseOffset();
    }

    private static Record.Builder registration(int id, String directory) {
        return Record.newBuilder()
                .setBroker(BrokerRecord.newBuilder()
                        .setBrokerId(id)
                        .setIncarnation(directory + id)
                        .setDirectoryId(directory + id)
                        .setHost("h")
                        .setPort(id)
                        .setCapacity(100)
                        .setMinFormatLevel(1)
                        .setMaxFormatLevel(1));
    }

    private Record.Builder state(int id, BrokerState state) {
        return Record.newBuilder()
                .setBrokerState(BrokerStateRecord.newBuilder()
                        .setBrokerId(id)
                        .setBrokerEpoch(brokerEpochs.getOrDefault(id, -1L))
                        .setState(state));
    }

    private static Record.Builder withoutFiles(int missingMask, Integer... replicas) {
        Record.Builder record = partition(NOBODY, 0, replicas);
        record.getPartitionChangesBuilder().setMissingMasks(0, missingMask);
        return record;
    }

    private static Record.Builder partition(int leader, int readyMask, Integer... replicas) {
        return Record.newBuilder()
                .setPartitionChanges(PartitionChangesRecord.newBuilder()
                        .addSlotDeltas(0)
                        .addLeaders(leader)
                        .addReadyMasks(readyMask)
                        .addMissingMasks(0)
                        .addAllReplicas(List.of(replicas))
                        .addReplicaCounts(replicas.length));
    }
}
