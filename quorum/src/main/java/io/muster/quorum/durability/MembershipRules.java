package io.muster.quorum.durability;

import static java.util.Objects.requireNonNull;

import io.muster.quorum.wire.QuorumMembers;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.Nullable;

/**
 * Raft's rules for a voter change (Ongaro's dissertation, chapter 4), where Ratis 3.3 departs from them. A change writes a joint
 * configuration, which needs a majority of both the old and the new voters, and then the final one. Thread-safe.
 *
 * <ul>
 * <li>A voter answers vote requests whatever its own configuration says. Only the candidate's configuration decides which votes count.
 * <li>A voter campaigns until its removal is committed, because it may have the longest log. Ratis would shut it down instead. Its
 * own elections are always paused, and {@link #campaign} starts them.
 * <li>A leader that is elected in a joint configuration commits that first. Ratis would write the final one at once, and disjoint
 * majorities of the old and the new voters could then both commit.
 * <li>The newest configuration in the log is in effect ({@link LogConfigurations}).
 * </ul>
 */
public final class MembershipRules {
    private final QuorumMembers members;

    private final StepLock steps = new StepLock();

    private volatile @Nullable RatisInternals internals;
    private volatile @Nullable SnapshotOverlap overlap;

    /** The message that Ratis is handling, if it affects configurations. Guarded by {@link #steps}. */
    private @Nullable Object arriving;

    /** The configurations that Ratis may forget while it handles that message. Guarded by this object's monitor. */
    private List<RaftConfiguration> retained = List.of();

    public MembershipRules(QuorumMembers members) {
        this.members = members;
    }

    /** Must be called before the division starts. */
    public void attach(RaftServer.Division division, OwnProgress own) {
        internals = new RatisInternals(division);
        overlap = new SnapshotOverlap(ratis(), own);
        ratis().storeTermIn(own.term());
        ratis().pauseElections();
    }

    StepLock steps() {
        return steps;
    }

    /** Must be called when the division has started. */
    public void start() {
        synchronized (division()) {
            ratis().finishStart();
        }
    }

    /** This voter has won an election, and has not written its first entry yet. */
    public void elected() {
        RaftConfiguration now = division().getRaftConf();
        if (!now.getPreviousPeers().isEmpty()) {
            ratis().beginTermWith(now);
        }
    }

    /** Stops Ratis's own election timer, and returns the state on which it rests. Empty unless this voter is a follower. Never blocks. */
    public Optional<FollowerStatus> takeOverTimer() {
        return ratis().stopTimer();
    }

    /** A random election timeout, which is shorter before the first election of this process. */
    public long randomTimeoutMs() {
        return ratis().randomTimeoutMs();
    }

    /** Lets this voter grant pre-votes, until it hears from a leader again. The condition is checked under Ratis's lock. */
    public void forgetLeader(BooleanSupplier condition) {
        synchronized (division()) {
            if (condition.getAsBoolean()) {
                ratis().forgetLeader();
            }
        }
    }

    /**
     * Starts an election, unless one is in progress or this voter must not campaign. Returns whether it did.
     *
     * @param isDue whether a follower should become a candidate; checked under Ratis's lock
     */
    public boolean campaign(boolean skipsPreVote, BooleanSupplier isDue) {
        return steps.tryRun(() -> {
            synchronized (division()) {
                if (division().getInfo().isAlive() && division().getInfo().isFollower() && isDue.getAsBoolean()) {
                    ratis().becomeIdleCandidate();
                }
                if (!ratis().isIdleCandidate()) {
                    return false;
                }
                ratis().forgetLeader();
                startElection(division().getRaftConf(), skipsPreVote);
                return !ratis().isIdleCandidate();
            }
        });
    }

    /** Lets Ratis handle a leader's request to take over, and starts the election if Ratis accepts it. The caller holds the step lock. */
    void succeed(Runnable handler) {
        synchronized (division()) {
            boolean wasFollower = division().getInfo().isFollower();
            handler.run();
            if (wasFollower) {
                campaign(true, () -> false);
            }
        }
    }

    private void startElection(RaftConfiguration now, boolean skipsPreVote) {
        if (isCurrent(members.self())) {
            ratis().campaign(now, skipsPreVote, failure -> false);
            return;
        }
        // Ratis requires the candidate among the current voters. The halves of a joint configuration are
        // interchangeable in an election, and a half with only the candidate adds no condition.
        List<RaftPeer> ownHalf;
        if (now.getPeer(members.self()) != null) {
            ownHalf = List.copyOf(now.getPreviousPeers());
        } else if (isRemovalUncommitted(now)) {
            ownHalf = List.of(division().getPeer());
        } else {
            return;
        }
        long index = now.getLogEntryIndex();
        ratis().campaign(
                        ServerImplUtils.newRaftConfiguration(
                                ownHalf, List.of(), index, List.copyOf(now.getCurrentPeers()), List.of()),
                        false,
                        failure -> RemovalProof.indexIn(failure) >= index);
    }

    private boolean isRemovalUncommitted(RaftConfiguration now) {
        return now.getPreviousPeers().isEmpty()
                && ratis().configurationsAfter(members.settled().sinceIndex() - 1).stream()
                        .anyMatch(known -> known.getPeer(members.self()) != null);
    }

    private boolean isCurrent(RaftPeerId voter) {
        return division().getRaftConf().getCurrentPeers().stream()
                .anyMatch(peer -> peer.getId().equals(voter));
    }

