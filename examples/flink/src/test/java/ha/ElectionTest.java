package ha;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.routes.Leader;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.IllegalConfigurationException;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.leaderelection.LeaderElectionDriver;
import org.apache.flink.runtime.leaderelection.LeaderInformation;
import org.apache.flink.runtime.leaderelection.LeaderInformationRegister;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ElectionTest {
    /** Completes with the session id of the first grant. */
    private static final class Grant extends CompletableFuture<UUID> implements LeaderElectionDriver.Listener {
        @Override
        public void onGrantLeadership(UUID session) {
            complete(session);
        }

        @Override
        public void onError(Throwable error) {
            completeExceptionally(error);
        }

        @Override
        public void onRevokeLeadership() {}

        @Override
        public void onLeaderInformationChange(String component, LeaderInformation information) {}

        @Override
        public void onLeaderInformationChange(LeaderInformationRegister register) {}
    }

    @Test
    void theMostJobsFitAndAnAddressBeyondTheLimitHarmsNoOther(@TempDir File directory) throws Exception {
        String listener = freeAddress();
        Map<String, String> keys = Map.of(
                "cluster.name",
                "election-test",
                "node.id",
                "1",
                "listener",
                listener,
                "controller.quorum.voters",
                "1@" + freeAddress(),
                "controller.quorum.bootstrap.servers",
                listener,
                "broker.session.timeout.ms",
                "60000",
                "log.dir",
                directory + "/muster");
        Election election = new Election(keys, Path.fromLocalFile(directory));
        try (Addresses addresses = new Addresses(listener)) {
            Grant grant = new Grant();
            election.create(grant);
            var address = LeaderInformation.known(
                    grant.get(), "pekko.tcp://flink@" + "h".repeat(60) + ":40123/user/rpc/jobmanager_12345");
            election.publishLeaderInformation("resource-manager", address);
            election.publishLeaderInformation("dispatcher", address);
            for (int job = 0; job < Plans.MAX_JOBS.defaultValue(); job++) {
                election.publishLeaderInformation(new JobID(0, job).toHexString(), address);
            }
            election.publishLeaderInformation("too-large", LeaderInformation.known(grant.get(), "h".repeat(5000)));
            election.publishLeaderInformation("earlier-session", LeaderInformation.known(UUID.randomUUID(), "h"));
            election.publishLeaderInformation("rest", address);

            while (addresses.find("rest").isEmpty()) {
                Thread.sleep(10);
            }
            for (int job = 0; job < Plans.MAX_JOBS.defaultValue(); job++) {
                assertEquals(address, addresses.find(new JobID(0, job).toHexString()));
            }
            assertTrue(addresses.find("too-large").isEmpty());
            assertTrue(addresses.find("earlier-session").isEmpty());
            assertTrue(election.hasLeadership());
        } finally {
            election.closeMember();
        }
    }

    @Test
    void theAddressesOfAnEarlierEpochDoNotCount() {
        UUID session = UUID.randomUUID();
        Map<String, String> endpoints = Addresses.endpoints(7, session, Map.of("rest", "url"));

        assertEquals(
                LeaderInformation.known(session, "url"),
                Addresses.read(new Leader(1, 7, endpoints, "host", 1), "rest"));
        assertTrue(
                Addresses.read(new Leader(1, 9, endpoints, "host", 1), "rest").isEmpty());
    }

    @Test
    void aMissingKeyIsNamed() {
        Exception error = assertThrows(
                IllegalConfigurationException.class,
                () -> new MusterHaServicesFactory().createHAServices(new Configuration(), Runnable::run));

        assertTrue(String.valueOf(error.getMessage())
                .contains("high-availability.muster.controller.quorum.bootstrap.servers"));
    }

    private static String freeAddress() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }
}
