package io.muster.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.muster.config.QuorumKeys;
import io.muster.config.Role;
import io.muster.net.HostPort;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Configs with {@code cluster.name}. Their addresses are never bound or dialed. */
class DerivedTopologyTest {
    private static final String LOCAL = "controller.quorum.voters=1@127.0.0.1:7011,2@127.0.0.1:7012,3@127.0.0.1:7013 ";
    private static final String HOSTS = "controller.quorum.voters=1@h1:7011,2@h2:7011,3@h3:7011 security.mode=off ";

    /** Reserved for documentation. */
    private static final String ELSEWHERE = "203.0.113.77";

    @TempDir
    Path dir;

    @Test
    void nodesOnOneMachineGetTheirOwnPorts() throws IOException {
        NodeConfig voter = named(LOCAL + "node.id=2");
        assertThat(voter.roles()).containsExactlyInAnyOrder(Role.CONTROLLER, Role.BROKER);
        assertThat(voter.listener()).hasToString("127.0.0.1:7002");
        assertThat(voter.get(QuorumKeys.QUORUM_LISTENER)).hasToString("127.0.0.1:7012");
        assertThat(voter.effective())
                .contains(new EffectiveValue("listener", "127.0.0.1:7002", "derived from controller.quorum.voters"));

        NodeConfig broker = named(LOCAL + "node.id=4");
        assertThat(broker.roles()).containsExactly(Role.BROKER);
        assertThat(broker.listener()).hasToString("127.0.0.1:7004");
        assertThat(broker.controllerAddresses()).isEqualTo("127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003");
    }

    @Test
    void nodesWithHostNamesListenOnAllInterfaces() throws IOException {
        NodeConfig voter = named(HOSTS + "node.id=2");
        assertThat(voter.listener()).hasToString("0.0.0.0:7001");
        assertThat(voter.advertisedListener()).hasToString("h2:7001");
        assertThat(voter.controllerAddresses()).isEqualTo("h2:7001,h1:7001,h3:7001");
        assertThat(named(HOSTS + "node.id=auto advertised.listener=h9:7001").listener())
                .hasToString("0.0.0.0:7001");
    }

