package mqtt;

import io.moquette.broker.ClientDescriptor;
import io.moquette.broker.Server;
import io.moquette.broker.config.MemoryConfig;
import io.moquette.broker.security.IAuthenticator;
import io.moquette.broker.security.PermitAllAuthorizatorPolicy;
import io.moquette.interception.AbstractInterceptHandler;
import io.moquette.interception.messages.InterceptConnectMessage;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.routes.Routes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One of three MQTT brokers. Each client id belongs to a partition, and only the node that leads it takes that client. So no client is
 * connected to two nodes. Argument: the number of the node, 1 to 3.
 */
public final class Node implements Workload, IAuthenticator {
    private static final String AT = "127.0.0.1:${PORTS:70}"; // ports begin with 70, or with what PORTS says
    private static final int PARTITIONS = 12;

    private final Server broker = new Server();

    /** What this node leads, by partition number. */
    private final Map<Integer, Ownership> led = new ConcurrentHashMap<>();

    public static void main(String[] args) throws Exception {
        Node node = new Node();
        node.listen(System.getenv().getOrDefault("PORTS", "70") + "2" + args[0]);
        Muster muster = Muster.builder()
                .set("cluster.name", "mqtt")
                .set("node.id", args[0])
                .set("controller.quorum.voters", "1@" + AT + "11,2@" + AT + "12,3@" + AT + "13")
                .set("log.dir", "target/run/" + args[0])
                .handles("clients")
                .join(node);
        muster.awaitBrokers(3, Duration.ofMinutes(5));
        Answers.await(muster.admin().ensureResource("clients", ResourceSpec.of(PARTITIONS, 2)));
        muster.awaitExit();
    }

    private void listen(String port) throws Exception {
        Properties properties = new Properties();
        properties.setProperty("host", "127.0.0.1");
        properties.setProperty("port", port);
        properties.setProperty("allow_anonymous", "false"); // ask checkValid about every client
        properties.setProperty("persistence_enabled", "false");
        properties.setProperty("telemetry_enabled", "false");
        broker.startServer(
                new MemoryConfig(properties), List.of(new Latecomers()), null, this, new PermitAllAuthorizatorPolicy());
    }

    /** A client may connect while its partition is being released, when {@link #release} does not see it yet. */
    private final class Latecomers extends AbstractInterceptHandler {
        @Override
        public void onConnect(InterceptConnectMessage client) {
            if (!leads(client.getClientID())) {
                broker.disconnectClient(client.getClientID());
            }
        }

        @Override
        public void onSessionLoopError(Throwable error) {
            error.printStackTrace();
        }

        @Override
        public String getID() {
            return "latecomers";
        }
    }

    private boolean leads(String clientId) {
        Ownership ownership = led.get(partitionOf(clientId));
        return ownership != null && ownership.isValid();
    }

    private static int partitionOf(String clientId) {
        return Routes.partitionOf(clientId.getBytes(StandardCharsets.UTF_8), PARTITIONS);
    }

    @Override
    public void lead(Ownership ownership) {
        led.put(ownership.partition().number(), ownership);
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        led.remove(ownership.partition().number());
        broker.listConnectedClients().stream()
                .map(ClientDescriptor::getClientID)
                .filter(client -> partitionOf(client) == ownership.partition().number())
                .forEach(broker::disconnectClient);
    }

    /** A client that is refused here tries the next node. */
    @Override
    public boolean checkValid(String clientId, String user, byte[] password) {
        return leads(clientId);
    }
}
