package io.muster.quorum.leadership;

import io.muster.logging.SafeLogger;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.wire.QuorumMembers;
import io.muster.quorum.wire.RatisIds;
import io.muster.task.Alarm;
import io.muster.task.PauseDetector;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership when this leader's disk is behind the disks of the others ({@link DiskWatch}). Ratis 3.3
 * commits only what the leader itself has on disk. So a leader with a slow or hung disk commits nothing, and no
 * broker could be replaced. The transfer does not need this voter's disk. Thread-safe.
 */
public final class DiskHandover {
    static final long BUSY_INTERVAL_MS = 25;
    /** Only for the entry of a voter change, which Ratis appends by itself. */
    private static final long IDLE_INTERVAL_MS = 2_000;
    /** The log is idle after this time without a write. */
    private static final long IDLE_AFTER_NS = 1_000_000_000;

    private static final SafeLogger LOG = SafeLogger.of(DiskHandover.class);
    /** The shortest time between two transfers, so that leadership does not keep moving if disks are slow in turn. */
    private static final long PAUSE_MS = 10_000;
    /** A follower that has been silent for this long is not a candidate for the transfer. */
    private static final long SILENT_MS_MAX = 2_000;

    private final int nodeId;
    private final QuorumMembers members;
    private final long patienceMs;
    private final RaftServer server;
    private final RaftServer.Division division;
    private final DiskWatch disk;
    private volatile @Nullable Alarm check;
    private boolean leads;
    private boolean underWay;
    private long lastFlushedIndex;
    private volatile long busyNs = System.nanoTime();
    private @Nullable Long notBeforeNs;
    /** The voter that did not accept the last transfer; -1 for none. */
    private int refusedBy = -1;

    public DiskHandover(
            QuorumMembers members, QuorumSettings settings, RaftServer server, RaftServer.Division division) {
        this.nodeId = RatisIds.nodeId(members.self());
        this.members = members;
        this.patienceMs = settings.slowDiskMs();
        this.server = server;
        this.division = division;
        this.disk = new DiskWatch(TimeUnit.MILLISECONDS.toNanos(patienceMs), PauseDetector.DEFAULT_THRESHOLD_NS);
    }

    /** Checks on the thread of {@code executor} until that is shut down. */
    public void start(ScheduledExecutorService executor) {
        check = new Alarm(executor, "the disk check", this::look);
        expectWrite();
    }

    /** This voter is about to append an entry, or was elected. Never blocks. */
    public void expectWrite() {
        busyNs = System.nanoTime();
        scheduleCheck();
    }

    private void scheduleCheck() {
        Alarm alarm = check;
        if (alarm != null) {
            alarm.within(System.nanoTime() - busyNs < IDLE_AFTER_NS ? BUSY_INTERVAL_MS : IDLE_INTERVAL_MS);
        }
    }

    private void look() {
        try {
            RaftLog log = division.getRaftLog();
            long flushed = log.getFlushIndex();
            long last = log.getNextIndex() - 1;
            // Listing the followers is expensive, and they matter only while an entry waits for this disk.
            look(flushed, last, flushed < last ? Follower.allOf(division.getInfo()) : List.of(), System.nanoTime());
        } catch (RuntimeException e) {
            LOG.debug("Disk check failed, will retry: {}", e.toString());
        } finally {
            scheduleCheck();
        }
    }

    synchronized void look(long flushedIndex, long lastIndex, List<Follower> followers, long nowNs) {
        if (!division.getInfo().isLeader()) {
            leads = false;
            return;
        }
        if (!leads) {
            leads = true;
            disk.forget();
        }
        if (lastIndex != lastFlushedIndex) {
            busyNs = nowNs;
        }
        lastFlushedIndex = flushedIndex;
        boolean behind = disk.isBehind(flushedIndex, lastIndex, onOtherDisks(followers, members.majority()), nowNs);
        if (!behind || underWay || (notBeforeNs != null && nowNs - notBeforeNs < 0)) {
            return;
        }
        List<Follower> willing = followers.stream()
                .filter(follower -> follower.matchIndex() > flushedIndex && follower.silentMs() < SILENT_MS_MAX)
                .toList();
        Follower target = Handover.best(
                        willing.size() == 1
                                ? willing
                                : willing.stream()
                                        .filter(follower -> follower.nodeId() != refusedBy)
                                        .toList())
                .orElse(null);
        if (target == null) {
            return;
        }
        LOG.warn(
                "Voter {} transfers leadership to voter {}: a disk write that the other voters have completed has been "
                        + "pending here for {} ms, so nothing can be committed. Check the disk of this voter.",
                nodeId,
                target.nodeId(),
                patienceMs);
        hand(target, nowNs);
    }

    private void hand(Follower target, long nowNs) {
        underWay = true;
        CompletionStage<Boolean> handed = Handover.to(server, division, target, 2 * patienceMs);
        var unused = handed.whenComplete((done, error) -> {
            synchronized (this) {
                underWay = false;
                boolean taken = error == null && done;
                refusedBy = taken ? -1 : target.nodeId();
                notBeforeNs = taken ? Long.valueOf(nowNs + TimeUnit.MILLISECONDS.toNanos(PAUSE_MS)) : null;
            }
        });
    }

    /** The last index that enough followers for a majority have on disk; -1 if there are too few. */
    static long onOtherDisks(List<Follower> followers, int majority) {
        return followers.size() < majority
                ? -1
                : followers.stream()
                        .map(Follower::matchIndex)
                        .sorted(Comparator.reverseOrder())
                        .toList()
                        .get(majority - 1);
    }
}
