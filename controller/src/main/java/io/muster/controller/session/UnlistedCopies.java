package io.muster.controller.session;

import io.muster.log.v1.ResourceCopies;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The copies of one broker that the log may have forgotten. Its limits keep an inventory within one log entry. Thread-safe. */
final class UnlistedCopies {
    private static final int RESOURCES_MAX = 2_000;
    private static final int COPIES_MAX = 200_000;

    private record Key(long resourceId, String name) {}

    private final TreeMap<Key, SortedSet<Integer>> numbers =
            new TreeMap<>(Comparator.comparingLong(Key::resourceId).thenComparing(Key::name));
    private int count;

    synchronized void add(String name, long resourceId, int partition) {
        Key key = new Key(resourceId, name);
        if (count < COPIES_MAX && (numbers.size() < RESOURCES_MAX || numbers.containsKey(key))) {
            count += numbers.computeIfAbsent(key, unused -> new TreeSet<>()).add(partition) ? 1 : 0;
        }
    }

    synchronized void remove(long resourceId, int partition) {
        if (count > 0) {
            Map<Key, SortedSet<Integer>> same = numbers.subMap(new Key(resourceId, ""), new Key(resourceId, "\uffff"));
            same.values().forEach(each -> count -= each.remove(partition) ? 1 : 0);
            same.values().removeIf(SortedSet::isEmpty);
        }
    }

    synchronized boolean contains(String name, int from) {
        return numbers.entrySet().stream()
                .anyMatch(each ->
                        each.getKey().name().equals(name) && each.getValue().last() >= from);
    }

    synchronized List<ResourceCopies> toList() {
        return numbers.entrySet().stream()
                .map(each -> ResourceCopies.newBuilder()
                        .setResource(each.getKey().name())
                        .setResourceId(each.getKey().resourceId())
                        .addAllPartitions(each.getValue())
                        .build())
                .toList();
    }
}
