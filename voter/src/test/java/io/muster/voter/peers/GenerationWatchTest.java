package io.muster.voter.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.Batch;
import io.muster.log.v1.BrokerRecord;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.BrokerStateRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.HostPort;
import io.muster.quorum.admission.NewerGeneration;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.Registration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Voter 1 belongs to generation 5. Node 2 is a bootstrap server, and node 3 a fenced broker. */
class GenerationWatchTest {
    private static final String CLUSTER = "5f0c2a3e-7f0b-4c55-9d7e-0f4a6d1b2c3d";
    private static final HostPort SERVER = new HostPort("host", 2);
    private static final HostPort BROKER = new HostPort("host", 3);

    private final List<NewerGeneration> found = new ArrayList<>();
    private final List<HostPort> asked = new ArrayList<>();
    private final Map<HostPort, DescribeNodeReply> running = new HashMap<>();
    private final GenerationWatch watch;
    private MetadataImage image = MetadataImage.EMPTY;

    @AutoClose
    private final StorageDirectory storage;

    GenerationWatchTest(@TempDir Path dir) {
        StorageDirectory.format(dir, CLUSTER, 1, false);
        storage = StorageDirectory.open(dir, 1);
        storage.enterGeneration(5);
        watch = new GenerationWatch(
                new GenerationEvidence(storage, List.of(SERVER), () -> image),
                List.of(SERVER),
                address -> {
                    asked.add(address);
                    return CompletableFuture.completedFuture(Optional.ofNullable(running.get(address)));
                },
                found::add);
        addBroker(3);
    }

    private void addBroker(int id) {
        apply(Record.newBuilder()
                .setBroker(BrokerRecord.newBuilder()
                        .setBrokerId(id)
                        .setIncarnation("first")
                        .setDirectoryId("d" + id)
                        .setHost("host")
                        .setPort(id)
                        .setCapacity(100)));
    }

    private void apply(Record.Builder record) {
        Batch.Builder batch = Batch.newBuilder().setBaseOffset(image.nextOffset());
        image = image.apply(batch.addRecords(record).build()).after();
    }

    private static DescribeNodeReply.Builder node(int id, long generation) {
        return DescribeNodeReply.newBuilder()
                .setClusterId(CLUSTER)
                .setNodeId(id)
                .setDirectoryId("d" + id)
                .setAdvertisedListener("host:" + id)
                .setNewestGeneration(generation)
                .setAppliedOffset(Generation.firstOffset(generation) + 1);
    }

    private static Register.Builder register(String directory, String host) {
        return Register.newBuilder()
                .setClusterId(CLUSTER)
                .setGeneration(7)
                .setBroker(Registration.newBuilder()
                        .setBrokerId(3)
                        .setDirectoryId(directory)
                        .setHost(host)
                        .setPort(3));
    }

    @Test
    void aServerThatHasAnsweredABlankVoterIsPolledOnlyIfItClaimsANewerGeneration() {
        watch.covered(SERVER, node(2, 7).build());
        watch.poll(image, broker -> false);
        assertThat(asked).containsExactly(SERVER);
        assertThat(found).isEmpty();

        watch.covered(SERVER, node(2, 5).build());
        watch.poll(image, broker -> false);
        assertThat(asked).containsExactly(SERVER);
    }

    @Test
    void aBootstrapServerIsAskedEveryRoundUntilItHasLoadedItsLog() {
        watch.poll(image, Broker::isFenced);
        running.put(SERVER, node(2, 7).clearAppliedOffset().build());
        watch.poll(image, Broker::isFenced);
        assertThat(found).isEmpty();
        running.put(SERVER, node(2, 7).build());
        watch.poll(image, Broker::isFenced);
        watch.poll(image, Broker::isFenced);
        assertThat(found).containsExactly(new NewerGeneration(7, "node 2 at host:2"));
    }

    @Test
    void aFencedBrokerIsEvidenceEvenAfterItsRestart() {
        running.put(BROKER, node(3, 7).clearAppliedOffset().build());
        watch.poll(image, Broker::isFenced);
        assertThat(found).containsExactly(new NewerGeneration(7, "node 3 at host:3"));
    }

    @Test
    void theOwnBrokerIsEvidence() {
        storage.noteGeneration(7);
        watch.poll(image, Broker::isFenced);
        assertThat(found).extracting(NewerGeneration::generation).containsExactly(7L);
    }

    @Test
    void onlyTheRegistrationOfAMemberIsEvidence() {
        watch.onRegister(register("drill", "host").build());
        watch.onRegister(register("d3", "clone").build());
        watch.onRegister(register("d3", "host").setClusterId("other").build());
        watch.onRegister(register("d3", "host").setLogId(99).build());
        watch.onRegister(register("d3", "host").setGeneration(5).build());
        watch.onRegister(register("d3", "host").setGeneration(Long.MAX_VALUE).build());
        assertThat(found).isEmpty();
        watch.onRegister(register("d3", "host").build());
        assertThat(found).containsExactly(new NewerGeneration(7, "broker 3"));
    }

    @Test
    void otherClustersAndOlderGenerationsAreNoEvidence() {
        watch.onReply(SERVER, node(2, 4).build());
        watch.onReply(SERVER, node(2, 7).setClusterId("other").build());
        watch.onReply(SERVER, node(2, 7).setLogId(99).build());
        watch.onReply(SERVER, node(2, 5).setNewestGeneration(7).build());
        watch.onReply(BROKER, node(3, 7).setLogId(99).build());
        watch.onReply(BROKER, node(3, 7).setDirectoryId("drill").build());
        assertThat(found).isEmpty();
    }

    @Test
    void anotherNodeAtTheAddressOfAFencedBrokerIsNoEvidence() {
        running.put(BROKER, node(9, 7).setAdvertisedListener("host:3").build());
        watch.poll(image, Broker::isFenced);
        assertThat(asked).contains(BROKER);
        assertThat(found).isEmpty();
    }

    @Test
    void aRegistrationCountsOnlyWhenTheLogIsLoaded() {
        image = MetadataImage.EMPTY;
        watch.onRegister(register("d3", "host").setLogId(0).build());
        assertThat(found).isEmpty();
        addBroker(3);
        watch.onRegister(register("d3", "host").setLogId(image.logId()).build());
        assertThat(found).hasSize(1);
    }

    @Test
    void aReplyAfterTheCloseIsIgnored() {
        watch.close();
        watch.onReply(SERVER, node(2, 7).build());
        assertThat(found).isEmpty();
    }

    @Test
    void aHealthyClusterCostsNoRequest() {
        apply(Record.newBuilder()
                .setBrokerState(BrokerStateRecord.newBuilder().setBrokerId(3).setState(BrokerState.UNFENCED)));
        for (int i = 0; i < 3 * GenerationWatch.PAUSE_ROUNDS; i++) {
            watch.onReply(SERVER, node(2, 5).build());
            watch.poll(image, Broker::isFenced);
        }
        assertThat(asked).isEmpty();
    }

    @Test
    void fencedBrokersTakeTurns() {
        int rounds = 2 * GenerationWatch.PAUSE_ROUNDS;
        IntStream.range(4, 100).forEach(this::addBroker);
        running.put(SERVER, node(2, 5).build());
        IntStream.range(0, rounds).forEach(i -> watch.poll(image, Broker::isFenced));
        assertThat(asked).filteredOn(SERVER::equals).hasSize(2);
        assertThat(asked)
                .filteredOn(address -> !address.equals(SERVER))
                .doesNotHaveDuplicates()
                .hasSize(rounds * GenerationWatch.BROKERS_PER_ROUND);
    }
}
