package io.muster.it;

import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.error.MusterException;
import io.muster.it.store.ReplicatedStore;
import io.muster.it.store.StoreFiles;
import io.muster.node.config.NodeConfigReader;
import io.muster.rpc.v1.DescribePartitionRequest;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.testkit.witness.WitnessWorkload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** A program that embeds a node with two workloads: the {@link ReplicatedStore}, whose leaders write all the time, and the witness. */
public final class StoreNode {
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(300);

    private StoreNode() {}

    /** Takes the config file, then the witness arguments of {@code muster node}. */
    public static void main(String[] args) throws InterruptedException {
        join(args, true).awaitExit();
    }

    /** The store of the nodes whose config files are in this directory. */
    public static StoreFiles files(Path clusterDir) {
        try {
            return new StoreFiles(Files.createDirectories(clusterDir.resolve("store")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Muster join(String[] args, boolean closesAtShutdown) {
        Path config = Path.of(args[0]);
        int id = NodeConfigReader.read(config, Map.of()).nodeId();
        CompletableFuture<Muster> joined = new CompletableFuture<>(); // callbacks may start before join returns
        StoreFiles files = files(config.resolveSibling("."));
        ReplicatedStore store = new ReplicatedStore(id, files, partition -> describe(joined.join(), partition));
        Muster muster = Muster.builder(config)
                .handlesAll()
                .data(DataDirectory.forced(files.dataDirectory(id)).storedExactly(files.stored(id)))
                .shutdownHook(closesAtShutdown)
                .join(new Both(store, witness(id, List.of(args))));
        joined.complete(muster);
        Thread writer = new Thread(() -> writeForever(store), "store-writer");
        writer.setDaemon(true);
        writer.setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace(System.err);
            Runtime.getRuntime().halt(1); // a node that silently stopped writing would weaken the test
        });
        writer.start();
        return muster;
    }

    private static void writeForever(ReplicatedStore store) {
        while (true) {
            store.writeToAll();
            LockSupport.parkNanos(WRITE_INTERVAL.toNanos());
        }
    }

    public static Optional<PartitionInfo> describe(Muster muster, Partition partition) {
        try {
            return Optional.of(Answers.await(muster.admin()
                            .describePartition(DescribePartitionRequest.newBuilder()
                                    .setResource(partition.resource())
                                    .setPartition(partition.number())
                                    .setStrict(true)
                                    .build()))
                    .getPartition());
        } catch (MusterException e) {
            return Optional.empty();
        }
    }

    private static WitnessWorkload witness(int id, List<String> args) {
        String sink = args.get(args.indexOf("--witness-sink") + 1);
        String interval = args.get(args.indexOf("--witness-interval") + 1);
        int colon = sink.lastIndexOf(':');
        return new WitnessWorkload(
                id,
                new InetSocketAddress(sink.substring(0, colon), Integer.parseInt(sink.substring(colon + 1))),
                Duration.ofMillis(Long.parseLong(interval.replace("ms", ""))));
    }

    private record Both(ReplicatedStore store, WitnessWorkload witness) implements Workload {
        @Override
        public void prepare(Partition partition) throws Exception {
            store.prepare(partition);
        }

        @Override
        public void lead(Ownership ownership) {
            store.lead(ownership);
            witness.lead(ownership);
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) throws InterruptedException {
            store.release(ownership, timeLeft);
            witness.release(ownership, timeLeft);
        }

        @Override
        public void drop(Partition partition) {
            store.drop(partition);
        }
    }
}
