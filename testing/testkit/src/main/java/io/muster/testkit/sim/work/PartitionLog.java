package io.muster.testkit.sim.work;

import io.muster.agent.Partition;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.invariant.Invariants;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The logs of one replicated partition on all disks, by machine, and its acknowledged writes. Not thread-safe. */
final class PartitionLog implements StoredPartition {
    /** One write. All of its copies are the same object. */
    static final class Write {
        final long epoch;
        private final int index;
        /** The latest epoch in which it was acknowledged; -1 if it never was. */
        private long acknowledgedIn = -1;

        private Write(long epoch, int index) {
            this.epoch = epoch;
            this.index = index;
        }

        private boolean isIn(List<Write> log) {
            return index < log.size() && log.get(index) == this;
        }

        @Override
        public String toString() {
            return "write " + index + " of epoch " + epoch;
        }
    }

    private final Partition partition;
    private final Invariants invariants;
    private final Map<Integer, List<Write>> logs = new TreeMap<>();
    private final Map<Integer, List<Write>> hidden = new TreeMap<>();

    /** The log has had time to record that there is an acknowledged write. */
    private boolean isKnownWritten;
    /** The acknowledged writes that no later one covers. There is more than one only if two leaders have diverged. */
    private final List<Write> latest = new ArrayList<>();

    /** An operator has accepted the loss of the writes that were acknowledged in lower epochs. */
    private long givenUpBelow;
    /** A fault has destroyed a copy since the last acknowledgement. */
    private boolean damaged;

    /** That fault was the loss of unflushed writes. */
    private boolean lostTail;

    /** Machines that have deleted a corrupt log and not created it again. The controller may not know yet. */
    private final Set<Integer> discarded = new HashSet<>();

    PartitionLog(Partition partition, Invariants invariants) {
        this.partition = partition;
        this.invariants = invariants;
    }

    /** Creates the log if it is missing. Only this class may shorten it. */
    List<Write> open(int machine) {
        discarded.remove(machine);
        return logs.computeIfAbsent(machine, unused -> new ArrayList<>());
    }

    @Override
    public boolean hasCopy(int machine) {
        return logs.containsKey(machine);
    }

    @Override
    public boolean hasData(int machine) {
        return !read(machine).isEmpty();
    }

    @Override
    public boolean isWritten() {
        return !latest.isEmpty();
    }

    void expectRecorded() {
        isKnownWritten = isWritten();
    }

    void forgetRecorded() {
        isKnownWritten = false;
    }

    boolean isKnownWritten() {
        return isKnownWritten;
    }

    @Override
    public void hide(int machine) {
        hidden.put(machine, read(machine));
        lose(machine);
    }

    @Override
    public boolean isHidden(int machine) {
        return hidden.containsKey(machine);
    }

    @Override
    public void show(int machine) {
        List<Write> log = hidden.remove(machine);
        if (log != null) {
            logs.put(machine, log);
        }
    }

    @Override
    public Runnable backUp(int machine) {
        List<Write> copy = new ArrayList<>(read(machine));
        return () -> logs.put(machine, copy);
    }

    @Override
    public void erase(int machine) {
        hidden.remove(machine);
        lose(machine);
    }

    /** A follower appends the leader's entries. */
    void copy(int machine, List<Write> more) {
        if (open(machine).addAll(more)) {
            hidden.remove(machine);
        }
    }

    private List<Write> read(int machine) {
        return logs.getOrDefault(machine, List.of());
    }

    void append(int machine, long epoch) {
        List<Write> log = open(machine);
        log.add(new Write(epoch, log.size()));
        hidden.remove(machine);
    }

    /** The leader of this epoch acknowledges its writes below {@code end}. */
    void acknowledge(int machine, int end, long epoch) {
        if (epoch < givenUpBelow) {
            return;
        }
        List<Write> log = read(machine).subList(0, end);
        for (int i = end - 1; i >= 0 && log.get(i).acknowledgedIn < epoch; i--) {
            log.get(i).acknowledgedIn = epoch;
        }
        latest.removeIf(write -> write.isIn(log));
        latest.add(log.get(end - 1));
        damaged = false;
        lostTail = false;
    }

    private boolean mustSurvive(Write write) {
        return write.acknowledgedIn >= givenUpBelow;
    }

    /** A write that was acknowledged up to this epoch and that the machine lacks. */
    Optional<Write> lacking(int machine, long epoch) {
        for (Write write : latest) {
            if (write.acknowledgedIn <= epoch && !write.isIn(read(machine))) {
                return Optional.of(write);
            }
        }
        return Optional.empty();
    }

    boolean isComplete(int machine) {
        return lacking(machine, Long.MAX_VALUE).isEmpty();
    }

    /** The machines that hold an acknowledged write which this one lacks. */
    List<Integer> betterThan(int machine) {
        return Stream.concat(logs.entrySet().stream(), hidden.entrySet().stream())
                .filter(other ->
                        other.getValue().stream().anyMatch(write -> mustSurvive(write) && !write.isIn(read(machine))))
                .map(Map.Entry::getKey)
                .toList();
    }

    void giveUp(long belowEpoch) {
        givenUpBelow = belowEpoch;
        latest.clear();
        isKnownWritten = false;
    }

    /** Invariant 22: a follower truncates its log to agree with its leader. */
    void truncate(int machine, int end) {
        List<Write> log = open(machine);
        List<Write> tail = log.subList(end, log.size());
        checkHeldElsewhere(machine, tail, "truncates", false);
        tail.clear();
    }

    /** Invariant 22. A fault may have destroyed the other copies after the drop was decided. */
    void drop(int machine) {
        checkHeldElsewhere(machine, read(machine), "drops", damaged);
        logs.remove(machine);
    }

    private void checkHeldElsewhere(int machine, List<Write> destroyed, String verb, boolean isAfterFault) {
        destroyed.stream()
                .filter(this::mustSurvive)
                .reduce((first, second) -> second)
                .ifPresent(write -> invariants.judge(
                        22,
                        logs.keySet().stream().anyMatch(other -> other != machine && write.isIn(read(other)))
                                || invariants.excuses(Exemption.FAULT_AFTER_REMOVAL, isAfterFault),
                        () -> "broker " + machine + " " + verb + " the last copy of the acknowledged " + write + " of "
                                + partition));
    }

    /** A fault destroys the last writes on a disk. */
    void loseTail(int machine, int writes) {
        List<Write> log = logs.get(machine);
        lostTail |= isHidden(machine);
        if (log != null) {
            damaged = true;
            lostTail = true;
            log.subList(Math.max(0, log.size() - writes), log.size()).clear();
        }
    }

    /** A fault destroys the log on a disk. */
    void lose(int machine) {
        damaged |= logs.remove(machine) != null;
    }

    void discard(int machine) {
        lose(machine);
        discarded.add(machine);
    }

    boolean isDiscarded(int machine) {
        return discarded.contains(machine);
    }

    boolean hasLostTail() {
        return lostTail;
    }
}
