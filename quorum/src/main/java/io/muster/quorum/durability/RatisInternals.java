package io.muster.quorum.durability;

import static io.muster.quorum.wire.RatisReflection.call;
import static io.muster.quorum.wire.RatisReflection.field;
import static io.muster.quorum.wire.RatisReflection.forward;
import static io.muster.quorum.wire.RatisReflection.method;
import static io.muster.quorum.wire.RatisReflection.part;
import static io.muster.quorum.wire.RatisReflection.proxy;
import static io.muster.quorum.wire.RatisReflection.read;
import static io.muster.quorum.wire.RatisReflection.type;
import static io.muster.quorum.wire.RatisReflection.write;
import static java.util.Objects.requireNonNull;

import io.muster.error.MusterException;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MemoizedSupplier;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * The private parts of a Ratis 3.3 division that elections and membership rules need. All are looked up in the constructor, so that another
 * version of Ratis fails at startup and not during a voter change. Callers hold the division's monitor, as Ratis does, except to
 * commit, to read configurations and to stop the timer.
 */
final class RatisInternals {
    private final Class<?> serverType = type("RaftServerImpl");
    private final Class<?> stateType = type("ServerState");
    private final Class<?> followerType = type("FollowerState");
    private final Class<?> electionType = type("LeaderElection");
    private final Class<?> candidateType = type("LeaderElection$ServerInterface");

    private final Method changeToFollower = method(
            serverType,
            "changeToFollower",
            long.class,
            boolean.class,
            boolean.class,
            Object.class,
            AtomicBoolean.class);
    private final Method setLeader = method(stateType, "setLeader", RaftPeerId.class, Object.class);
    private final Method setRaftConf = method(stateType, "setRaftConf", RaftConfiguration.class);
    private final Method updateConfiguration = method(stateType, "updateConfiguration", List.class);
    private final Method getLastEntry = method(stateType, "getLastEntry");
    private final Method updateCommitIndex =
            method(stateType, "updateCommitIndex", long.class, long.class, boolean.class);
    private final Method newCandidate = method(candidateType, "get", serverType);
    private final Class<?> phaseType = type("LeaderElection$Phase");
    private final Object electionPhase = requireNonNull(read(field(phaseType, "ELECTION"), phaseType));
    private final Method initElection = method(candidateType, "initElection", phaseType);
    private final Method requestVote = method(candidateType, "requestVote", RequestVoteRequestProto.class);
    private final Method newElection = method(electionType, "newInstance", candidateType, boolean.class);
    private final Method startElection = method(electionType, "start");
    private final Method appendConfiguration = method(RaftLog.class, "append", long.class, RaftConfiguration.class);
    private final Method changeToCandidate = method(serverType, "changeToCandidate", boolean.class);
    private final Method changeToLeader = method(candidateType, "changeToLeader");
    private final Method rejected = method(candidateType, "rejected", long.class, type("LeaderElection$ResultAndTerm"));
    private final Method randomTimeout = method(serverType, "getRandomElectionTimeout");
    private final Method stopTimer = method(followerType, "stopRunning");
    private final Method lastContact = method(followerType, "getLastRpcTime");
    private final Method writesInProgress = method(followerType, "getOutstandingOp");
    private final Field followerReason = field(followerType, "reason");
    private final Field electionEnd = field(electionType, "stopped");
    private final Field votedFor = field(stateType, "votedFor");
    private final Field currentTerm = field(stateType, "currentTerm");
    private final Field logSupplier = field(stateType, "log");
    private final Field logStorage = field(SegmentedRaftLog.class, "storage");
    private final Field electionVoters = field(type("LeaderElection$ConfAndTerm"), "conf");
    private final Field leaderLog = field(type("LeaderStateImpl"), "raftLog");
    private final Field oldVoters = field(type("RaftConfigurationImpl"), "oldConf");

    private final RaftServer.Division division;
    private final Object state;
    private final LifeCycle lifeCycle;
    private final AtomicBoolean isPaused;
    private final AtomicReference<@Nullable Object> election;
    private final AtomicReference<@Nullable Object> leader;
    private final AtomicReference<@Nullable Object> follower;
    private final Object configurationManager;
    private final NavigableMap<Long, RaftConfiguration> configurations;

