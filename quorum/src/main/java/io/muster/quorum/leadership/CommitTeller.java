package io.muster.quorum.leadership;

import io.muster.quorum.wire.RaftLoops;
import io.muster.quorum.wire.RatisReflection;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Lets a leader announce a commit to its followers at once, and send to them at fixed intervals when it is idle.
 *
 * <p>In Raft a follower learns that an entry is committed with the leader's next message. With Ratis 3.3 that is the next entry, or
 * the next heartbeat: up to half an election timeout later. A broker that reads from that follower, and must release a
 * partition or take one over, waits just as long. So when the leader has applied an entry and has nothing else to send,
 * it sends an empty append with the commit index. This needs no log entry and no fsync. There is at most one for each
 * follower and commit, and none while entries flow, because they carry the commit index anyway. During a
 * {@link CreationSeries} it waits up to {@link LeaderAppender#SERIES_WAIT_MS} for the next entry.
 *
 * <p>Normally an idle leader is silent for half an election timeout. Here it is silent for at most {@link
 * io.muster.quorum.QuorumSettings#appendIntervalMs} while the follower replies, and it reconnects at once
 * when a stream fails, because followers take a closed connection for a sign of death. Thread-safe.
 */
public final class CommitTeller {
    /** The latest appender for each follower. Appenders of an earlier leadership do nothing until they are replaced. */
    private final Map<RaftPeerId, LeaderAppender> appenders = new ConcurrentHashMap<>();

    private final StagingGate staging = new StagingGate();
    private final CreationSeries series = new CreationSeries();
    private final AppendTimeouts timeouts = new AppendTimeouts(System::nanoTime);

    /** Looked up here, so that another version of Ratis fails the start and not the first election. */
    private final Field scheduler = RatisReflection.field(GrpcLogAppender.class, "scheduler");

    private final Field caughtUp = RatisReflection.field(RatisReflection.type("FollowerInfoImpl"), "caughtUp");

    private final Field cachedFollowers =
            RatisReflection.field(RatisReflection.type("LeaderStateImpl$FollowerInfoMap"), "followerInfos");

    private final long intervalMs;
    private final LongSupplier logId;

    private final Supplier<Optional<LogEntryProto>> committedVoters;

    /**
     * @param intervalMs the longest silence of a leader
     * @param committedVoters the last applied configuration
     * @param logId that of this voter's image
     */
    public CommitTeller(long intervalMs, Supplier<Optional<LogEntryProto>> committedVoters, LongSupplier logId) {
        this.logId = logId;
        this.committedVoters = committedVoters;
        this.intervalMs = intervalMs;
    }

    /** An entry was applied on this voter; if it leads, it informs its followers. Never blocks. */
    public void applied() {
        appenders.values().forEach(LogAppender::notifyLogAppender);
    }

    /** Must be told of each entry that this voter appends. */
    public CreationSeries series() {
        return series;
    }

    /** Fails the append requests whose timeout has passed. Must be called periodically, by one thread. */
    void expireRequests() {
        timeouts.runDue();
    }

    /** The appenders of the present leadership, including those for voters that are catching up to be added. */
    List<LogAppender> runningAppenders() {
        return appenders.values().stream()
                .filter(LogAppender::isRunning)
                .map(LogAppender.class::cast)
                .toList();
    }

    /** Connects this object to the server that is built with {@code parameters} and {@link Transport}. */
    public void giveTo(Parameters parameters) {
        parameters.put(CommitTeller.class.getName(), this, CommitTeller.class);
    }

    /** Ratis's gRPC transport on {@link RaftLoops}, with another appender for leaders. Ratis creates it by class name. */
    public static final class Transport implements RpcType {
        public Transport() {}

        @Override
        public String name() {
            return Transport.class.getName();
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            return new Factory(parameters, parameters.get(CommitTeller.class.getName(), CommitTeller.class));
        }
    }

    private static final class Factory extends GrpcFactory {
        private final Parameters parameters;
        private final CommitTeller teller;

        Factory(Parameters parameters, CommitTeller teller) {
            super(parameters);
            this.parameters = parameters;
            this.teller = teller;
        }

        @Override
        public GrpcServices newRaftServerRpc(RaftServer server) {
            return RaftLoops.newServerRpc(server, parameters);
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
            // Ratis takes the follower of a restarted appender for a new voter: it resends the whole log, and drops
            // the appender when a voter change fails. Start it as at the beginning of a term.
            boolean isRestart = leader.isFollowerBootstrapping(follower)
                    && division.getRaftConf().getPeer(follower.getId()) != null;
            if (isRestart) {
                RatisReflection.write(teller.caughtUp, follower, true);
                follower.setNextIndex(division.getRaftLog().getNextIndex());
                // A leader that removes itself would go on counting the acknowledgements of the former appender.
                Object followers = RatisReflection.part(leader, "followerInfoMap");
                synchronized (followers) {
                    RatisReflection.write(teller.cachedFollowers, followers, null);
                }
            }
            LeaderAppender previous = teller.appenders.get(follower.getId());
            var appender = new LeaderAppender(
                    division,
                    leader,
                    follower,
                    teller.intervalMs,
                    teller.committedVoters,
                    teller.logId,
                    teller.staging,
                    teller.series,
                    isRestart && previous != null && previous.couldNotReadLog());
            RatisReflection.write(teller.scheduler, appender, teller.timeouts);
            teller.appenders.put(follower.getId(), appender);
            return appender;
        }
    }
}
