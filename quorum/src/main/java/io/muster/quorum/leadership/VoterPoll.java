package io.muster.quorum.leadership;

import io.muster.quorum.VoterPosition;
import io.muster.quorum.wire.QuorumMembers;
import io.muster.quorum.wire.RaftHeader;
import io.muster.quorum.wire.RatisIds;
import io.muster.task.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.io.grpc.Context;

/**
 * Asks the other voters for their positions with Raft's pre-vote, which changes no term and no vote. Between elections
 * it keeps this voter's connections to the other followers open. Raft itself uses them only for votes, so the first
 * request after the leader's death would have to resolve a name, connect and load classes first.
 *
 * <p>All messages go through Ratis's own connections, so exactly those are ready for the election. Thread-safe.
 */
final class VoterPoll implements AutoCloseable {
    /** Marks the calls of a poll, which Ratis does not wait for. */
    static final Context.Key<Boolean> IS_POLL = Context.keyWithDefault("muster-poll", false);

    /** Interval at which {@link #keepWarm} should be called. */
    static final long WARM_MS = 1000;

    /** Pause after a failed attempt, because a voter that is down would otherwise cost a new connection each time. */
    private static final long DOWN_NS = TimeUnit.SECONDS.toNanos(5);

    /** The end of a log that is behind every other, so no voter supports it. */
    static final TermIndexProto BEHIND_ALL = TermIndexProto.getDefaultInstance();

    private final RaftServerRpc rpc;
    private final RaftGroupMemberId self;
    private final PeerConnections connections;
    private final QuorumMembers members;
    private final RoundTrips trips = new RoundTrips();
    private final Map<Integer, Long> failedNs = new ConcurrentHashMap<>();
    private final ExecutorService asking = Executors.newCachedThreadPool(Threads.daemons("muster-voter-poll"));
    private volatile long rehearsedTerm = -1;

    VoterPoll(RaftServer server, RaftGroupId groupId, QuorumMembers members, PeerConnections connections) {
        this.self = RaftGroupMemberId.valueOf(server.getId(), groupId);
        this.rpc = server.getServerRpc();
        this.connections = connections;
        this.members = members;
    }

    private List<Integer> others() {
        return members.others().stream()
                .map(peer -> RatisIds.nodeId(peer.getId()))
                .toList();
    }

    private RaftPeerId idOf(int voter) {
        return members.ofNode(voter)
                .orElseThrow(() -> new IllegalStateException("node " + voter + " is no longer a voter"));
    }

    /** The slowest of the latest round trips to another voter, nanoseconds; 0 if there was none. */
    long slowestTripNs() {
        return trips.slowestNs();
    }

    /** The replies to one question, of which some may still be missing. */
    static final class Replies {
        private final Map<Integer, CompletableFuture<PollReply>> pending = new HashMap<>();

        /** Waits for all replies, but not longer than {@code patienceNs}. */
        List<PollReply> await(long patienceNs) throws InterruptedException {
            return await(all(), patienceNs);
        }

        /** Whether {@code needed} voters grant the request within {@code patienceNs}. Does not wait for further replies. */
        boolean awaitGrants(int needed, long patienceNs) throws InterruptedException {
            CompletableFuture<?> decided = all();
            AtomicInteger grants = new AtomicInteger();
            for (CompletableFuture<PollReply> question : pending.values()) {
                var unused = question.thenAccept(reply -> {
                    if (reply.granted() && grants.incrementAndGet() >= needed) {
                        decided.complete(null);
                    }
                });
            }
            return await(decided, patienceNs).stream()
                            .filter(PollReply::granted)
                            .count()
                    >= needed;
        }

        private CompletableFuture<?> all() {
            return CompletableFuture.allOf(pending.values().toArray(CompletableFuture<?>[]::new));
        }

        private List<PollReply> await(CompletableFuture<?> done, long patienceNs) throws InterruptedException {
            try {
                done.get(patienceNs, TimeUnit.NANOSECONDS);
            } catch (ExecutionException | TimeoutException e) {
                // each reply says for itself what became of it
            }
            return pending.entrySet().stream()
                    .map(entry -> entry.getValue().getNow(PollReply.none(entry.getKey(), PollReply.Reach.SILENT)))
                    .toList();
        }
    }

