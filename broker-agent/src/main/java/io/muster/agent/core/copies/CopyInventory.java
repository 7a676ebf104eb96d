package io.muster.agent.core.copies;

import io.muster.agent.Partition;
import io.muster.agent.core.base.LocalData;
import io.muster.agent.core.base.LogBinding;
import io.muster.agent.core.replica.LocalCopy;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CopyReport.Presence;
import io.muster.rpc.v1.CopyUpdate;
import io.muster.rpc.v1.Registered;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Compares the application's data with the image, and reports the copies that the metadata may be wrong about, each once per change and
 * session. Not thread-safe.
 */
public final class CopyInventory {
    private static final SafeLogger LOG = SafeLogger.of(CopyInventory.class);
    private static final int REPORTS_PER_HEARTBEAT = 5_000;

    private final int me;
    private final LocalData data;
    private final LogBinding logBinding;
    private final ForgottenCopies forgotten;
    /** Data that is kept although the image has no replica here. */
    private final Map<Partition, LocalCopy> unlisted = new HashMap<>();

    private final Set<LocalReplica> awaitingCorrection = new LinkedHashSet<>();
    private final Map<Partition, CopyReport> reports = new LinkedHashMap<>();
    private final Set<Partition> unsent = new LinkedHashSet<>();
    private Registered session = Registered.getDefaultInstance();
    private boolean isAdopted;
    private boolean isExhaustive;

    public CopyInventory(int me, LocalData data, LogBinding logBinding) {
        this.me = me;
        this.data = data;
        this.logBinding = logBinding;
        this.forgotten = new ForgottenCopies(me, data);
        this.isExhaustive = data.isDeclared();
    }

    /** Returns true if the forgotten copies have changed, so that every replica must take a step. */
    public boolean follow(MetadataImage image) {
        return forgotten.follow(image);
    }

    public ForgottenCopies forgotten() {
        return forgotten;
    }

    /** A session begins. */
    public void registered(Registered answer) {
        session = answer;
        unsent.addAll(reports.keySet());
    }

    /** Gives a durable replica its copy, unless it has one. */
    public LocalCopy attach(LocalReplica replica) {
        LocalCopy copy = replica.copy();
        if (copy == null) {
            logBinding.durableReplicaAssigned();
            LocalCopy kept = unlisted.remove(replica.partition());
            forgotten.removeUnlisted(replica.partition());
            copy = kept != null ? kept : new LocalCopy(isExhaustive ? Presence.ABSENT : Presence.UNDECLARED);
            if (forgotten.blocks(replica)) {
                copy.leftOpen(false); // an open log would follow its leader without a prepare, which is what is blocked
            }
            replica.attach(copy);
        }
        return copy;
    }

    /**
     * Compares the declared partitions with the first image that shows this process, and adds the orphans to {@code replicas}. An orphan is
     * dropped, unless it may be the best copy of a partition, or the image is of a later generation or older than it.
     */
    public void adoptStored(Map<Partition, LocalReplica> replicas, long nextOffset) {
        if (isAdopted) {
            return;
        }
        isAdopted = true;
        Set<Long> leaderless = Set.copyOf(session.getLeaderlessResourcesList());
        for (Partition partition : data.stored()) {
            if (!replicas.containsKey(partition)
                    && (!data.dropsOrphans() || leaderless.contains(partition.resourceId()))) {
                LocalCopy copy = new LocalCopy(Presence.STORED);
                keepUnlisted(partition, copy);
                report(partition, named(partition, copy));
            } else {
                LocalReplica replica = replicas.computeIfAbsent(partition, LocalReplica::new);
                replica.foundStored(data.dropsOrphans()
                        && partition.resourceId() < nextOffset
                        && Generation.of(partition.resourceId()) == Generation.of(nextOffset));
                if (replica.target().isDurable()) {
                    attach(replica).declared();
                }
            }
        }
        if (!unlisted.isEmpty() && data.dropsOrphans()) {
            LOG.warn(
                    "Broker {}: orphaned partitions are kept until the next start, because their resources have partitions without a leader: {}",
                    me,
                    unlisted.size());
        }
        findVanished(replicas.values());
        findMissing(replicas.values());
    }

