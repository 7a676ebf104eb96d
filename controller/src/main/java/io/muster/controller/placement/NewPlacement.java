package io.muster.controller.placement;

import io.muster.controller.placement.count.FairShares;
import io.muster.controller.placement.count.LeaderOrder;
import io.muster.controller.placement.count.PartitionGroup;
import io.muster.controller.placement.count.ReplicaMoves;
import io.muster.controller.placement.count.ReplicaTable;
import io.muster.controller.placement.count.StableHash;
import io.muster.controller.placement.load.CapacityLeft;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Separation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;

/**
 * Places a new resource. Goals: every broker holds the floor or the ceiling of its fair share, racks are kept apart, leaders are
 * even, and the partitions of one broker share their other replicas with all brokers, so that a death spreads over all.
 *
 * <p>First whole-number targets for racks and brokers. Then each partition takes the racks with the most left to give, and in
 * each rack the next broker of a shuffled deal. When there are fewer racks than replicas a rack serves a partition twice; then
 * brokers stand in one line, each as long as its target, and partition {@code p} takes those at {@code p, p + P, p + 2P …}: no
 * stretch is longer than {@code P}, so no broker is taken twice. That puts the same brokers together again and again, so partitions
 * then exchange replicas wherever the rules allow it. Costs partitions × replicas.
 */
public final class NewPlacement {
    private final BrokerIndex brokers;
    private final FairShares fairShares;
    private final int partitions;
    private final int width;
    private final long seed;

    /**
     * Chooses the replicas of new partitions.
     *
     * @param resource as if it had only the new partitions
     * @param first the number of the first new one
     * @param image the other resources
     * @param eligible brokers that may get it; at least as many as it wants replicas, and with room for all of them
     */
    public static ReplicaTable place(
            MetadataImage image, Resource resource, int first, BrokerIndex brokers, boolean[] eligible) {
        PartitionGroup group = PartitionGroup.whole(resource);
        FairShares fairShares = new FairShares(
                brokers,
                CapacityLeft.forNew(image, brokers, group, eligible),
                eligible,
                resource.partitions(),
                resource.replicationFactor(),
                b -> Math.min(resource.partitions(), brokers.room(b)));
        NewPlacement placement = new NewPlacement(resource, brokers, fairShares);
        ReplicaTable table = new ReplicaTable(group, brokers);
        int[] lists = placement.lists();
        placement.preferLeaders(lists);
        for (int p = 0; p < resource.partitions(); p++) {
            table.fill(p, lists, p * resource.replicationFactor());
        }
        if (resource.affinity().isApart()) {
            separate(image, table, first, fairShares);
        }
        new LeaderOrder(table, fairShares).even(Integer.MAX_VALUE);
        return table;
    }

    /**
     * Moves new partitions that were placed without regard to others.
     *
     * @param first the number of the first of them
     */
    private static void separate(MetadataImage image, ReplicaTable table, int first, FairShares fairShares) {
        for (int p = 0; p < table.partitions(); p++) {
            int position = p;
            Separation.avoidedByNew(image, table.resource(), first + p, table.brokers())
                    .ifPresent(avoided -> table.avoid(position, avoided));
        }
        ReplicaMoves moves = new ReplicaMoves(table, fairShares, new ReplicaMoves.MoveSink() {
            @Override
            public boolean hasRoom() {
                return true;
            }

            @Override
            public boolean accepts(int broker) {
                return table.replicas(broker) < table.brokers().room(broker);
            }

            @Override
            public boolean move(ReplicaTable moved, int partition, int from, int to) {
                return true; // the table is all that there is yet
            }
        });
        for (int i = 0; i < table.width(); i++) {
            moves.separate(); // one replica of each partition
            table.thaw();
        }
        moves.even();
        table.thaw();
    }

    private NewPlacement(Resource resource, BrokerIndex brokers, FairShares fairShares) {
        this.brokers = brokers;
        this.fairShares = fairShares;
        this.partitions = resource.partitions();
        this.width = resource.replicationFactor();
        this.seed = StableHash.mix(resource.name().hashCode());
    }