    /**
     * Whether this is a vote request that Ratis would reject because of its configuration, although the quorum may depend on it. The
     * candidate's log must be newer: with an equal log this voter can be elected itself, and a removed voter's log is older.
     */
    boolean decides(Object message) {
        if (!(message instanceof RequestVoteRequestProto vote)) {
            return false;
        }
        RaftRpcRequestProto header = vote.getServerRequest();
        TermIndex end = TermIndex.valueOf(vote.getCandidateLastEntry());
        return !isCurrent(RaftPeerId.valueOf(header.getRequestorId()))
                && isOfThisGroup(header)
                && division().getInfo().getLifeCycleState().isRunning()
                && !members.all().isEmpty()
                && !members.hasOtherLeaderThan(header.getRequestorId())
                && end.getTerm() > 0
                && end.compareTo(ratis().lastEntry()) > 0;
    }

    boolean isOfThisGroup(RaftRpcRequestProto header) {
        return header.getRaftGroupId()
                .getId()
                .equals(division().getMemberId().getGroupId().toByteString());
    }

    /** The trailers with which a request is refused. */
    Metadata trailersFor(@Nullable RaftRpcRequestProto header) {
        return header != null && isOfThisGroup(header)
                ? RemovalProof.trailers(members.settled(), header.getRequestorId())
                : new Metadata();
    }

    /** The reply, or null if the decision is left to Ratis. */
    @Nullable
    RequestVoteReplyProto answer(RequestVoteRequestProto vote) {
        RaftRpcRequestProto header = vote.getServerRequest();
        RaftPeerId candidate = RaftPeerId.valueOf(header.getRequestorId());
        // Ratis's handler has the same hook, so that a test's network faults apply to all votes.
        CodeInjectionForTesting.execute("RaftServerImpl.requestVote", members.self(), candidate, vote);
        synchronized (division()) {
            if (!decides(vote)) {
                return null;
            }
            boolean isGranted = vote.getPreVote() || castVote(candidate, vote.getCandidateTerm());
            return RequestVoteReplyProto.newBuilder()
                    .setServerReply(RaftRpcReplyProto.newBuilder()
                            .setRequestorId(header.getRequestorId())
                            .setReplyId(header.getReplyId())
                            .setRaftGroupId(header.getRaftGroupId())
                            .setCallId(header.getCallId())
                            .setSuccess(isGranted))
                    .setTerm(division().getInfo().getCurrentTerm())
                    .setLastEntry(ratis().lastEntry().toProto())
                    .build();
        }
    }

    private boolean castVote(RaftPeerId candidate, long term) {
        long current = division().getInfo().getCurrentTerm();
        RaftPeerId earlier = ratis().votedFor();
        if (term < current || (term == current && earlier != null && !earlier.equals(candidate))) {
            return false;
        }
        return ratis().vote(candidate, term);
    }

    /** Lets Ratis handle entries or a snapshot, and makes its configuration match the log again. The caller holds the step lock. */
    void receive(Object message, Consumer<Object> handler) {
        var configurations = new LogConfigurations(ratis(), members);
        try {
            if (message instanceof InstallSnapshotRequestProto chunk && isOfThisGroup(chunk.getServerRequest())) {
                requireNonNull(overlap)
                        .beforeChunk(TermIndex.valueOf(chunk.getSnapshotChunk().getTermIndex()));
            }
            Object checked = configurations.withoutStaleConfiguration(message);
            OptionalLong from = configurations.firstAffectedBy(checked);
            if (from.isEmpty()) {
                handler.accept(checked);
                return;
            }
            arriving = checked;
            retain(Stream.concat(configurationsAfter(-1).stream(), LogConfigurations.in(checked))
                    .toList());
            handler.accept(LogConfigurations.withoutConfiguration(checked));
            synchronized (division()) {
                configurations.restoreFrom(from.getAsLong());
            }
            retain(List.of());
        } finally {
            arriving = null;
            requireNonNull(overlap).afterMessage();
        }
    }

    private synchronized void retain(List<RaftConfiguration> configurations) {
        retained = configurations;
    }

    /**
     * Every configuration after {@code index} that this voter may have acknowledged. While a leader's message is handled, the result also
     * has those that the message adds or removes. Never waits for I/O.
     */
    public synchronized List<RaftConfiguration> configurationsAfter(long index) {
        List<RaftConfiguration> known = ratis().configurationsAfter(index);
        return retained.isEmpty()
                ? known
                : Stream.concat(retained.stream().filter(one -> one.getLogEntryIndex() > index), known.stream())
                        .toList();
    }

    /** The configuration of the snapshot chunk that the calling thread is handling, if any. */
    public Optional<LogEntryProto> snapshotConfiguration() {
        return steps.isHeld() && arriving instanceof InstallSnapshotRequestProto chunk
                ? Optional.of(chunk.getLastRaftConfigurationLogEntryProto())
                : Optional.empty();
    }

    /** Ratis has received a whole snapshot from the current leader, and is about to replace the log with it. */
    public void beforeInstallation() {
        requireNonNull(overlap).beforeInstallation(snapshotConfiguration());
        snapshotConfiguration().ifPresent(new LogConfigurations(ratis(), members)::adopt);
    }

    private RatisInternals ratis() {
        return requireNonNull(internals);
    }

    /** Available after {@link #attach}. */
    public RaftServer.Division division() {
        return ratis().division();
    }
}
