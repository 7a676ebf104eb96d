package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.Batch;
import io.muster.log.v1.Record;
import io.muster.log.v1.SettingRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.PeerVersion;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.net.HostPort;
import io.muster.node.config.NodeConfig;
import io.muster.node.config.NodeConfigReader;
import io.muster.rpc.v1.DescribeNodeReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each fact that stands in two places, once the same and once not. */
class FactComparisonTest {
    private static final List<String> VOTERS = List.of("1@h1:7071", "2@h2:7071", "3@h3:7071");

    @TempDir
    Path dir;

    private FactComparison comparison;
    private final Map<HostPort, DescribeNodeReply.Builder> answers = new LinkedHashMap<>();

    @BeforeEach
    void agree() throws IOException {
        Path file = Files.writeString(
                dir.resolve("n.properties"),
                "security.mode=off\nnode.id=1\nprocess.roles=controller,broker\nlog.dir=/data\nlistener=h1:9090\n"
                        + "controller.quorum.voters=" + String.join(",", VOTERS)
                        + "\ncontroller.quorum.bootstrap.servers=h1:9090,h2:9090,h3:9090\n");
        NodeConfig config = NodeConfigReader.read(file);
        comparison = new FactComparison(config, new StorageIdentity("c-1", 1, "d1", 0), "i1");
        for (int id = 1; id <= 3; id++) {
            answers.put(
                    HostPort.parse("h" + id + ":9090"),
                    DescribeNodeReply.newBuilder()
                            .setProtocol(PeerVersion.PROTOCOL)
                            .setClusterId("c-1")
                            .setNodeId(id)
                            .setIncarnation("i" + id)
                            .addRoles("controller")
                            .setAdvertisedListener("h" + id + ":9090")
                            .putKnownDirectories(1, "d1")
                            .addAllQuorumVoters(VOTERS));
        }
    }

    private DescribeNodeReply.Builder node(int id) {
        return Objects.requireNonNull(answers.get(HostPort.parse("h" + id + ":9090")));
    }

    private List<String> differences(List<String> inLog) {
        Map<HostPort, DescribeNodeReply> built = new LinkedHashMap<>();
        answers.forEach((server, answer) -> built.put(server, answer.build()));
        return comparison.differences(MetadataImage.EMPTY, inLog, built);
    }

    private void assertTold(String... words) {
        assertThat(differences(VOTERS)).singleElement().asString().contains(words);
    }

    @Test
    void anAliasOfAVoterThatIsDownIsNotOutdated() {
        List<String> listeners = List.of("a:9090", "b:9090");
        List<String> inLog = List.of("1@h1:7071", "4@a:7071", "5@b:7071");

        assertThat(comparison.outdatedList(listeners, inLog, Map.of(), Map.of()))
                .isPresent();
        assertThat(comparison.outdatedList(listeners, inLog, Map.of(), Map.of(HostPort.parse("h2:9090"), "a:9090")))
                .isEmpty();
    }

    @Test
    void nothingIsToldIfAllAgreeOrNobodyAnswers() {
        assertThat(differences(VOTERS)).isEmpty();
        assertThat(differences(List.of())).isEmpty();
        answers.clear();
        assertThat(differences(VOTERS)).isEmpty();
    }

    @Test
    void aServerOfAnotherCluster() {
        node(2).setClusterId("c-2");
        assertThat(differences(VOTERS)).first().asString().contains("h2:9090 is node 2 of cluster c-2", "cluster c-1");
    }

    @Test
    void onlyRunningVotersWithKnownLogIdsConflict() {
        node(2).setRaftId("2").setAppliedOffset(5).setLogId(7);
        node(3).setRaftId("3").setStoredLogId(8);
        assertThat(differences(VOTERS)).isEmpty();
        node(3).setAppliedOffset(5);
        assertThat(differences(VOTERS)).isEmpty();
        node(3).setLogId(8);
        assertTold("metadata log 7 at h2:9090; metadata log 8 at h3:9090");
    }

