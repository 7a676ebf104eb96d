package io.muster.quorum.oracle;

import io.muster.metadata.log.VoterSeat;
import io.muster.quorum.oracle.Delays.Activity;
import io.muster.quorum.oracle.Tally.Event;
import io.muster.quorum.wire.RaftHeader;
import io.muster.task.Threads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.random.RandomGenerator;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** What can be done to a quorum. Any attempt may come to nothing; {@link Tally} counts the effects. Not thread-safe. */
final class Faults implements AutoCloseable {
    private static final int VOTERS_MIN = 3;
    private static final int VOTERS_MAX = 5;

    private final Quorum quorum;
    private final RaftRules rules;
    private final Trace trace;
    private final Tally tally;

    /** For requests that may wait for a delayed thread. */
    private final ExecutorService requests = Executors.newCachedThreadPool(Threads.daemons("oracle-request"));

    /** The Raft ids that an applied configuration has named. */
    private final Set<String> admitted = new HashSet<>();

    private @Nullable RunningVoter stopped;

    Faults(Quorum quorum, RaftRules rules, Trace trace, Tally tally) {
        this.quorum = quorum;
        this.rules = rules;
        this.trace = trace;
        this.tally = tally;
    }

    /** The running voters of the applied configuration. */
    List<RunningVoter> members() {
        Configuration configuration = rules.appliedConfiguration();
        admitted.addAll(configuration.voters());
        return quorum.running().stream()
                .filter(voter -> configuration.names(voter.raftId()))
                .toList();
    }

    /** Makes the candidate campaign at once, whatever its log lacks, as the late request of an abandoned transfer does. */
    void campaign(RunningVoter leader, RunningVoter candidate) {
        request("CAMPAIGN of " + candidate.raftId(), () -> {
            TermIndex last = candidate.division.getRaftLog().getLastEntryTermIndex();
            if (last != null) {
                leader.division
                        .getRaftServer()
                        .getServerRpc()
                        .startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                                .setServerRequest(
                                        RaftHeader.from(leader.division.getMemberId(), candidate.division.getId()))
                                .setLeaderLastEntry(last.toProto())
                                .build());
            }
        });
    }

    void transfer(RunningVoter leader, RunningVoter successor) {
        request("TRANSFER from " + leader.raftId() + " to " + successor.raftId(), () -> {
            var unused = leader.log.transferTo(successor.nodeId).thenAccept(isDone -> {
                if (isDone) {
                    tally.add(Event.TRANSFERS);
                }
            });
        });
    }

    /** The leader steps down without a successor, which also cancels a voter change. */
    void stepDown(RunningVoter leader) {
        request("STEP-DOWN of " + leader.raftId(), () -> {
            var unused = leader.log.cancelVoterChange();
        });
    }

    /** Adds, removes or replaces a voter, which may be the leader. */
    void changeVoters(RunningVoter leader, RandomGenerator random) {
        List<VoterSeat> now = leader.log.seats();
        List<VoterSeat> next = new ArrayList<>(now);
        boolean replaces = random.nextBoolean();
        boolean removes = now.size() >= VOTERS_MAX || (now.size() > VOTERS_MIN && random.nextBoolean());
        if (removes || replaces) {
            next.remove(random.nextInt(next.size()));
        }
        if (!removes || replaces) {
            VoterSeat added = newcomer().seat();
            if (now.contains(added)) {
                return; // its addition is in progress
            }
            next.add(added);
        }
        request("CHANGE to " + next.stream().map(VoterSeat::raftId).toList() + " on " + leader.raftId(), () -> {
            var unused = leader.log.changeVoters(now, next);
        });
    }

    private RunningVoter newcomer() {
        List<RunningVoter> members = members();
        return quorum.running().stream()
                .filter(voter -> !members.contains(voter) && !admitted.contains(voter.raftId()) && !voter.hasLeft())
                .findFirst()
                .orElseGet(quorum::startNewcomer);
    }

    /** Closes the removed voters that have stopped, and all but one of those that have not noticed their removal. */
    void retireRemoved() {
        quorum.running().stream().filter(RunningVoter::hasLeft).forEach(quorum::stop);
        List<RunningVoter> members = members();
        quorum.running().stream()
                .filter(voter -> admitted.contains(voter.raftId()) && !members.contains(voter))
                .skip(1)
                .forEach(quorum::stop);
    }

    /** Does nothing while another voter is stopped. */
    void stop(RunningVoter voter) {
        if (stopped == null) {
            stopped = voter;
            quorum.stop(voter);
        }
    }

    boolean hasStoppedVoter() {
        return stopped != null;
    }

    /** Starts the stopped voter again, unless it was removed meanwhile. */
    void restart() {
        if (stopped != null && rules.appliedConfiguration().names(stopped.raftId())) {
            quorum.start(stopped.nodeId);
            tally.add(Event.RESTARTS);
        }
        stopped = null;
    }

    private interface Request {
        void send() throws IOException;
    }

    private void request(String description, Request request) {
        trace.add(description);
        requests.execute(() -> Delays.runAs(Activity.TRANSFER, () -> {
            try {
                request.send();
            } catch (IOException | RuntimeException e) {
                trace.add(description + " failed: " + e);
            }
        }));
    }

    @Override
    public void close() {
        requests.shutdownNow();
    }
}
