package store;

import com.sun.net.httpserver.HttpServer;
import io.muster.Muster;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;

/** One node of the store. Arguments: its number, the port of its HTTP server, and the JDBC URL of the database. */
public final class Main {
    private Main() {}

    public static void main(String[] args) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[1])), 0);
        ShardedStore store = new ShardedStore(args[0], new Database(args[2]));
        Muster muster = Muster.builder(Path.of("node.properties"))
                .set("node.id", args[0])
                .set("broker.endpoints", "http=127.0.0.1:" + args[1]) // where others send requests for this node
                .handles(ShardedStore.RESOURCE) // the token rows are for this resource only
                .join(store);
        server.createContext("/", request -> store.answer(request, muster));
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
        muster.awaitBrokers(3, Duration.ofMinutes(5));
        // Does nothing if it exists already.
        Answers.await(
                muster.admin().ensureResource(ShardedStore.RESOURCE, ResourceSpec.of(ShardedStore.PARTITIONS, 2)));
        muster.awaitExit();
    }
}