    @Test
    void theDirectoryOfAnInitialVoterSaysNothingAboutItsSuccessor() {
        node(2).putKnownDirectories(1, "lost").addAllRaftVoters(VOTERS.subList(1, 3));
        assertThat(differences(VOTERS.subList(1, 3))).isEmpty();
        node(2).addRaftVoters(VOTERS.get(0));
        assertTold("knows voter 1 with the directory lost");
        node(1).setRaftId("1-9f86d081884c");
        assertThat(differences(VOTERS)).isEmpty();
    }

    @Test
    void anotherListOfVoters() {
        node(3).clearQuorumVoters().addAllQuorumVoters(VOTERS.subList(0, 2));
        assertTold("1@h1:7071,2@h2:7071 at node 3", "same value on every voter");
    }

    @Test
    void votersThatWereAddedOrRemovedAreNoDifference() {
        assertThat(differences(List.of("1@h1:7071", "2@h2:7071", "4@h4:7071"))).isEmpty();
    }

    @Test
    void aNamedSoleVoterMustKnowTheVotersThatWereAdded() throws IOException {
        String sole =
                "security.mode=off\ncluster.name=c\nnode.id=1\nlog.dir=/data\ncontroller.quorum.voters=1@h1:7071\n";
        Path file = Files.writeString(dir.resolve("n.properties"), sole);
        answers.clear();
        comparison = new FactComparison(NodeConfigReader.read(file), comparison.identity(), "i1");
        assertThat(differences(VOTERS.subList(0, 1))).isEmpty();
        assertTold("could start a second cluster");

        Files.writeString(file, sole + "controller.quorum.bootstrap.servers=h2:7061,h3:7061\n");
        comparison = new FactComparison(NodeConfigReader.read(file), comparison.identity(), "i1");
        assertTold("set its controller.quorum.voters to " + String.join(",", VOTERS));

        Files.writeString(file, sole.replace(VOTERS.get(0), String.join(",", VOTERS)));
        comparison = new FactComparison(NodeConfigReader.read(file), comparison.identity(), "i1");
        assertThat(differences(VOTERS)).isEmpty();
    }

    @Test
    void theLogHasAnotherAddressForAVoter() {
        assertThat(differences(List.of("1@h1:7071", "2@old:7071")))
                .singleElement()
                .asString()
                .contains("voters are at 1@h1:7071,2@old:7071", "Correct the file");
    }

    @Test
    void twoProcessesWithOneId() {
        node(1).setIncarnation("another");
        assertTold("Another running process, at h1:9090, uses the id of this node, 1");
        agreeAgain(1);
        node(3).setNodeId(2);
        assertThat(differences(VOTERS)).anySatisfy(s -> assertThat(s).contains("Two running processes", "node 2"));
    }

    private void agreeAgain(int id) {
        node(id).setIncarnation("i" + id);
    }

    @Test
    void anAdvertisedListenerThatIsNotInTheList() {
        node(2).setAdvertisedListener("10.0.0.2:9090");
        assertTold("h2:9090 is node 2", "advertised.listener is 10.0.0.2:9090");
    }

    @Test
    void anotherDirectoryThanTheOthersNoted() {
        node(2).putKnownDirectories(1, "d0");
        assertTold("Node 2 knows voter 1 with the directory d0", "/data is the directory d1");
    }

    @Test
    void aServerThatIsNoVoterAndAVoterThatIsNoServer() {
        node(3).clearRoles().addRoles("broker").setNodeId(9);
        assertThat(differences(VOTERS))
                .anySatisfy(s -> assertThat(s).contains("h3:9090 is node 9, which is not a voter"))
                .anySatisfy(s -> assertThat(s).contains("does not contain voter 3"));
    }

    @Test
    void whatOthersSayStaysOnOneLine() {
        node(2).setClusterId("x\nERROR forged");
        assertThat(differences(VOTERS)).allSatisfy(s -> assertThat(s).doesNotContain("\n"));
    }

    @Test
    void settingsThatLeasesRestOnAreToldWhenAnotherNodeHasOthers() {
        node(3).putSharedSettings("broker.session.timeout.ms", "12000").putSharedSettings("broker.lease.ms", "2000");
        assertThat(differences(VOTERS))
                .containsExactly(
                        "broker.session.timeout.ms is 3000 here and 12000 at node 3. The controller's value applies,"
                                + " and any voter may become the controller: set it to the same value on every node, or"
                                + " for the cluster with 'muster settings set'.");
    }

