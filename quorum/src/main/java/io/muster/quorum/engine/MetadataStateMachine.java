package io.muster.quorum.engine;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.LogEntry;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.InvariantViolation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.NodeRemovedException;
import io.muster.metadata.log.Leadership;
import io.muster.metadata.log.LogListener;
import io.muster.metadata.log.Replica;
import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.quorum.durability.MembershipRules;
import io.muster.quorum.durability.OwnProgress;
import io.muster.quorum.files.DiskFailure;
import io.muster.quorum.files.WayBack;
import io.muster.quorum.wire.ProtobufBridge;
import io.muster.quorum.wire.QuorumMembers;
import io.muster.quorum.wire.RatisIds;
import io.muster.quorum.wire.RatisReflection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that Ratis calls. It applies committed entries through {@link Replica}, on Ratis's single updater
 * thread, and translates Ratis's notifications into those of {@link LogListener}.
 *
 * <p>No method may throw before the append: in Ratis, that leaks permits or costs leadership. Applying fails for only
 * one reason: the log holds an entry that this version cannot apply. Then no later entry is applied and the process
 * must end.
 */
final class MetadataStateMachine extends BaseStateMachine {
    /** The replies to an append: the entry was applied, or it was a no-op. */
    static final ByteString COUNTED = ByteString.copyFrom(new byte[] {1});

    private static final ByteString IGNORED = ByteString.copyFrom(new byte[] {0});
    private static final SafeLogger LOG = SafeLogger.of(MetadataStateMachine.class);

    private static final String REMOVED = "This voter was removed from the quorum. " + WayBack.AS_BROKER;
    private static final String NOT_A_VOTER =
            "Ratis closed the log of this node, which was removed from the quorum or never added. " + WayBack.AS_BROKER;

    private final SnapshotStore store;
    private final LogListener listener;
    private final Failure failure;
    private final QuorumMembers members;
    private final MembershipRules rules;
    private final SnapshotWriter snapshots;
    private final LogCompaction compaction;
    private final LeadershipNotices leadership;
    private final OwnProgress own;
    private final VoterViews views;

    /** The configuration that was stored with the snapshot to load next. */
    private volatile @Nullable LogEntryProto snapshotConfiguration;

    /** False while this voter waits to be added. */
    private volatile boolean wasMember;

    private final LongConsumer onCommitted;
    private final Runnable onElected;
    private final Runnable onApplied;
    private final Replica replica;
    private boolean ignored;
    private long markedLogId = -1;

    /**
     * @param members told of each new configuration
     * @param snapshotThread runs one task at a time
     * @param onCommitted gets the log id on the updater thread: before the first committed entry of this process is applied, and when the
     *     first batch has set it
     * @param onElected run while Ratis holds its lock
     * @param onApplied run on the updater thread after each entry
     */
    MetadataStateMachine(
            SnapshotStore store,
            LogCompaction compaction,
            LogListener listener,
            Failure failure,
            QuorumMembers members,
            MembershipRules rules,
            Executor snapshotThread,
            OwnProgress own,
            VoterViews views,
            LongConsumer onCommitted,
            Runnable onElected,
            Runnable onApplied) {
        this.store = store;
        this.compaction = compaction;
        this.listener = listener;
        this.failure = failure;
        this.members = members;
        this.rules = rules;
        this.wasMember = members.isCommittedVoter();
        this.snapshots = new SnapshotWriter(store, failure, snapshotThread);
        this.leadership = new LeadershipNotices(listener);
        this.own = own;
        this.views = views;
        this.snapshotConfiguration = members.committed().orElse(null);
        this.onCommitted = onCommitted;
        this.onElected = onElected;
        this.onApplied = onApplied;
        this.replica = new Replica(MetadataImage.EMPTY, new NotingIgnored());
    }

    MetadataImage image() {
        return replica.image();
    }

    long viewIndex() {
        return views.viewIndex();
    }

    long leadingTerm() {
        return leadership.leadingTerm();
    }

