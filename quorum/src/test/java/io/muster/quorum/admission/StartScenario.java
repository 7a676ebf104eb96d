package io.muster.quorum.admission;

import io.muster.metadata.log.VoterSeat;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One way in which the nodes of a cluster can start.
 *
 * @param setups by node id, from 1
 * @param order the groups of nodes that start together
 * @param cuts the pairs of nodes that cannot reach each other until all have started
 */
record StartScenario(Shape shape, List<Setup> setups, List<List<Integer>> order, Set<Set<Integer>> cuts) {
    enum Disk {
        BLANK,
        CURRENT,
        /** A copy from before its last start, restored below the file system. */
        STALE,
        /** Of another cluster with the same name and the same voters. */
        FOREIGN,
        /** Of another cluster with the same name, in which it was the only voter. */
        FOREIGN_SOLE,
        /** Blank, and formatted for a mistyped cluster name. */
        MISNAMED
    }

    enum Config {
        OLD,
        NEW,
        /** The old list, with a wrong id for one other voter. */
        MISTYPED
    }

    record Setup(Disk disk, Config config) {}

    /** The voters of the existing log are the nodes from 1 to {@code voters}. Those that the old list lacks were added later. */
    enum Shape {
        ONE_TO_THREE(1, Set.of(1), Set.of(1, 2, 3)),
        ONE_TO_FIVE(1, Set.of(1), Set.of(1, 2, 3, 4, 5)),
        /** Every node has all bootstrap servers. */
        GROWN_TO_THREE(3, Set.of(1), Set.of(1, 2, 3)),
        THREE(3, Set.of(1, 2, 3), Set.of(2, 3)),
        THREE_MOVED(3, Set.of(1, 2, 3), Set.of(3, 4, 5)),
        FIVE(5, Set.of(1, 2, 3, 4, 5), Set.of(3, 4, 5));

        final int voters;
        final Set<Integer> oldList;
        final Set<Integer> newList;

        Shape(int voters, Set<Integer> oldList, Set<Integer> newList) {
            this.voters = voters;
            this.oldList = oldList;
            this.newList = newList;
        }

        List<Integer> nodes() {
            return IntStream.rangeClosed(1, Collections.max(newList)).boxed().toList();
        }

        String raftId(int node) {
            return oldList.contains(node) || node > voters ? "" + node : node + "-a";
        }

        List<VoterSeat> seats() {
            return IntStream.rangeClosed(1, voters)
                    .mapToObj(id -> new VoterSeat(raftId(id), id, "h:" + id))
                    .toList();
        }

        Set<Integer> list(int node, Config config) {
            Set<Integer> ids = new TreeSet<>(config == Config.NEW || !oldList.contains(node) ? newList : oldList);
            if (config == Config.MISTYPED) {
                ids.stream().filter(id -> id != node).findFirst().ifPresent(ids::remove);
                ids.add(9);
            }
            return ids;
        }

        /** A list without the node would make it a broker. */
        private List<Setup> setups(int node) {
            List<Config> configs = Stream.of(Config.values())
                    .filter(config ->
                            config == Config.MISTYPED || (config == Config.OLD ? oldList : newList).contains(node))
                    .toList();
            List<Setup> setups = new ArrayList<>();
            for (Disk disk : Disk.values()) {
                // With five nodes, the list varies only where it decides most: on a blank or a current disk.
                boolean hasAllLists =
                        disk == Disk.BLANK || disk == Disk.CURRENT || (disk != Disk.MISNAMED && nodes().size() == 3);
                if (node <= voters
                        || !Set.of(Disk.CURRENT, Disk.STALE, Disk.FOREIGN).contains(disk)) {
                    configs.stream()
                            .limit(hasAllLists ? configs.size() : 1)
                            .forEach(config -> setups.add(new Setup(disk, config)));
                }
            }
            return setups;
        }
    }

    /** Three nodes start in every order and with every set of cut links. Five start in three orders, and with every split of the sequence. */
    static List<StartScenario> all(Shape shape) {
        List<Integer> nodes = shape.nodes();
        List<List<List<Integer>>> orders = orders(nodes);
        List<Set<Set<Integer>>> cuts = cuts(nodes);
        return combinations(shape, List.of())
                .flatMap(setups -> orders.stream()
                        .flatMap(order -> cuts.stream().map(cut -> new StartScenario(shape, setups, order, cut))))
                .toList();
    }

    /** Of neighbours with the same role, only one permutation. */
    private static Stream<List<Setup>> combinations(Shape shape, List<Setup> chosen) {
        int node = chosen.size() + 1;
        if (node > shape.nodes().size()) {
            return Stream.of(chosen);
        }
        List<Setup> setups = shape.setups(node);
        int first = node > 1 && setups.equals(shape.setups(node - 1)) ? setups.indexOf(chosen.get(node - 2)) : 0;
        return setups.stream()
                .skip(first)
                .flatMap(setup -> combinations(
                        shape, Stream.concat(chosen.stream(), Stream.of(setup)).toList()));
    }

    private static List<List<List<Integer>>> orders(List<Integer> nodes) {
        List<List<List<Integer>>> orders = new ArrayList<>(List.of(List.of(nodes)));
        for (int turn = 0; turn < (nodes.size() == 3 ? 3 : 1); turn++) {
            List<List<Integer>> order =
                    new ArrayList<>(nodes.stream().map(List::of).toList());
            Collections.rotate(order, turn);
            orders.add(List.copyOf(order));
            Collections.reverse(order);
            orders.add(order);
        }
        return orders;
    }

    private static List<Set<Set<Integer>>> cuts(List<Integer> nodes) {
        List<Set<Integer>> links = nodes.stream()
                .flatMap(a -> nodes.stream().filter(b -> a < b).map(b -> Set.of(a, b)))
                .toList();
        Stream<Predicate<Set<Integer>>> cuts = nodes.size() == 3
                ? IntStream.range(0, 8).mapToObj(mask -> link -> (mask >> links.indexOf(link) & 1) == 1)
                : Stream.<Predicate<Set<Integer>>>concat(
                        nodes.stream()
                                .map(split -> link -> Collections.min(link) < split && Collections.max(link) >= split),
                        // Only one node reaches the last.
                        Stream.of(link -> link.contains(5) && !link.contains(1)));
        return cuts.map(isCut -> links.stream().filter(isCut).collect(Collectors.toSet()))
                .toList();
    }
}