    private static MetadataImage withSessionTimeout(String value) {
        Batch batch = Batch.newBuilder()
                .addRecords(Record.newBuilder()
                        .setSetting(SettingRecord.newBuilder()
                                .setKey("broker.session.timeout.ms")
                                .setValue(value)))
                .build();
        return MetadataImage.EMPTY.apply(batch).after();
    }

    @Test
    void whatIsSetForTheClusterMayDifferInTheFiles() {
        node(3).putSharedSettings("broker.session.timeout.ms", "12000");
        Map<HostPort, DescribeNodeReply> built = new LinkedHashMap<>();
        answers.forEach((server, answer) -> built.put(server, answer.build()));
        assertThat(comparison.differences(withSessionTimeout("6000"), VOTERS, built))
                .isEmpty();
    }

    @Test
    void aValueOfTheFileThatHasNoEffectIsTold() throws IOException {
        assertThat(comparison.overruled(withSessionTimeout("6000")))
                .as("the file says nothing of it")
                .isEmpty();
        Path file = Files.writeString(
                dir.resolve("m.properties"),
                "security.mode=off\nnode.id=1\nprocess.roles=broker\nlog.dir=/data\nlistener=h1:9090\nbroker.session.timeout.ms=4000\n"
                        + "controller.quorum.bootstrap.servers=h1:9090\n");
        FactComparison other =
                new FactComparison(NodeConfigReader.read(file), new StorageIdentity("c-1", 1, "d1", 0), "i1");
        assertThat(other.overruled(withSessionTimeout("4000"))).isEmpty();
        assertThat(other.overruled(withSessionTimeout("6000")))
                .singleElement()
                .asString()
                .startsWith(
                        "broker.session.timeout.ms is 4000 in the config of this node, but 6000 is set for the cluster");
    }

    private NodeConfig config(String lines) throws IOException {
        return NodeConfigReader.read(Files.writeString(
                dir.resolve("other.properties"),
                "security.mode=off\nlog.dir=/data\nlistener=h9:9090\n"
                        + "controller.quorum.bootstrap.servers=h1:9090,h2:9090,h3:9090\n" + lines));
    }

    @Test
    void aBrokerComparesNoKeyThatOnlyVotersUse() throws IOException {
        NodeConfig broker = config("node.id=9\nprocess.roles=broker\ncontroller.quorum.voters=1@h1:7071\n");
        comparison = new FactComparison(broker, new StorageIdentity("c-1", 9, "d9", 0), "i9");
        node(2).putSharedSettings("quorum.election.timeout.ms", "1500")
                .putSharedSettings("broker.proof.of.death.enabled", "false");
        assertThat(differences(List.of())).isEmpty();

        node(2).putSharedSettings("broker.lease.ms", "1900");
        assertThat(differences(List.of())).singleElement().asString().startsWith("broker.lease.ms is");
    }

    @Test
    void aVoterOfAReleaseBefore060IsNamed() {
        node(2).clearProtocol().setVersion("0.5.0");
        assertTold("Voter 2 runs a release before 0.6.0 (0.5.0)", "stop all nodes");
    }

    @Test
    void onlyVotersCompareTheirKeys() throws IOException {
        NodeConfig voter = config("node.id=2\nprocess.roles=controller\nquorum.election.timeout.ms=1500\n"
                + "controller.quorum.voters=" + String.join(",", VOTERS));
        Map<String, String> shared = FactComparison.sharedSettings(voter, MetadataImage.EMPTY);
        assertThat(shared).doesNotContainKeys("quorum.election.timeout.ms", "broker.proof.of.death.enabled");
        assertThat(FactComparison.sharedSettings(voter, withSessionTimeout("6000")))
                .doesNotContainKey("broker.session.timeout.ms");

        node(2).putAllSharedSettings(shared);
        assertTold("quorum.election.timeout.ms is 500 here and 1500 at node 2", "on every voter");
    }
}
