package io.muster.bench;

import io.muster.client.follow.RouteBoard;
import io.muster.log.v1.Excerpt;
import io.muster.metadata.image.ExcerptLoader;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.excerpt.ExcerptWriter;
import java.lang.ref.Reference;

/**
 * How much heap one partition takes in an image: the heap that is in use after a full collection with an image of 1,000,000
 * partitions × 3 replicas on 300 brokers, less that without it. And what one of these brokers holds of it.
 */
public final class HeapPerPartition {
    private static final int PARTITIONS = 1_000_000;
    private static final int COLLECTIONS = 5;

    private HeapPerPartition() {}

    public static void main(String[] args) {
        Table.header("", "size");
        Table.row("each partition in a voter's image, 1,000,000 × 3", Table.format("%.0f bytes", bytes()));
        Table.row(
                "the image of a broker that is not a voter and holds 10,000 of them",
                Table.format("%,d kB", excerptKb(300, PARTITIONS)));
        Table.row("that broker's initial snapshot, on the network", Table.format("%,d kB", snapshotKb()));
        Table.row(
                "a `MusterClient`, 10,000 and 1,000,000 partitions",
                Table.format("%,d kB and %,d kB", spectatorKb(3, 10_000), spectatorKb(300, PARTITIONS)));
    }

    /** What one of {@code brokers} holds that share {@code partitions} × 3 replicas. */
    private static long excerptKb(int brokers, int partitions) {
        MetadataImage whole = SampleCluster.spread(brokers, 10, partitions, 3);
        long before = usedAfterCollection();
        MetadataImage excerpt = excerpt(whole);
        long kb = (usedAfterCollection() - before) / 1024;
        Reference.reachabilityFence(whole);
        Reference.reachabilityFence(excerpt);
        return kb;
    }

    private static long snapshotKb() {
        ExcerptWriter writer = ExcerptWriter.whole(SampleCluster.spread(300, 10, PARTITIONS, 3), 1);
        long bytes = 0;
        while (writer.hasNext()) {
            bytes += writer.next().getSerializedSize();
        }
        return bytes / 1024;
    }

    /** What a client for routes holds of {@code partitions} × 3 replicas. */
    private static long spectatorKb(int brokers, int partitions) {
        long before = usedAfterCollection();
        RouteBoard board = new RouteBoard();
        board.replaced(SampleCluster.spread(brokers, 10, partitions, 3));
        long kb = (usedAfterCollection() - before) / 1024;
        Reference.reachabilityFence(board);
        return kb;
    }

    private static MetadataImage excerpt(MetadataImage whole) {
        ExcerptWriter writer = ExcerptWriter.whole(whole, 1);
        Excerpt piece = writer.next();
        ExcerptLoader loader = new ExcerptLoader(MetadataImage.EMPTY, piece);
        loader.add(piece);
        writer.forEachRemaining(loader::add);
        return loader.finish().after();
    }

    private static double bytes() {
        long before = usedAfterCollection();
        MetadataImage image = SampleCluster.spread(300, 100, PARTITIONS, 3);
        try {
            return (usedAfterCollection() - before) / (double) PARTITIONS;
        } finally {
            Reference.reachabilityFence(image);
        }
    }

    private static long usedAfterCollection() {
        Runtime runtime = Runtime.getRuntime();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < COLLECTIONS; i++) {
            System.gc();
            least = Math.min(least, runtime.totalMemory() - runtime.freeMemory());
        }
        return least;
    }
}
