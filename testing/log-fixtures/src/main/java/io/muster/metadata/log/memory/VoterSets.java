package io.muster.metadata.log.memory;

import io.muster.metadata.log.VoterSeat;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The voter sets of a committed log. A position is a number of entries. Not thread-safe. */
final class VoterSets {
    /** Sorted Raft ids, by the position after the entry that introduced them. */
    private final TreeMap<Integer, List<String>> sets = new TreeMap<>();

    private final Map<Integer, String> raftIds = new HashMap<>();

    /** The Raft id of an initial voter is its node id. */
    VoterSets(Collection<Integer> voters) {
        add(0, voters.stream().map(id -> new VoterSeat(id.toString(), id, "")).toList());
    }

    void add(int position, List<VoterSeat> seats) {
        seats.forEach(seat -> raftIds.put(seat.nodeId(), seat.raftId()));
        sets.put(position, seats.stream().map(VoterSeat::raftId).sorted().toList());
    }

    /** The log is cut to this length; the newest set stays in effect. */
    void cut(int length) {
        Map.Entry<Integer, List<String>> newest = sets.lastEntry();
        sets.tailMap(length, false).clear();
        sets.put(Math.min(length, newest.getKey()), newest.getValue());
    }

    /** The latest Raft id of a node; a removed voter keeps it. */
    String raftId(int voter) {
        return Objects.requireNonNull(raftIds.get(voter));
    }

    /** The position of the set that is in effect at {@code applied}. */
    int version(int applied) {
        return Objects.requireNonNull(sets.floorKey(applied));
    }

    /** The set that is in effect at {@code applied}, then the later ones up to {@code stored}. */
    List<List<String>> between(int applied, int stored) {
        return List.copyOf(sets.subMap(version(applied), true, Math.max(applied, stored), true)
                .values());
    }
}
