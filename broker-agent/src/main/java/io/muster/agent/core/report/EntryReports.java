package io.muster.agent.core.report;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.port.ElectionEntries;
import io.muster.agent.core.port.ElectionEntry;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.EntryRef;
import io.muster.rpc.v1.EntryRefusal;
import io.muster.rpc.v1.Heartbeat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Brings the log in line with the elections that the application has entered. Heartbeats repeat each difference between the open entries and
 * the image, so a lost message or a controller failover costs only time. The entries exist in this process alone, and end with it.
 *
 * <p>A partition counts as assigned only while the image shows the id of the open entry. So a grant that crosses a withdrawal is released
 * without {@code lead}. A name has one <em>current</em> entry, which gets its calls. A later one waits until the replica of a closed entry is
 * gone, so each workload sees {@code prepare} to {@code drop} in order. Not thread-safe.
 */
public final class EntryReports {
    private static final SafeLogger LOG = SafeLogger.of(EntryReports.class);
    private static final long REPEAT_AFTER_NS = 1_000_000_000L;

    private static final class Current {
        private final ElectionEntry entry;
        private final Set<Partition> partitions = new HashSet<>();
        private boolean isClosed;
        private @Nullable ElectionEntry next;

        Current(ElectionEntry entry) {
            this.entry = entry;
        }
    }

    private record Change(EntryRef entry, boolean enters) {}

    private final int me;
    private final String incarnation;
    private final ElectionEntries entries;
    private final Map<String, Current> current = new TreeMap<>();
    private final Set<String> closing = new TreeSet<>();
    /** The differences to the image that the controller can act on, and when each was sent. */
    private final Map<Change, Long> sentNs = new HashMap<>();

    private List<Change> changes = List.of();
    private @Nullable Broker seen;
    private boolean isOutdated;

    public EntryReports(AgentSettings settings, ElectionEntries entries) {
        this.entries = entries;
        this.me = settings.nodeId();
        this.incarnation = settings.incarnation();
    }

    /** A call of {@code lead} has returned. */
    public void led(Ownership ownership) {
        ElectionEntry entry = entries.of(ownership.partition());
        if (entry != null) {
            LOG.info("Broker {} owns the election {}, at epoch {}", me, entry.name(), ownership.epoch());
            entry.leads(ownership);
        }
    }

    public void enter(ElectionEntry entry) {
        Current last = current.putIfAbsent(entry.name(), new Current(entry));
        if (last != null) {
            last.next = entry;
        }
        isOutdated = true;
    }

    public void leave(ElectionEntry entry) {
        Current last = current.get(entry.name());
        if (last != null && last.next == entry) {
            last.next = null;
        } else if (last != null && last.entry == entry) {
            last.isClosed = true;
            closing.add(entry.name());
        }
        isOutdated = true;
    }

    /** True if the image shows the open entry for the partition's resource. That entry then gets the partition's calls. */
    public boolean claims(Partition partition, MetadataImage image) {
        Current own = current.isEmpty() ? null : current.get(partition.resource());
        if (own == null || !isRecorded(own, recorded(self(image)))) {
            return false;
        }
        own.partitions.add(partition);
        entries.attach(partition, own.entry);
        return true;
    }

    private @Nullable Broker self(MetadataImage image) {
        return image.broker(me)
                .filter(broker -> broker.incarnation().equals(incarnation))
                .orElse(null);
    }

    private static Map<String, Long> recorded(@Nullable Broker self) {
        return self == null ? Map.of() : self.entries();
    }

    private static boolean isRecorded(Current own, Map<String, Long> recorded) {
        return !own.isClosed
                && recorded.getOrDefault(own.entry.name(), 0L)
                        == own.entry.ref().getId();
    }

    /** Follows the image. Returns the names whose entry it shows or no longer shows since the last call. */
    public List<String> follow(MetadataImage image) {
        if (current.isEmpty() && changes.isEmpty() && recorded(self(image)).isEmpty()) {
            return List.of();
        }
        Broker self = self(image);
        if (!isOutdated && self == seen) {
            return List.of();
        }
        isOutdated = false;
        seen = self;
        List<String> changed = new ArrayList<>();
        for (Current own : current.values()) {
            boolean isRecorded = isRecorded(own, recorded(self));
            if (isRecorded != (own.entry.recordedOffset() >= 0)) {
                own.entry.recorded(isRecorded ? image.nextOffset() - 1 : -1);
                changed.add(own.entry.name());
            }
        }
        changes = self == null ? List.of() : differences(self);
        sentNs.keySet().retainAll(Set.copyOf(changes));
        return changed;
    }

    private List<Change> differences(Broker self) {
        List<Change> found = new ArrayList<>();
        // Not forEach: the persistent map would first copy itself into a set of entries.
        for (String name : self.entries().keySet()) {
            Current own = current.get(name);
            if (own == null || !isRecorded(own, self.entries())) {
                long id = Objects.requireNonNull(self.entries().get(name));
                found.add(
                        new Change(EntryRef.newBuilder().setName(name).setId(id).build(), false));
            }
        }
        for (Current own : current.values()) {
            if (!own.isClosed && !isRecorded(own, self.entries()) && self.isUnfenced()) {
                found.add(new Change(own.entry.ref(), true));
            }
        }
        return found;
    }

    public void refused(EntryRefusal refusal) {
        Current own = current.get(refusal.getEntry().getName());
        if (own != null && own.entry.ref().equals(refusal.getEntry()) && own.entry.recordedOffset() < 0) {
            if (own.entry.refusal().isEmpty()) {
                LOG.error("{} The entry is retried until it is closed.", refusal.getMessage());
            }
            own.entry.refused(refusal.getMessage());
        }
    }

    /** Forgets the closed entries that get no further call, and lets their successors begin. Returns true if there were any. */
    public boolean retire(Predicate<Partition> hasReplica) {
        boolean hasRetired = !closing.isEmpty() && closing.removeIf(name -> retire(name, hasReplica));
        isOutdated |= hasRetired;
        return hasRetired;
    }

    private boolean retire(String name, Predicate<Partition> hasReplica) {
        Current own = Objects.requireNonNull(current.get(name));
        if (own.partitions.stream().anyMatch(hasReplica)) {
            return false;
        }
        own.partitions.forEach(entries::detach);
        current.remove(name);
        if (own.next != null) {
            enter(own.next);
        }
        return true;
    }

    boolean hasUnsent() {
        return sentNs.size() < changes.size();
    }

    void repeatAll() {
        sentNs.clear();
    }

    void fill(Heartbeat.Builder heartbeat, long nowNs) {
        for (Change change : changes) {
            Long lastNs = sentNs.get(change);
            if (lastNs != null && nowNs - lastNs < REPEAT_AFTER_NS) {
                continue;
            }
            sentNs.put(change, nowNs);
            if (change.enters()) {
                heartbeat.addEnteredElections(change.entry());
            } else {
                heartbeat.addLeftElections(change.entry());
            }
        }
    }
}
