package cdc;

import io.muster.Muster;
import io.muster.client.ResourceSpec;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;

/** One node. Each table has a connector, a resource, a publication and a replication slot of its name. */
public final class Main {
    /** Debezium gives a snapshot four seconds to stop. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(5);

    private Main() {}

    public static void main(String[] args) throws Exception {
        if (args.length < 3) {
            fail("Usage: cdc.Main NODE_CONFIG CONNECTOR_CONFIG TABLE...");
        }
        Properties settings = new Properties();
        try (Reader file = Files.newBufferedReader(Path.of(args[1]))) {
            settings.load(file);
        }
        Muster.Builder node = Muster.builder(Path.of(args[0]));
        for (String table : List.of(args).subList(2, args.length)) {
            if (!table.matches("[a-z_][a-z0-9_]{0,62}")) {
                fail("'" + table + "' cannot name a replication slot. Use up to 63 of a-z, 0-9 and _.");
            }
            node.handles(table).resource(table, ResourceSpec.of(1, 1).releaseTimeout(RELEASE_TIMEOUT));
        }
        try (Muster muster = node.join(new Connectors(settings, new JsonLines(System.out)))) {
            muster.awaitExit();
        }
    }

    private static void fail(String message) {
        System.err.println(message);
        System.exit(2);
    }
}