    @ParameterizedTest
    @MethodSource("addressesOfThisMachine")
    void aNodeListensOnlyAtTheAddressThatItsConfigNames(String own) throws IOException {
        NodeConfig voter = named(listing(own) + "node.id=1");
        assertThat(voter.listener()).hasToString(own + ":7001").isEqualTo(voter.advertisedListener());
        assertThat(voter.get(QuorumKeys.QUORUM_LISTENER)).hasToString(own + ":7011");
        assertThat(voter.controllerAddresses()).isEqualTo(own + ":7001,h2:7001");
        assertThat(voter.bootstrapListener()).isEmpty();

        for (String id : List.of("1", "4", "auto")) {
            NodeConfig advertising = named(HOSTS + "node.id=" + id + " advertised.listener=" + own + ":7001");
            assertThat(advertising.listener()).hasToString(own + ":7001");
            assertThat(advertising.bootstrapListener()).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("addressesOfThisMachine")
    void aNodeBehindNatListensOnAllInterfaces(String own) throws IOException {
        NodeConfig listed = named(listing(ELSEWHERE) + "node.id=1");
        assertThat(listed.listener()).hasToString("0.0.0.0:7001");
        assertThat(listed.get(QuorumKeys.QUORUM_LISTENER)).hasToString("0.0.0.0:7011");

        for (String outside : List.of(ELSEWHERE, "h1", "127.0.0.1")) {
            NodeConfig advertising = named(listing(own) + "node.id=1 advertised.listener=" + outside + ":7001");
            assertThat(advertising.listener()).hasToString("0.0.0.0:7001");
            assertThat(advertising.bootstrapListener()).isEmpty();
        }
    }

    @Test
    void aVoterThatAdvertisesAnotherInterfaceIsStillFoundThroughTheList() throws IOException {
        List<String> own = addressesOfThisMachine();
        assumeThat(own).hasSizeGreaterThan(1);
        String lines = listing(own.get(0)) + "node.id=1 advertised.listener=" + own.get(1) + ":7001";

        assertThat(named(lines).listener()).hasToString(own.get(1) + ":7001");
        assertThat(named(lines).bootstrapListener()).contains(HostPort.parse(own.get(0) + ":7001"));
        assertThat(named(lines + " controller.quorum.bootstrap.servers=h2:7001").bootstrapListener())
                .isEmpty();
        assertThat(named(lines + " listener=" + own.get(1) + ":7001").bootstrapListener())
                .isEmpty();
    }

    private static String listing(String host) {
        return "controller.quorum.voters=1@" + host + ":7011,2@h2:7011 security.mode=off ";
    }

    static List<String> addressesOfThisMachine() throws IOException {
        List<String> hosts = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                .map(address -> address.getHostAddress().replaceAll("%.*", ""))
                .map(host -> host.contains(":") ? "[" + host + "]" : host)
                .toList();
        assumeThat(hosts).as("the addresses beside loopback").isNotEmpty();
        return hosts;
    }

    @Test
    void explicitKeysWin() throws IOException {
        NodeConfig config = named(HOSTS
                + "node.id=1 process.roles=controller listener=:9090 controller.quorum.bootstrap.servers=h2:9090");
        assertThat(config.roles()).containsExactly(Role.CONTROLLER);
        assertThat(config.controllerAddresses()).isEqualTo("h1:9090,h2:9090");
        assertThat(named("node.id=1 controller.quorum.voters=1@127.0.0.1:7011 listener=127.0.0.1:9090")
                        .controllerAddresses())
                .isEqualTo("127.0.0.1:9090");
    }

    @Test
    void theIdOfANameNeverChanges() throws IOException {
        assertThat(named(LOCAL + "node.id=1").clusterId()).contains("fbc01c77-d101-3ee3-acf2-c357501e7083");
        assertThat(read(LOCAL + "node.id=1 cluster.name=6F1C6C0E-53B5-4A57-9D0E-2F9A7A2D8F10", Map.of())
                        .clusterId())
                .contains("6f1c6c0e-53b5-4a57-9d0e-2f9a7a2d8f10");
    }

    @Test
    void theSystemPropertyOfAnotherLibraryDoesNotNameACompleteConfig() throws IOException {
        Map<String, String> properties = Map.of("cluster.name", "search");
        String complete =
                "node.id=4 process.roles=broker listener=127.0.0.1:1 controller.quorum.bootstrap.servers=h1:1";
        assertThat(read(complete, properties).clusterId()).isEmpty();
        assertThat(read(LOCAL + "node.id=4", properties).clusterId()).isPresent();
    }

    @Test
    void theSystemPropertyOfAnotherLibraryDoesNotReplaceAName() throws IOException {
        assertThat(read(LOCAL + "node.id=1 cluster.name=orders", Map.of("cluster.name", "search"))
                        .clusterId())
                .isEqualTo(named(LOCAL + "node.id=1").clusterId());
    }

    @Test
    void theVariablesOfAPlatformCauseNoWarning() throws IOException {
        Path file = Files.writeString(
                dir.resolve("n.properties"), "log.dir=data\nnode.id=1\ncluster.name=${CLUSTER_NAME}\n" + LOCAL);
        Map<String, String> environment = Map.of("CLUSTER_NAME", "orders", "BROKER_VERSION", "7");
        NodeConfig config = NodeConfigReader.read(file, environment, Map.of(), Map.of());
        assertThat(config.notes()).isEmpty();
        assertThat(config.clusterId()).isEqualTo(named(LOCAL + "node.id=1").clusterId());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "node.id=1 controller.quorum.voters=1@h1:7011 | security.mode: required because listener 0.0.0.0:7001",
                "node.id=1 controller.quorum.voters=1@127.0.0.1:7010,2@localhost:7020 | conflicts with the Raft port of voter 1@",
                "node.id=1 controller.quorum.voters=1@127.0.0.1:10 | has no valid port",
                "node.id=1 controller.quorum.voters=1@127.0.0.1 | has no port",
                "node.id=2 controller.quorum.voters=1@127.0.0.1:7011,5@127.0.0.1:7012 | is also that of voter 5@",
                LOCAL + "node.id=11 | 127.0.0.1:7011 of node 11 conflicts with the Raft port",
                LOCAL + "node.id=99999 | has no valid port; set it",
                LOCAL + "node.id=auto | listener: required with node.id=auto",
                LOCAL + "node.id=1 http.listener=127.0.0.1:7001 | conflicts with listener",
                LOCAL + "node.id=1 listener=127.0.0.1:9090 | the others would derive 127.0.0.1:7001",
                LOCAL + "| node.id: required",
                "node.id=1 | listener: required because controller.quorum.voters is not set",
                "node.id=1 process.roles=controller | quorum.listener: required"
            })
    void explainsWhatItCannotDerive(String lines, String problem) {
        assertThatThrownBy(() -> named(lines)).hasMessageContaining(problem);
    }

    @Test
    void derivesNothingWithoutAName() {
        assertThatThrownBy(() -> read(LOCAL + "node.id=1", Map.of()))
                .hasMessageContainingAll("process.roles: required", "listener: required");
    }

    private NodeConfig named(String lines) throws IOException {
        return read("cluster.name=orders " + lines, Map.of());
    }

    private NodeConfig read(String lines, Map<String, String> systemProperties) throws IOException {
        Path file = Files.writeString(dir.resolve("n.properties"), "log.dir=data\n" + lines.replace(' ', '\n'));
        return NodeConfigReader.read(file, Map.of(), systemProperties, Map.of());
    }
}