    /** @throws MusterException FAILED_PRECONDITION if this version of Ratis lacks a member */
    @SuppressWarnings("unchecked")
    RatisInternals(RaftServer.Division division) {
        this.division = division;
        this.state = part(division, "state");
        this.lifeCycle = (LifeCycle) part(division, "lifeCycle");
        Object role = part(division, "role");
        this.isPaused = (AtomicBoolean) part(role, "pauseLeaderElection");
        this.election = (AtomicReference<@Nullable Object>) part(role, "leaderElection");
        this.leader = (AtomicReference<@Nullable Object>) part(role, "leaderState");
        this.follower = (AtomicReference<@Nullable Object>) part(role, "followerState");
        this.configurationManager = part(state, "configurationManager");
        this.configurations = (NavigableMap<Long, RaftConfiguration>) part(configurationManager, "configurations");
        // Generates the proxy class now, and not during the first failover.
        var unused = proxy(candidateType, (self, method, args) -> null);
    }

    RaftServer.Division division() {
        return division;
    }

    /** Makes Ratis store its term and vote in {@code file}. Must be called before the division starts, which opens the log. */
    void storeTermIn(RaftStorageMetadataFile file) {
        Object reverting = proxy(RaftStorageMetadataFile.class, (unused, method, args) -> {
            try {
                return forward(method, file, args);
            } catch (IOException e) {
                revertTo(file.getMetadata());
                throw e;
            }
        });
        Supplier<?> opening = (Supplier<?>) requireNonNull(read(logSupplier, state));
        write(logSupplier, state, MemoizedSupplier.valueOf(() -> {
            Object log = requireNonNull(opening.get());
            Object storage = requireNonNull(read(logStorage, log));
            write(
                    logStorage,
                    log,
                    proxy(
                            RaftStorage.class,
                            (unused, method, args) -> method.getReturnType() == RaftStorageMetadataFile.class
                                    ? reverting
                                    : forward(method, storage, args)));
            return log;
        }));
    }

    /** Ratis changes its term and vote before it stores them, and would act on them with the next message although the write failed. */
    private void revertTo(RaftStorageMetadata stored) {
        synchronized (division) {
            ((AtomicLong) requireNonNull(read(currentTerm, state))).set(stored.getTerm());
            write(votedFor, state, stored.getVotedFor());
            if (division.getInfo().isCandidate()) {
                becomeFollower(stored.getTerm()); // a candidate whose election has failed never starts another
            }
        }
    }

    /** Starts answering vote requests and starts the election timer, unless Ratis has done so. */
    void finishStart() {
        if (lifeCycle.compareAndTransition(LifeCycle.State.STARTING, LifeCycle.State.RUNNING)) {
            becomeFollower(division.getInfo().getCurrentTerm());
        }
    }

    /** From now on, a follower that Ratis makes a candidate stays idle until {@link #campaign}. */
    void pauseElections() {
        isPaused.set(true);
    }

    /** Ends the timer thread that Ratis starts whenever a voter becomes a follower. Its record of contacts stays in use. */
    Optional<FollowerStatus> stopTimer() {
        Object timer = follower.get();
        if (timer == null) {
            return Optional.empty();
        }
        call(stopTimer, timer);
        return Optional.of(new FollowerStatus(
                (Timestamp) requireNonNull(call(lastContact, timer)),
                (int) requireNonNull(call(writesInProgress, timer)) > 0,
                String.valueOf(read(followerReason, timer)).startsWith("candidate:") && votedFor() == null));
    }

    long randomTimeoutMs() {
        return ((TimeDuration) requireNonNull(call(randomTimeout, division))).toLong(TimeUnit.MILLISECONDS);
    }

    void becomeIdleCandidate() {
        call(changeToCandidate, division, false);
    }

    boolean isIdleCandidate() {
        return division.getInfo().isAlive() && division.getInfo().isCandidate() && election.get() == null;
    }

    void forgetLeader() {
        call(setLeader, state, null, "election timeout");
    }

