package io.muster.quorum.leadership;

import io.muster.logging.SafeLogger;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.wire.QuorumMembers;
import io.muster.quorum.wire.RatisIds;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Starts an election before Ratis's own random timeout: at once when the leader's process is known to be dead, and after
 * a fixed time when the leader is silent. The followers become candidates one after the other ({@link Succession}), so
 * that they do not split the votes. {@link PreVoteTieBreak} resolves a collision with Ratis's timer on another follower.
 *
 * <p>Ratis 3.3.0 offers one way to trigger an election: the message with which a leader transfers leadership ({@code
 * startLeaderElection}). A follower accepts it from its current leader, in the current term, if its log is not behind
 * the entry in the message. So this class delivers that message locally, in the lost leader's name, with the follower's
 * own last entry. It works only once for each leader: after a failed election, only Ratis's timeout starts the next.
 *
 * <p><b>Safety.</b> Only the start of the election is early. Terms, votes and the comparison of logs are Raft's own: a
 * candidate that lacks a committed entry is not elected, and there is at most one leader in a term. But this message
 * skips the pre-vote, so a leader that is still alive would be deposed. Therefore the leader must be lost for certain.
 * Either it is dead: every voter, including the first, checks all signs again immediately before it becomes a
 * candidate. The leader has closed its Raft connections to this voter and has missed an append since ({@link
 * PeerTraffic}), and the caller still finds that nobody listens on its ports. Or it is silent: then a majority must
 * first grant Raft's pre-vote, which a voter does only if it has not heard from the leader either.
 */
public final class EarlyElection implements AutoCloseable {
    /** Interval at which {@link #look} should be called. */
    public static final long LOOK_MS = 50;

    private static final SafeLogger LOG = SafeLogger.of(EarlyElection.class);
    /** If there was no check for this long, this process was paused. */
    private static final long STOOD_STILL_MS = 200;
    /** A turn takes so many of the slowest round trips: a poll, an election, and what was slower than ever before. */
    private static final int TRIPS_PER_TURN = 4;

    private final RaftServer server;
    private final RaftServer.Division division;
    private final RaftGroupId groupId;
    private final int self;
    private final QuorumMembers members;
    private final long turnNsMin;
    private final long turnNsMax;
    private final PeerTraffic traffic;
    private final ScheduledExecutorService timer;
    private final VoterPoll poll;
    private final LeaderSilence silence;
    private @Nullable Loss loss;
    private long warmedNs = System.nanoTime();

    /** A leader that this voter has lost, in one term. */
    private record Loss(RaftPeerId leader, long term, Signs signs, Succession succession) {
        boolean isOf(RaftPeerId other, long otherTerm) {
            return leader.equals(other) && term == otherTerm;
        }
    }

    /**
     * Why the leader is taken for lost.
     *
     * @param dead its process is dead; otherwise it is only silent
     * @param quick checks without waiting
     * @param full checks everything else; may block briefly
     */
    private record Signs(boolean dead, BooleanSupplier quick, BooleanSupplier full) {}

    /** @param timer runs the checks, which may block briefly */
    public EarlyElection(
            RaftServer server,
            RaftServer.Division division,
            QuorumSettings settings,
            QuorumMembers members,
            PeerTraffic traffic,
            PeerConnections connections,
            ScheduledExecutorService timer) {
        this.server = server;
        this.division = division;
        this.groupId = division.getMemberId().getGroupId();
        this.self = RatisIds.nodeId(members.self());
        this.members = members;
        this.turnNsMin = TimeUnit.MILLISECONDS.toNanos(settings.electionTimeoutMinMs() / 3);
        this.turnNsMax = TimeUnit.MILLISECONDS.toNanos(settings.electionTimeoutMinMs());
        this.traffic = traffic;
        this.timer = timer;
        this.poll = new VoterPoll(server, groupId, members, connections);
        this.silence = new LeaderSilence(
                TimeUnit.MILLISECONDS.toNanos(settings.leaderSilenceMs()),
                TimeUnit.MILLISECONDS.toNanos(STOOD_STILL_MS));
    }

    /** Checks for a silent leader, and keeps the way to the other followers warm; called every {@link #LOOK_MS}. */
    public void look() {
        DivisionInfo info = division.getInfo();
        RaftPeerId leader = info.getLeaderId();
        if (!info.isFollower()) {
            return;
        }
        if (leader == null) {
            standIfAlone(info.getCurrentTerm());
            return;
        }
        long nowNs = System.nanoTime();
        if (nowNs - warmedNs >= TimeUnit.MILLISECONDS.toNanos(VoterPoll.WARM_MS)) {
            warmedNs = nowNs;
            poll.keepWarm(RatisIds.nodeId(leader), info.getCurrentTerm());
        }
        ByteString id = leader.toByteString();
        OptionalLong heardNs = traffic.lastHeardNs(id);
        if (heardNs.isPresent() && silence.isTooLong(heardNs.getAsLong(), nowNs)) {
            BooleanSupplier stillSilent = () -> traffic.lastHeardNs(id).equals(heardNs);
            lost(leader, new Signs(false, stillSilent, () -> true), 0);
        }
    }