    private int[] lists() {
        Targets targets = new Targets(brokers, fairShares, partitions * width, seed);
        int[] lists = new int[partitions * width];
        if (fairShares.perRack() > 1) {
            standInLine(targets, lists);
            exchangeReplicas(lists);
        } else {
            deal(targets, lists);
        }
        return lists;
    }

    private void deal(Targets targets, int[] lists) {
        int[][] decks = new int[targets.ofRack.length][];
        int[] dealt = new int[decks.length];
        for (int rack = 0; rack < decks.length; rack++) {
            decks[rack] = new int[targets.ofRack[rack]];
        }
        for (int b = 0; b < brokers.size(); b++) {
            int rack = brokers.rack(b);
            for (int i = 0; i < targets.ofBroker[b]; i++) {
                decks[rack][dealt[rack]++] = b;
            }
        }
        for (int rack = 0; rack < decks.length; rack++) {
            if (decks[rack].length > 0 && decks[rack][0] != decks[rack][decks[rack].length - 1]) {
                shuffle(decks[rack], StableHash.mix(seed, rack));
            }
            dealt[rack] = 0;
        }
        SortedCounters racks = new SortedCounters(targets.ofRack, seed);
        int[] taken = new int[width];
        for (int p = 0; p < partitions; p++) {
            racks.take(width, taken);
            for (int i = 0; i < width; i++) {
                lists[p * width + i] = decks[taken[i]][dealt[taken[i]]++];
            }
        }
    }

    private void standInLine(Targets targets, int[] lists) {
        int[] place = new int[partitions];
        java.util.Arrays.setAll(place, i -> i);
        shuffle(place, seed);
        int t = 0;
        for (int rack = 0; rack < targets.ofRack.length; rack++) {
            for (int b = 0; b < brokers.size(); b++) {
                for (int i = 0; brokers.rack(b) == rack && i < targets.ofBroker[b]; i++, t++) {
                    lists[place[t % partitions] * width + t / partitions] = b;
                }
            }
        }
    }

    private void exchangeReplicas(int[] lists) {
        for (int position = lists.length - 1; position > 0; position--) {
            int other = StableHash.below(position + 1, StableHash.mix(~seed, position));
            int broker = lists[position];
            if (mayTake(lists, position, lists[other]) && mayTake(lists, other, broker)) {
                lists[position] = lists[other];
                lists[other] = broker;
            }
        }
    }

    /** Whether a broker may sit there: the partition has no other replica on it, and not too many in its rack. */
    private boolean mayTake(int[] lists, int position, int broker) {
        int start = position - position % width;
        int inRack = 0;
        for (int i = start; i < start + width; i++) {
            if (lists[i] == broker) {
                return false;
            }
            inRack += i != position && brokers.rack(lists[i]) == brokers.rack(broker) ? 1 : 0;
        }
        return inRack < fairShares.perRack();
    }

    private static void shuffle(int[] deck, long seed) {
        for (int i = deck.length - 1; i > 0; i--) {
            int j = StableHash.below(i + 1, StableHash.mix(seed + i));
            int kept = deck[i];
            deck[i] = deck[j];
            deck[j] = kept;
        }
    }

    /** Puts first the replica that leads least for its share; {@link LeaderOrder} then mends what is off by one. */
    private void preferLeaders(int[] lists) {
        double[] weight = new double[brokers.size()];
        int[] led = new int[brokers.size()];
        for (int b = 0; b < weight.length; b++) {
            weight[b] = fairShares.of(b) > 0 ? 1 / fairShares.of(b) : 0;
        }
        for (int p = 0; p < partitions; p++) {
            int start = p * width;
            int best = start;
            for (int i = start + 1; i < start + width; i++) {
                double mine = (led[lists[i]] + 1) * weight[lists[i]];
                double its = (led[lists[best]] + 1) * weight[lists[best]];
                if (mine < its
                        || (mine == its
                                && brokers.leadersWithOneMore(lists[i]) < brokers.leadersWithOneMore(lists[best]))) {
                    best = i;
                }
            }
            int broker = lists[best];
            lists[best] = lists[start];
            lists[start] = broker;
            led[broker]++;
        }
    }
}