    // ---- start, loading snapshots

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        super.initialize(server, groupId, storage);
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            store.init(storage);
                            load();
                        },
                        IOException.class);
    }

    @Override
    public DataApi data() {
        return own.truncations();
    }

    @Override
    public void pause() {
        rules.beforeInstallation();
        snapshots.beforeInstallation();
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        snapshotConfiguration = rules.snapshotConfiguration().orElse(null);
        try {
            store.syncReceived();
        } catch (IOException e) {
            failure.report("A snapshot from the leader cannot be written (" + e + "); check the disk.", e);
            throw new UncheckedIOException(e);
        }
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        try {
            store.syncNames();
            store.loadLatestSnapshot();
            load();
            snapshots.afterInstallation();
        } catch (IOException | RuntimeException e) {
            failure.report("A snapshot from the leader cannot be loaded: " + e.getMessage(), e);
            throw e;
        }
        getLifeCycle().transition(LifeCycle.State.STARTING);
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    private void load() throws IOException {
        SingleFileSnapshotInfo latest = store.getLatestSnapshot();
        if (latest == null) {
            return;
        }
        MetadataImage image = SnapshotFile.read(latest.getFile().getPath());
        setLastAppliedTermIndex(latest.getTermIndex());
        snapshots.applied(latest.getTermIndex(), image);
        compaction.beginInterval(latest.getIndex());
        LOG.info("Loaded the snapshot of offset {} (Raft index {})", image.nextOffset(), latest.getIndex());
        views.loaded(latest.getTermIndex(), image, snapshotConfiguration);
        replica.replace(image);
    }

    // ---- writing snapshots

    @Override
    public SnapshotStore getStateMachineStorage() {
        return store;
    }

    private void compact(long appliedIndex, int entryBytes) {
        compaction.purgeBehind(store.getLatestSnapshot(), appliedIndex, this::purge);
        if (compaction.applied(appliedIndex, entryBytes) && snapshots.start()) {
            compaction.beginInterval(appliedIndex);
        }
    }

    /** Ratis logs a failure of the purge itself. The next snapshot repeats it. */
    private void purge(long index) {
        var unused = log().purge(index);
    }

    private RaftLog log() {
        return rules.division().getRaftLog();
    }

    /** Takes a snapshot of the currently applied state; completes with its next offset. */
    CompletableFuture<Long> takeSnapshotNow() {
        return snapshots.takeNow();
    }

    // ---- append and apply

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        TransactionContext.Builder builder =
                TransactionContext.newBuilder().setStateMachine(this).setClientRequest(request);
        if (request.getMessage() instanceof EntryMessage message) {
            return builder.setStateMachineContext(message.entry()).build();
        }
        TransactionContext refused = builder.build();
        refused.setException(new StateMachineException("only this process appends to the metadata log"));
        return refused;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext context) {
        LogEntryProto raftEntry = java.util.Objects.requireNonNull(context.getLogEntry());
        TermIndex at = TermIndex.valueOf(raftEntry);
        ignored = false;
        try {
            markCommitted();
            LogEntry entry = context.getStateMachineContext() instanceof LogEntry known
                    ? known
                    : ProtobufBridge.fromRatis(raftEntry);
            replica.apply(at.getTerm(), entry);
            markCommitted();
        } catch (MusterException | InvariantViolation e) {
            failure.report("The entry at Raft index " + at.getIndex() + " cannot be applied: " + e.getMessage(), e);
            throw e;
        } catch (RuntimeException e) {
            failure.report("The entry at Raft index " + at.getIndex() + " cannot be applied: " + e, e);
            throw e;
        }
        moveTo(at, raftEntry.getSerializedSize());
        return CompletableFuture.completedFuture(Message.valueOf(ignored ? IGNORED : COUNTED));
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        markCommitted();
        moveTo(TermIndex.valueOf(term, index), 0);
    }

    private void markCommitted() {
        long logId = replica.image().logId();
        if (logId != markedLogId) {
            try {
                onCommitted.accept(logId);
            } catch (MusterException e) {
                failure.report("Cannot record that this directory contains committed entries: " + e.getMessage(), e);
                throw e;
            }
            markedLogId = logId;
        }
    }

    private void moveTo(TermIndex at, int entryBytes) {
        views.entryApplied(at);
        updateLastAppliedTermIndex(at);
        snapshots.applied(at, replica.image());
        onApplied.run();
        compact(at.getIndex(), entryBytes);
    }

    // ---- leadership

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        own.verifyConfiguration(LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build());
        if (rules.snapshotConfiguration().isEmpty()) {
            views.configurationApplied(TermIndex.valueOf(term, index), configuration);
        }
        leadership.configured(term);
        members.applied(term, index, configuration);
        if (members.hasSelf() || members.isCommittedVoter()) {
            wasMember = true;
        }
    }

    @Override
    public void notifyLeaderReady() {
        leadership.ready(replica.image());
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        leadership.lost();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
        if (leader.equals(self.getPeerId())) {
            rules.elected();
            leadership.elected();
            onElected.run();
        }
        long term = 0;
        RaftServer server = getServer().getNow(null);
        try {
            term = server == null
                    ? 0
                    : server.getDivision(self.getGroupId()).getInfo().getCurrentTerm();
        } catch (IOException e) {
            LOG.debug("The Raft division does not exist", e);
        }
        listener.onLeaderKnown(new Leadership(term, RatisIds.nodeId(leader), false));
    }

    // ---- failures

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        String sentence = "The Raft log cannot be written (" + cause
                + "). This voter stops, because a disk that failed once is not trusted again. Check the free space "
                + "and the disk, then restart the node.";
        failure.report(sentence, DiskFailure.causeOf(sentence, cause));
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServers) {
        reportClosed("Ratis shut this voter down as " + role.getRole() + "; see the log lines above for the cause.");
    }

    @Override
    public void notifyGroupRemove() {
        failure.report(REMOVED, NodeRemovedException.of(ErrorCode.FAILED_PRECONDITION, REMOVED));
    }

    private void reportClosed(String reason) {
        if (members.hasSelf() || !wasMember) {
            failure.report(members.hasSelf() ? reason : NOT_A_VOTER, null);
        } else {
            notifyGroupRemove();
        }
    }

    @Override
    public void close() {
        if (!failure.isClosing() && !failure.happened()) {
            repeatFailedConfiguration();
        }
        stopEviction();
        reportClosed("Ratis closed the log of this voter unexpectedly; see the log lines above for the cause.");
    }

    /** Ratis closes its log next. It would wait for this thread while it holds the lock that the thread needs. */
    private void stopEviction() {
        try {
            ((AwaitToRun) RatisReflection.part(log(), "cacheEviction")).close();
        } catch (IllegalStateException e) {
            LOG.debug("The Raft log is not open", e);
        }
    }

    /** Ratis closes the division if it cannot store a configuration, and only logs why. Another attempt reports a full disk as one. */
    private void repeatFailedConfiguration() {
        try {
            RaftLog log = log();
            long next = getLastAppliedTermIndex().getIndex() + 1;
            LogEntryProto entry = next <= log.getLastCommittedIndex() ? log.get(next) : null;
            if (entry != null && entry.hasConfigurationEntry()) {
                own.verifyConfiguration(entry);
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("Could not store the next configuration", e);
        }
    }

    /** Forwards all notifications, and remembers whether an entry was a no-op. */
    private final class NotingIgnored implements LogListener {
        @Override
        public void onApplied(Applied applied, long term) {
            views.batchApplied(applied.after());
            listener.onApplied(applied, term);
        }

        @Override
        public void onBarrier(long term, long barrierId) {
            listener.onBarrier(term, barrierId);
        }

        @Override
        public void onIgnored(long term, String why) {
            ignored = true;
            LOG.info("Ignored a log entry of term {}: {}", term, why);
            listener.onIgnored(term, why);
        }

        @Override
        public void onImageReplaced(MetadataImage image) {
            listener.onImageReplaced(image);
        }

        @Override
        public void onLeading(long epoch, MetadataImage image) {
            listener.onLeading(epoch, image);
        }

        @Override
        public void onNotLeading(String why) {
            listener.onNotLeading(why);
        }

        @Override
        public void onLeaderKnown(Leadership leadership) {
            listener.onLeaderKnown(leadership);
        }

        @Override
        public void onFailure(String reason, Throwable cause) {
            failure.report(reason, cause);
        }
    }
}
