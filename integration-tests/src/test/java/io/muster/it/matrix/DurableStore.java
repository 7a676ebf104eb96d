package io.muster.it.matrix;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import io.muster.it.StoreNode;
import io.muster.it.history.DataEvent;
import io.muster.it.store.ReplicatedStore;
import io.muster.it.store.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;

/** The {@link ReplicatedStore}, which copies a partition in {@code prepare}. */
final class DurableStore extends Application {
    private final StoreFiles files;

    DurableStore(Path dir) throws IOException {
        super(ReplicatedStore.PREFIX + "store", ResourceSpec.of(4, 2).durable());
        this.files = new StoreFiles(Files.createDirectories(dir));
    }

    @Override
    Workload startOn(Node node) {
        ReplicatedStore store =
                new ReplicatedStore(node.id, files, partition -> StoreNode.describe(node.muster(), partition));
        node.repeat(0, 200, () -> {
            try {
                store.writeToAll();
            } catch (RejectedExecutionException closed) {
                node.muster().awaitExit();
            }
        });
        return new Workload() {
            @Override
            public void prepare(Partition partition) throws Exception {
                store.prepare(partition);
            }

            @Override
            public void lead(Ownership ownership) {
                store.lead(ownership);
                ledger.led(ownership);
            }

            @Override
            public void release(Ownership ownership, Duration timeLeft) {
                store.release(ownership, timeLeft);
            }

            @Override
            public void drop(Partition partition) {
                store.drop(partition);
            }
        };
    }

    @Override
    List<Partition> stored(int node) {
        return files.stored(node);
    }

    private List<DataEvent> acknowledged() {
        return files.events().stream()
                .filter(event -> event.kind() == DataEvent.Kind.ACKNOWLEDGED)
                .toList();
    }

    @Override
    long acknowledgedWrites() {
        return acknowledged().size();
    }

    @Override
    long lostWrites() {
        List<DataEvent> lost = new ArrayList<>(acknowledged());
        for (Ownership owner : ledger.owners().values()) {
            String partition = owner.partition().toString();
            BitSet copy = files.copies().getOrDefault(partition, Map.of()).getOrDefault(owner.nodeId(), new BitSet());
            lost.removeIf(write -> write.partition().equals(partition) && copy.get((int) write.number()));
        }
        return lost.size();
    }
}
