package io.muster.bench.placement;

import io.muster.bench.Table;
import io.muster.metadata.image.MetadataImage;
import java.util.List;

/** Plays each {@link Scenario} on a cluster, and prints what Muster moves and what hashing would move. Deterministic. */
public final class PlacementFigures {
    /** The controller's default. */
    static final int CONCURRENT_MOVES = 100;

    private final int partitions;
    private final int brokers;

    private PlacementFigures(int partitions, int brokers) {
        this.partitions = partitions;
        this.brokers = brokers;
    }

    /** Arguments: the numbers of partitions and of brokers. */
    public static void main(String[] args) {
        PlacementFigures figures = new PlacementFigures(Integer.parseInt(args[0]), Integer.parseInt(args[1]));
        Table.header("event", "least", "Muster", Hashing.RING.title(), Hashing.RENDEZVOUS.title());
        figures.print(Shape.USUAL, Scenario.values());
        figures.print(Shape.of(Layout.UNEVEN), Scenario.ADD_ONE);
        figures.print(Shape.of(10), Scenario.ADD_ONE);
        figures.print(Shape.withoutState(), Scenario.FLAP);
    }

    private void print(Shape shape, Scenario... scenarios) {
        MetadataImage image = build(shape);
        for (Scenario scenario : scenarios) {
            MeasuredCluster cluster = new MeasuredCluster(image, CONCURRENT_MOVES);
            scenario.play(cluster, shape.layout());
            Placement after = Placement.of(cluster.image());
            List<Member> members = cluster.members();
            if (after.crowdedRacks(members) > 0) {
                throw new IllegalStateException(scenario + " leaves replicas in one rack that could be apart");
            }
            Table.row(
                    scenario.title() + shape.title(),
                    Table.format("%,d", Placement.of(image).leastMoves(members)),
                    cell(cluster.copies(), after, members),
                    hashed(Hashing.RING, after, cluster.memberships()),
                    hashed(Hashing.RENDEZVOUS, after, cluster.memberships()));
        }
    }

    private MetadataImage build(Shape shape) {
        MeasuredCluster cluster =
                new MeasuredCluster(MeasuredCluster.ofBrokers(brokers, shape.layout()), CONCURRENT_MOVES);
        for (int r = 0; r < shape.resources(); r++) {
            cluster.create("resource-" + r, partitions / shape.resources(), Scenario.REPLICAS, shape.state());
        }
        cluster.settle();
        return cluster.image();
    }

    /** Places the same partitions by hashing, each time the cluster came to rest. */
    private static String hashed(Hashing hashing, Placement partitions, List<List<Member>> memberships) {
        List<Member> members = memberships.get(0);
        Placement placed = partitions.by(hashing, members);
        long copies = 0;
        for (List<Member> next : memberships.subList(1, memberships.size())) {
            Placement moved = partitions.by(hashing, next);
            copies += moved.copiesSince(placed);
            placed = moved;
            members = next;
        }
        return cell(copies, placed, members);
    }

    private static String cell(long copies, Placement placement, List<Member> members) {
        return Table.format("%,d; %s", copies, placement.evenness(members).range());
    }
}