    /**
     * Starts Ratis's election on an idle candidate.
     *
     * @param voters whose votes count; its current voters must include this one
     * @param skipsPreVote raises the term at once, so that a heartbeat of the present leader cannot end the election. It applies only to the
     *     first round, so an isolated voter does not keep raising its term
     * @param provesRemoval whether the failure of a vote request is a reason to shut the division down
     */
    void campaign(RaftConfiguration voters, boolean skipsPreVote, Predicate<Throwable> provesRemoval) {
        Object candidate = requireNonNull(call(newCandidate, null, division));
        AtomicReference<@Nullable Object> own = new AtomicReference<>();
        AtomicReference<@Nullable Object> firstRound = new AtomicReference<>();
        if (skipsPreVote) {
            try {
                firstRound.set(call(initElection, candidate, electionPhase));
            } catch (IllegalStateException termNotStored) {
                return; // it is a follower again, and DurableTerm has logged why
            }
        }
        Object adapted = proxy(candidateType, (unused, method, args) -> {
            try {
                if (!List.of(initElection, changeToLeader, rejected).contains(method)) {
                    return forward(method, candidate, args);
                }
                // Ratis locks this proxy instead of the division, so an election that has ended could still change the
                // term.
                synchronized (division) {
                    if (!requireNonNull(own.get()).equals(election.get())) {
                        throw new CancellationException("the election has ended");
                    }
                    if (!method.equals(initElection)) {
                        return forward(method, candidate, args);
                    }
                    Object begun = args[0].equals(electionPhase) ? firstRound.getAndSet(null) : null;
                    Object round = begun != null ? begun : requireNonNull(forward(method, candidate, args));
                    write(electionVoters, round, firstRound.get() != null ? onlySelf() : voters);
                    return round;
                }
            } catch (RuntimeException e) {
                if (method.equals(requestVote) && provesRemoval.test(e)) {
                    return RequestVoteReplyProto.newBuilder()
                            .setServerReply(RaftRpcReplyProto.newBuilder()
                                    .setReplyId(((RequestVoteRequestProto) args[0])
                                            .getServerRequest()
                                            .getReplyId()))
                            .setShouldShutdown(true)
                            .build();
                }
                throw e;
            }
        });
        Object started = call(newElection, null, adapted, false);
        // Ratis delays its reply to another candidate or a leader until this completes, which a silent voter can
        // prevent.
        ((CompletableFuture<?>) requireNonNull(read(electionEnd, requireNonNull(started)))).complete(null);
        own.set(started);
        election.set(started);
        call(startElection, started);
    }

    private RaftConfiguration onlySelf() {
        return ServerImplUtils.newRaftConfiguration(List.of(division.getPeer()), List.of(), 0, List.of(), List.of());
    }

    /** Gives the first entry of a leader that has not started yet the old voters of {@code joint}. */
    void beginTermWith(RaftConfiguration joint) {
        Object elected = requireNonNull(leader.get());
        RaftLog log = division.getRaftLog();
        write(leaderLog, elected, proxy(RaftLog.class, (unused, method, args) -> {
            if (method.equals(appendConfiguration)) {
                write(leaderLog, elected, log);
                write(oldVoters, args[1], read(oldVoters, joint));
            }
            return forward(method, log, args);
        }));
    }

    /** The end of the log, or of the snapshot if the log is empty. */
    TermIndex lastEntry() {
        return call(getLastEntry, state) instanceof TermIndex last ? last : TermIndex.INITIAL_VALUE;
    }

    /** The vote in the current term. */
    @Nullable
    RaftPeerId votedFor() {
        return (RaftPeerId) read(votedFor, state);
    }

    /** Becomes a follower in {@code term}, and stores the term and the vote. Returns false, and keeps the previous ones, if that fails. */
    boolean vote(RaftPeerId candidate, long term) {
        becomeFollower(term);
        write(votedFor, state, candidate);
        try {
            division.getRaftLog().persistMetadata(RaftStorageMetadata.valueOf(term, candidate));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Raises the commit index towards {@code index}, as a leader's message does, and returns the result. */
    long commit(long index) {
        call(updateCommitIndex, state, index, division.getInfo().getCurrentTerm(), false);
        return division.getRaftLog().getLastCommittedIndex();
    }

    private void becomeFollower(long term) {
        call(changeToFollower, division, term, true, false, "membership rules", new AtomicBoolean());
    }

    /** The stored configuration and those of the log, if their index is higher. Never waits for I/O. */
    List<RaftConfiguration> configurationsAfter(long index) {
        synchronized (configurationManager) {
            return List.copyOf(configurations.tailMap(index, false).values());
        }
    }

    /** Puts a configuration in effect, in place of those from its index on. */
    void replaceConfigurations(LogEntryProto entry) {
        call(updateConfiguration, state, List.of(entry));
    }

    /** Adds a configuration unless one with its index is known. The one with the highest index is in effect. */
    void addConfiguration(LogEntryProto entry) {
        synchronized (configurationManager) {
            if (configurations.containsKey(entry.getIndex())) {
                return;
            }
        }
        call(setRaftConf, state, LogProtoUtils.toRaftConfiguration(entry));
    }
}
