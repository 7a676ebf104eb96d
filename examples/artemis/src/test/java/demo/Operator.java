package demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.client.Answers;
import io.muster.client.Credentials;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.TransferControllerRequest;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Issues the certificates of a cluster, and runs commands against it. The variable MUSTER names the command. */
final class Operator {
    private static final String MUSTER = Objects.requireNonNullElse(System.getenv("MUSTER"), "../../bin/muster");

    private final Path directory;
    private final Addresses addresses;

    Operator(Path directory, Addresses addresses, int nodes) throws IOException, InterruptedException {
        this.directory = Files.createDirectories(directory).toAbsolutePath();
        this.addresses = addresses;
        String files = this.directory.toString();
        expect(0, "cert", "ca", "--dir", files);
        expect(0, "cert", "user", "test", "--ca", files, "--dir", files);
        for (int node = 1; node <= nodes; node++) {
            String host = addresses.advertisedHost();
            expect(0, "cert", "node", Integer.toString(node), "--host", host, "--ca", files, "--dir", files);
        }
    }

    /** The keys for TLS, the HTTP port, and a Raft listener that can be behind a proxy. */
    Map<String, String> keys(int node) {
        Map<String, String> keys = new HashMap<>(Map.of(
                "security.mode", "required",
                "security.key.file", directory.resolve("node-" + node + ".key").toString(),
                "security.certificate.file",
                        directory.resolve("node-" + node + ".pem").toString(),
                "security.ca.file", directory.resolve("ca.pem").toString(),
                "http.listener", httpAddress(node)));
        if (Addresses.VOTERS.contains(node)) {
            keys.put("quorum.listener", addresses.bound(addresses.quorumPort(node)));
        }
        return keys;
    }

    private String httpAddress(int node) {
        return addresses.bound(addresses.electionPort(node));
    }

    boolean isGateOpen(int node) {
        try {
            var request = (HttpURLConnection) URI.create("http://" + httpAddress(node) + "/rolloutz")
                    .toURL()
                    .openConnection();
            return request.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException notListening) {
            return false;
        }
    }

    void moveController(int node) {
        try (Credentials credentials = Credentials.read(config());
                MusterAdmin admin =
                        MusterAdmin.connect(addresses.bootstrap(), MusterAdmin.DEFAULT_TIMEOUT, credentials)) {
            if (controller(admin) != node) {
                Answers.await(admin.transferController(
                        TransferControllerRequest.newBuilder().setTo(node).build()));
            }
            assertEquals(node, controller(admin));
        }
    }

    private static int controller(MusterAdmin admin) {
        return Answers.await(admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance()))
                .getLeaderId();
    }

    private Path config() {
        return directory.resolve("operator-test.properties");
    }

    /** Runs a command, and returns its output. */
    String expect(int exitCode, String... arguments) throws IOException, InterruptedException {
        return expect(exitCode, start(arguments));
    }

    String expect(int exitCode, Process command) throws IOException, InterruptedException {
        int actual = command.waitFor();
        String output = Files.readString(directory.resolve("command.log"));
        assertEquals(exitCode, actual, output);
        return output;
    }

    /** One command runs at a time. */
    Process start(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(MUSTER));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("command.log").toFile());
        builder.environment().put("MUSTER_BOOTSTRAP", addresses.bootstrap());
        builder.environment().put("MUSTER_CONFIG", config().toString());
        return builder.start();
    }
}