    /** Ratis makes even a sole voter step down after a JVM pause. It has nobody to wait for. */
    private void standIfAlone(long term) {
        if (!members.hasSelf() || division.getRaftConf().getAllPeers().size() != 1) {
            return;
        }
        try {
            TermIndex last = division.getRaftLog().getLastEntryTermIndex();
            if (last != null && last.getTerm() == term) {
                server.startLeaderElection(request(members.self(), last));
            }
        } catch (IOException | IllegalStateException e) {
            LOG.debug("Voter {} waits for the election timeout: {}", self, e.toString());
        }
    }

    /**
     * The leader {@code dead} has died. May be called again for the same leader. Returns at once.
     *
     * @param stillGone checked again before this voter becomes a candidate, on a thread that may block briefly
     */
    public void leaderIsGone(int dead, BooleanSupplier stillGone) {
        RaftPeerId leader = members.ofNode(dead).orElse(null);
        if (leader != null && dead != self) {
            ByteString id = leader.toByteString();
            lost(leader, new Signs(true, () -> traffic.hasHungUp(id), stillGone), traffic.silenceLeftNs(id));
        }
    }

    private synchronized void lost(RaftPeerId leader, Signs signs, long delayNs) {
        long term = division.getInfo().getCurrentTerm();
        if (follows(leader, term) && (loss == null || !loss.isOf(leader, term))) {
            loss = new Loss(leader, term, signs, new Succession(self, members.majority()));
            proceed(loss, delayNs);
        }
    }

    private void proceed(Loss lost, long delayNs) {
        var unused = timer.schedule(() -> stand(lost), delayNs, TimeUnit.NANOSECONDS);
    }

    private synchronized void forget(Loss lost) {
        if (loss == lost) {
            loss = null;
        }
    }

    private void stand(Loss lost) {
        try {
            long waitNs = tryToStand(lost);
            if (waitNs > 0) {
                proceed(lost, waitNs);
                return;
            }
        } catch (IOException | RuntimeException e) {
            LOG.info(
                    "Voter {} could not start an election early and waits for the election timeout: {}",
                    self,
                    e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        forget(lost);
    }

    /** Returns how long to wait before the next attempt; 0 for none. */
    private long tryToStand(Loss lost) throws IOException, InterruptedException {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        if (last == null || !members.hasSimpleMajority() || !follows(lost.leader(), lost.term())) {
            return 0;
        }
        var own = new VoterPosition(lost.term(), last.getTerm(), last.getIndex());
        int leader = RatisIds.nodeId(lost.leader());
        long turnNs = Math.min(turnNsMax, Math.max(turnNsMin, TRIPS_PER_TURN * poll.slowestTripNs()));
        if (!lost.signs().quick().getAsBoolean()) {
            return seemsAlive(leader);
        }
        VoterPoll.Replies positions = poll.positions(leader, lost.term()); // they arrive during the next check
        if (!lost.signs().full().getAsBoolean()) {
            return seemsAlive(leader);
        }
        List<PollReply> others = positions.await(turnNs / 2);
        long waitNs = lost.succession().waitNs(own, others, turnNs, System.nanoTime());
        if (waitNs > 0) {
            return waitNs;
        }
        if (!lost.signs().dead() && !winsPreVote(own, others)) {
            return turnNsMax; // the others still hear from the leader
        }
        if (follows(lost.leader(), lost.term()) && lost.signs().quick().getAsBoolean()) {
            start(lost, last);
        }
        return 0;
    }

    private long seemsAlive(int leader) {
        LOG.info("Voter {} does not start an election: leader {} appears to be alive", self, leader);
        return 0;
    }

    /** Asks only the voters that have just replied, and waits for them: a grant that is ignored delays the election by a timeout. */
    private boolean winsPreVote(VoterPosition own, List<PollReply> others) throws InterruptedException {
        List<Integer> reachable = others.stream()
                .filter(other -> other.reach() == PollReply.Reach.REPLIED)
                .map(PollReply::nodeId)
                .toList();
        return poll.preVotes(reachable, own).awaitGrants(members.majority() - 1, turnNsMax);
    }

    private void start(Loss lost, TermIndex last) throws IOException {
        boolean standing = server.startLeaderElection(request(lost.leader(), last))
                .getServerReply()
                .getSuccess();
        LOG.info(
                "Voter {} {} an election in epoch {}, because leader {} is {}",
                self,
                standing ? "starts" : "may not start",
                lost.term() + 1,
                lost.leader(),
                lost.signs().dead() ? "dead" : "silent");
    }

    private boolean follows(RaftPeerId leader, long term) {
        DivisionInfo info = division.getInfo();
        return info.isFollower() && info.getCurrentTerm() == term && leader.equals(info.getLeaderId());
    }

    private StartLeaderElectionRequestProto request(RaftPeerId leader, TermIndex last) {
        return StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.toByteString())
                        .setReplyId(server.getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(groupId)))
                .setLeaderLastEntry(last.toProto())
                .build();
    }

    @Override
    public void close() {
        poll.close();
    }
}