    private void findVanished(Collection<LocalReplica> replicas) {
        List<Partition> created = new ArrayList<>();
        for (LocalReplica replica : replicas) {
            LocalCopy copy = replica.copy();
            if (copy != null) {
                copy.checkVanished(replica.partition(), data.createdFiles());
                if (copy.hasCreatedFiles()) {
                    created.add(replica.partition());
                }
            }
        }
        data.createdFiles().reset(created);
    }

    private void findMissing(Collection<LocalReplica> replicas) {
        for (LocalReplica replica : replicas) {
            LocalCopy copy = replica.copy();
            if (copy != null && copy.checkMissing()) {
                awaitingCorrection.add(replica);
            }
        }
        if (!awaitingCorrection.isEmpty()) {
            LOG.warn(
                    "Broker {}: ready replicas that are not declared as stored must catch up before they lead: {}, such as {}",
                    me,
                    awaitingCorrection.size(),
                    awaitingCorrection.iterator().next().partition());
        }
    }

    /** The quorum was restored or recovered; the replicas have followed the lost log up to {@code offset}. */
    public void logLost(Collection<LocalReplica> replicas, long offset) {
        if (isAdopted) {
            isExhaustive = true;
            replicas.stream().map(LocalReplica::copy).filter(Objects::nonNull).forEach(copy -> copy.logLost(offset));
        }
    }

    /** The replica has taken a step. */
    public void update(LocalReplica replica) {
        LocalCopy copy = replica.copy();
        if (copy == null || !isAdopted) {
            return;
        }
        if (replica.isPrepared()) {
            copy.filesCreated();
        }
        data.createdFiles().set(replica.partition(), copy.hasCreatedFiles());
        if (!copy.awaitsCorrection()) {
            awaitingCorrection.remove(replica);
        }
        boolean isUnlisted = copy.isStored()
                && !replica.isAssigned()
                && (replica.isGone() || replica.target().unconfirmed());
        if (isUnlisted && replica.isGone()) {
            keepUnlisted(replica.partition(), copy);
        }
        if (isUnlisted || (copy.isStored() && forgotten.contains(replica))) {
            report(replica.partition(), named(replica.partition(), copy));
        } else if (copy.isInQuestion()) {
            report(replica.partition(), copy.report(replica.partition()));
        } else if (reports.remove(replica.partition()) != null) {
            unsent.add(replica.partition());
        }
    }

    private void keepUnlisted(Partition partition, LocalCopy copy) {
        unlisted.put(partition, copy);
        forgotten.addUnlisted(partition);
    }

    private static CopyReport named(Partition partition, LocalCopy copy) {
        return copy.report(partition).toBuilder()
                .setResource(partition.resource())
                .build();
    }

    /** The application has declared a failure of a partition that has no replica here. */
    public void unlistedFailed(Partition partition, boolean dataLost) {
        LocalCopy copy = unlisted.get(partition);
        if (copy != null) {
            copy.leftOpen(false);
            if (dataLost) {
                copy.lost();
                forgotten.removeUnlisted(partition);
                report(partition, copy.report(partition));
            }
        }
    }

    public boolean isAdopted() {
        return isAdopted;
    }

    private void report(Partition partition, CopyReport report) {
        if (!report.equals(reports.put(partition, report))) {
            unsent.add(partition);
        }
    }

    /** True while the broker must stay fenced, because it could be elected for a partition whose data it lacks. */
    public boolean awaitsCorrection() {
        return !awaitingCorrection.isEmpty();
    }

    public boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    /** @param offset of the image that all replicas have followed; 0 if some have not */
    public CopyUpdate takeUpdate(long offset) {
        CopyUpdate.Builder update =
                CopyUpdate.newBuilder().setExhaustive(isExhaustive).setOtherLogDir(forgotten.mayBeOfOtherLog());
        Iterator<Partition> next = unsent.iterator();
        while (next.hasNext() && update.getReportsCount() < REPORTS_PER_HEARTBEAT) {
            Partition partition = next.next();
            next.remove();
            CopyReport report = reports.get(partition);
            update.addReports(
                    report != null
                            ? report
                            : CopyReport.newBuilder()
                                    .setResourceId(partition.resourceId())
                                    .setPartition(partition.number())
                                    .build());
        }
        return update.setOffset(unsent.isEmpty() ? offset : 0).build();
    }
}
