package io.muster.quorum.leadership;

import io.muster.logging.SafeLogger;
import io.muster.net.HostLookup;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.leadership.FollowerSilence.Lag;
import io.muster.quorum.wire.PeerChannels;
import io.muster.quorum.wire.PeerProbe;
import io.muster.quorum.wire.QuorumMembers;
import io.muster.quorum.wire.RaftHeader;
import io.muster.task.Threads;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.Futures;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * Replaces this voter's connections to other voters when they fail or stay silent. Ratis's channels have no keep-alive and cannot be
 * configured. After a long outage, gRPC's reconnect backoff and TCP's retransmission backoff would each delay the next message by up to two
 * minutes.
 *
 * <p>A leader watches the replies to its appends. A voter without a leader probes all others, because Ratis does not report failed vote
 * requests. A follower probes the other followers, so that the connections are open when an election needs them. {@link #look} is
 * called by one thread; the rest is thread-safe.
 *
 * <p>A connection counts as silent after two election timeouts, or four on the leader, and at least two seconds. {@link FollowerSilence} allows
 * longer for a snapshot or a slow link.
 */
public final class PeerConnections {
    /** Interval at which {@link #look} should be called. */
    public static final long LOOK_MS = 250;

    private static final SafeLogger LOG = SafeLogger.of(PeerConnections.class);

    /** Enough for a TLS handshake over a slow link. Within this time, TCP retransmits at least once a second. */
    private static final long TIMEOUT_MS_MIN = 2_000;

    /** A follower sends a probe at every so many checks, on its two connections in turn. */
    private static final int CHECKS_PER_PROBE = 4;

    private final RaftServer.Division division;
    private final RaftServerRpc rpc;
    private final QuorumMembers members;
    private final PeerChannels channels;
    private final CommitTeller teller;
    private final long timeoutMs;
    private final long probeTimeoutMs;
    private final long stepDownMs;
    private final Map<RaftPeerId, FollowerSilence> silences = new HashMap<>();
    private final Map<RaftPeerId, Timestamp> lastReplies = new HashMap<>();
    private final Map<RaftPeerId, CompletableFuture<?>> probes = new HashMap<>();
    private final Set<RaftPeerId> warmedUp = new HashSet<>();
    private boolean wasLeaderless;
    private long checks;
    private long lastIndexAtLastLook;

    /** @param teller knows the appenders while this voter leads */
    public PeerConnections(
            RaftServer.Division division, QuorumSettings settings, QuorumMembers members, CommitTeller teller) {
        this.division = division;
        this.rpc = division.getRaftServer().getServerRpc();
        this.members = members;
        this.channels = new PeerChannels(rpc);
        this.teller = teller;
        this.stepDownMs = settings.electionTimeoutMaxMs();
        // Well above the silence after which PeerTraffic no longer takes a closed connection for a sign of death.
        // A follower that still received heartbeats takes it for one, but starts no election unless the leader's ports
        // refuse connections.
        this.timeoutMs = Math.max(TIMEOUT_MS_MIN, 2L * settings.electionTimeoutMaxMs());
        this.probeTimeoutMs = Math.max(TIMEOUT_MS_MIN, settings.electionTimeoutMaxMs());
    }

    /** Checks the connections that this voter's role needs. Does not block. */
    public void look() {
        teller.expireRequests();
        DivisionInfo info = division.getInfo();
        RaftPeerId leader = info.getLeaderId();
        boolean isLeaderless = leader == null;
        if (info.isLeader()) {
            watchFollowers();
        } else {
            if (isLeaderless || division.getId().equals(leader)) { // Ratis changes the role first
                reconnectSilentFollowers();
            }
            silences.clear();
            lastReplies.clear();
        }
        checks++;
        if (info.isLeader() || isLeaderless != wasLeaderless) { // an ordinary election is over before the second check
            probes.clear();
        } else {
            probeAllExcept(leader);
        }
        wasLeaderless = isLeaderless;
        members.voters().forEach(voter -> HostLookup.prefetch(voter.endpoint()));
    }

    /** A leader steps down before {@link #timeoutMs} has passed. Its pre-vote must not queue behind the stalled appends. */
    private void reconnectSilentFollowers() {
        lastReplies.forEach((follower, lastReply) -> {
            // The silence counted in checks excludes a pause of this process, but lags by up to two checks.
            FollowerSilence silence = silences.get(follower);
            if (lastReply.elapsedTimeMs() >= stepDownMs
                    && silence != null
                    && silence.silentMs() >= Math.max(LOOK_MS, stepDownMs - 2 * LOOK_MS)) {
                reconnect(follower);
            }
        });
    }

    private void watchFollowers() {
        try {
            teller.runningAppenders().forEach(this::watch);
            lastIndexAtLastLook = division.getRaftLog().getNextIndex() - 1;
        } catch (IllegalStateException e) {
            LOG.debug("The log was closed", e); // after a disk failure, which is reported elsewhere
        }
    }

    private void watch(LogAppender appender) {
        FollowerInfo follower = appender.getFollower();
        FollowerSilence silence = silences.computeIfAbsent(follower.getId(), id -> new FollowerSilence(timeoutMs));
        Timestamp lastReply = follower.getLastRpcResponseTime();
        Timestamp before = lastReplies.put(follower.getId(), lastReply);
        boolean hasReplied = before == null || before.compareTo(lastReply) != 0;
        // If an acknowledgement is lost, the commit index still shows what has arrived.
        // It must not raise the match index: Ratis reports it before those entries are on the disk.
        long received = Math.max(follower.getMatchIndex(), follower.getCommitIndex());
        Lag lag = received >= lastIndexAtLastLook ? Lag.NONE : Lag.ENTRIES;
        if (silence.check(
                LOOK_MS, hasReplied, received, appender.shouldInstallSnapshot() == null ? lag : Lag.SNAPSHOT)) {
            channels.replace(members.located(follower.getPeer()));
        }
    }

    private void probeAllExcept(@Nullable RaftPeerId leader) {
        if (division.getRaftConf().getPeer(division.getId()) == null) {
            return; // it waits to be added, or was removed
        }
        boolean isDue = leader == null || checks % CHECKS_PER_PROBE == 0;
        boolean onHeartbeatChannel = leader != null && checks / CHECKS_PER_PROBE % 2 == 0;
        for (RaftPeer peer : division.getRaftConf().getAllPeers()) {
            RaftPeerId id = peer.getId();
            CompletableFuture<?> probe = probes.get(id);
            if (probe == null && isDue && !id.equals(division.getId()) && !id.equals(leader)) {
                probes.put(id, probe(id, onHeartbeatChannel));
            } else if (probe != null && probe.isDone()) {
                probes.remove(id);
                var unused = probe.whenComplete((reply, failure) -> {
                    if (failure != null) {
                        warmedUp.remove(id);
                        reconnect(id, failure);
                    } else if (leader != null && warmedUp.add(id)) {
                        Threads.daemon("muster-vote-warm-up", () -> warmUp(id)).start();
                    }
                });
            }
        }
    }

    /** Loads the code for votes on both voters, with a pre-vote for an empty log, which the peer rejects. */
    private void warmUp(RaftPeerId peer) {
        try {
            rpc.requestVote(RequestVoteRequestProto.newBuilder()
                    .setServerRequest(RaftHeader.from(division.getMemberId(), peer))
                    .setPreVote(true)
                    .build());
        } catch (IOException | RuntimeException e) {
            LOG.debug("Voter {} did not answer a pre-vote: {}", peer, e.toString());
        }
    }

    /**
     * Sends a small request that changes nothing. Fails if there is no reply in time.
     *
     * @param onHeartbeatChannel use the connection that this voter needs only as a leader, which a firewall could otherwise drop silently
     */
    private CompletableFuture<?> probe(RaftPeerId peer, boolean onHeartbeatChannel) {
        ReadIndexRequestProto request = PeerProbe.request(division.getMemberId(), peer);
        try {
            if (!onHeartbeatChannel) {
                return rpc.async().readIndexAsync(request).orTimeout(probeTimeoutMs, TimeUnit.MILLISECONDS);
            }
            var reply = RaftServerProtocolServiceGrpc.newFutureStub(channels.heartbeatChannel(peer))
                    .withDeadlineAfter(probeTimeoutMs, TimeUnit.MILLISECONDS)
                    .readIndex(request);
            return CompletableFuture.supplyAsync(
                    () -> Futures.getUnchecked(reply), task -> reply.addListener(task, Runnable::run));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Replaces the connections to the peer and fails the calls on them, unless {@code failure} is a refusal by the peer. Does not block. */
    private void reconnect(RaftPeerId peer, Throwable failure) {
        if (Status.fromThrowable(failure).getCode() != Status.Code.PERMISSION_DENIED) {
            reconnect(peer);
        }
    }

    /** Replaces the connections to the peer, if it is a voter. Does not block. */
    public void reconnect(RaftPeerId peer) {
        RaftPeer voter = division.getRaftConf().getPeer(peer);
        if (voter != null) {
            channels.replace(members.located(voter));
        }
    }
}
