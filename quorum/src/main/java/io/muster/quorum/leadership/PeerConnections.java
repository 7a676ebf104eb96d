package io.muster.quorum.leadership;

import io.muster.logging.SafeLogger;
import io.muster.net.HostLookup;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.leadership.FollowerSilence.Lag;
import io.muster.quorum.wire.PeerChannels;
import io.muster.quorum.wire.PeerProbe;
import io.muster.quorum.wire.QuorumMembers;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.Timestamp;

/**
 * Replaces this voter's connections to other voters when they fail or stay silent. Ratis's channels have no keep-alive and cannot be
 * configured. After a long outage, gRPC's reconnect backoff and TCP's retransmission backoff would each delay the next message by up to two
 * minutes.
 *
 * <p>A leader watches the replies to its appends. A voter without a leader probes all others, because Ratis does not report failed vote
 * requests. A follower probes the other followers through {@link VoterPoll}. {@link #look} is called by one thread; the rest is
 * thread-safe.
 */
public final class PeerConnections {
    /** Interval at which {@link #look} should be called. */
    public static final long LOOK_MS = 250;

    private static final SafeLogger LOG = SafeLogger.of(PeerConnections.class);

    /** Enough for a TLS handshake over a slow link. Within this time, TCP retransmits at least once a second. */
    private static final long TIMEOUT_MS_MIN = 2_000;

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
    private boolean wasLeaderless;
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
        if (isLeaderless && wasLeaderless) { // an ordinary election is over before the second check
            probeAll();
        } else {
            probes.clear();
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
        // A lost acknowledgement of committed entries is not repeated, but the commit index shows that they arrived.
        // It must not raise the match index: Ratis reports it before those entries are on the disk.
        long received = Math.max(follower.getMatchIndex(), follower.getCommitIndex());
        Lag lag = received >= lastIndexAtLastLook ? Lag.NONE : Lag.ENTRIES;
        if (silence.check(
                LOOK_MS, hasReplied, received, appender.shouldInstallSnapshot() == null ? lag : Lag.SNAPSHOT)) {
            channels.replace(members.located(follower.getPeer()));
        }
    }

    private void probeAll() {
        if (division.getRaftConf().getPeer(division.getId()) == null) {
            return; // it waits to be added, or was removed
        }
        for (RaftPeer peer : division.getRaftConf().getAllPeers()) {
            RaftPeerId id = peer.getId();
            CompletableFuture<?> probe = probes.get(id);
            if (probe == null && !id.equals(division.getId())) {
                probes.put(id, probe(id));
            } else if (probe != null && probe.isDone()) {
                probes.remove(id);
                var unused = probe.whenComplete((reply, failure) -> {
                    if (failure != null) {
                        reconnect(id, failure);
                    }
                });
            }
        }
    }

    /** Sends a small request that changes nothing, over the connection that votes use. Fails if there is no reply in time. */
    CompletableFuture<ReadIndexReplyProto> probe(RaftPeerId peer) {
        try {
            return rpc.async()
                    .readIndexAsync(PeerProbe.request(division.getMemberId(), peer))
                    .orTimeout(probeTimeoutMs, TimeUnit.MILLISECONDS);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Opens and checks the connection that this voter's heartbeats will use if it becomes the leader. An unused connection could be
     * dropped silently by a firewall. Blocks, and throws if there is no reply in time.
     */
    void probeHeartbeatChannel(RaftPeerId peer) throws IOException {
        var unused = RaftServerProtocolServiceGrpc.newBlockingStub(channels.heartbeatChannel(peer))
                .withDeadlineAfter(probeTimeoutMs, TimeUnit.MILLISECONDS)
                .readIndex(PeerProbe.request(division.getMemberId(), peer));
    }

    /** Replaces the connections to the peer and fails the calls on them, unless {@code failure} is a refusal by the peer. Does not block. */
    void reconnect(RaftPeerId peer, Throwable failure) {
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