    /** Asks all other voters but the leader for their positions. No voter changes its state. Returns at once. */
    Replies positions(int leader, long term) {
        return ask(others().stream().filter(voter -> voter != leader).toList(), term, BEHIND_ALL);
    }

    /**
     * Raft's own pre-vote. A voter grants it if its log is not longer and it has not heard from the leader for an
     * election timeout either. Then it does not become a candidate for another one. Returns at once.
     *
     * @param own term and end of this voter's log
     */
    Replies preVotes(List<Integer> voters, VoterPosition own) {
        return ask(
                voters,
                own.term(),
                TermIndexProto.newBuilder()
                        .setTerm(own.lastTerm())
                        .setIndex(own.lastIndex())
                        .build());
    }

    private Replies ask(List<Integer> voters, long term, TermIndexProto end) {
        var replies = new Replies();
        for (int voter : voters) {
            replies.pending.put(
                    voter,
                    CompletableFuture.supplyAsync(() -> askOne(voter, term, end), asking)
                            .exceptionally(failure -> PollReply.none(voter, PollReply.Reach.DOWN)));
        }
        return replies;
    }

    /** Asks one voter. Tries again over a new connection, because the old one may date from before its restart. */
    private PollReply askOne(int voter, long term, TermIndexProto end) {
        try {
            return preVote(voter, term, end);
        } catch (IOException | RuntimeException e) {
            reconnect(voter, e);
            try {
                return preVote(voter, term, end);
            } catch (IOException again) {
                throw new UncheckedIOException(again);
            }
        }
    }

    private RequestVoteReplyProto send(RequestVoteRequestProto request) throws IOException {
        Context poll = Context.current().withValue(IS_POLL, true);
        Context previous = poll.attach();
        try {
            return rpc.requestVote(request);
        } finally {
            poll.detach(previous);
        }
    }

    private PollReply preVote(int voter, long term, TermIndexProto end) throws IOException {
        long sentNs = System.nanoTime();
        RequestVoteReplyProto reply = send(RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftHeader.from(self, idOf(voter)))
                .setCandidateTerm(term)
                .setCandidateLastEntry(end)
                .setPreVote(true)
                .build());
        trips.took(System.nanoTime() - sentNs);
        return new PollReply(
                voter,
                PollReply.Reach.REPLIED,
                new VoterPosition(
                        reply.getTerm(),
                        reply.getLastEntry().getTerm(),
                        reply.getLastEntry().getIndex()),
                // Ratis ignores terms when it grants a pre-vote. A later term means that an election has started.
                reply.getServerReply().getSuccess() && reply.getTerm() <= term);
    }

    /**
     * Sends a small message on both connections to every follower, and one poll that nobody supports in each new term. Returns at once.
     *
     * @param leader the leader that this voter follows; it is not asked
     */
    void keepWarm(int leader, long term) {
        boolean rehearse = term != rehearsedTerm;
        rehearsedTerm = term;
        long nowNs = System.nanoTime();
        for (int voter : others()) {
            Long failed = failedNs.get(voter);
            if (voter != leader && (failed == null || nowNs - failed >= DOWN_NS)) {
                asking.execute(() -> touch(voter, term, rehearse || failed != null));
            }
        }
    }

    private void touch(int voter, long term, boolean rehearse) {
        try {
            if (rehearse) {
                preVote(voter, term, BEHIND_ALL);
            } else {
                long sentNs = System.nanoTime();
                connections.probe(idOf(voter)).get();
                trips.took(System.nanoTime() - sentNs);
            }
            connections.probeHeartbeatChannel(idOf(voter));
            failedNs.remove(voter);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            failedNs.put(voter, System.nanoTime());
            reconnect(voter, e);
        }
    }

    private void reconnect(int voter, Exception failure) {
        if (!asking.isShutdown()) {
            members.ofNode(voter).ifPresent(id -> connections.reconnect(id, failure));
        }
    }

    @Override
    public void close() {
        asking.shutdownNow();
    }
}
