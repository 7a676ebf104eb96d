package broker;

import io.muster.Muster;
import java.nio.file.Path;
import java.time.Duration;
import log.Broker;

/** Serves the replicated logs of {@link Broker} to Kafka's clients. */
public final class KafkaBroker {
    private KafkaBroker() {}

    /** Arguments: Muster's config file, the data directory, and the port for Kafka's clients. */
    public static void main(String[] args) throws Exception {
        if (args.length != 3 || !args[2].matches("[1-9]\\d{0,4}") || Integer.parseInt(args[2]) > 65_535) {
            System.err.println("Usage: broker.KafkaBroker CONFIG DATA_DIRECTORY PORT");
            System.exit(2);
        }
        int port = Integer.parseInt(args[2]);
        Broker logs = Broker.open(Path.of(args[1]));
        Apis apis = new Apis(new Partitions(logs));
        Listener.start(port, apis); // before the join, because work may follow at once
        String endpoints = Topics.ENDPOINT + "=" + Listener.HOST + ":" + port + ",replica=" + logs.listen(0);
        try (Muster muster = logs.join(Path.of(args[0]), endpoints)) {
            muster.watch(change -> {}); // loads the routes while this broker joins
            while (!muster.awaitUnfenced(Duration.ofSeconds(30))) {
                if (muster.awaitExit(Duration.ofMillis(100)).isPresent()) {
                    return;
                }
                System.err.println("Waiting for the cluster. Start the other brokers.");
            }
            muster.routes(); // the first call may block
            apis.joined(new Topics(muster, muster.nodeId()), new TopicCreation(muster::admin));
            System.out.println("Serving on " + Listener.HOST + ":" + port);
            muster.awaitExit();
        }
    }
}
