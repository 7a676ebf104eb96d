package demo;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.core.server.ActivateCallback;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;

/** Runs the broker of a broker.xml, like {@code artemis run}, and prints each change of its role. It ends when the broker shuts down. */
public final class Broker {
    enum Role {
        /** It is starting, stopping or copying the journal. */
        NONE,
        /** It serves clients. */
        ACTIVE,
        /** It has a current copy of the journal. */
        IN_SYNC;

        String line() {
            return "Role: " + name();
        }
    }

    private Broker() {}

    public static void main(String[] args) throws Exception {
        EmbeddedActiveMQ embedded = new EmbeddedActiveMQ();
        embedded.setConfigResourcePath(Path.of(args[0]).toUri().toString()).createActiveMQServer();
        ActiveMQServer server = embedded.getActiveMQServer();
        CountDownLatch shutDown = new CountDownLatch(1);
        server.registerActivateCallback(new ActivateCallback() {
            @Override
            public void shutdown(ActiveMQServer stopped) {
                shutDown.countDown();
            }
        });
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server)));
        server.start();

        Role last = Role.NONE;
        while (!shutDown.await(20, TimeUnit.MILLISECONDS)) {
            Role role = roleOf(server);
            if (role != last) {
                System.out.println(role.line());
                last = role;
            }
        }
    }

    private static Role roleOf(ActiveMQServer server) {
        if (!server.isStarted()) {
            return Role.NONE;
        }
        if (server.isActive()) {
            return Role.ACTIVE;
        }
        return server.getHAPolicy().isBackup() && server.isReplicaSync() ? Role.IN_SYNC : Role.NONE;
    }

    private static void stop(ActiveMQServer server) {
        try {
            server.stop(true);
        } catch (Exception e) {
            throw new IllegalStateException("Could not stop the broker", e);
        }
    }
}
