package io.muster.quorum.oracle;

import io.muster.quorum.oracle.Tally.Event;
import io.muster.quorum.oracle.Trace.Rule;
import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** Pairs the requests and replies of one gRPC call between voters, and reports their meaning to {@link RaftRules}. Thread-safe. */
final class Exchange {
    private final String caller;
    private final String callee;
    private final RaftRules rules;
    private final Trace trace;
    private final Tally tally;

    /** Those without a reply, by call id. A reply names neither the term of its request nor that of the entries. */
    private final Map<Long, AppendEntriesRequestProto> appends = new HashMap<>();

    private @Nullable RequestVoteRequestProto vote;
    private int lastChunk = -1;

    Exchange(String caller, String callee, RaftRules rules, Trace trace, Tally tally) {
        this.caller = caller;
        this.callee = callee;
        this.rules = rules;
        this.trace = trace;
        this.tally = tally;
    }

    String caller() {
        return caller;
    }

    String callee() {
        return callee;
    }

    /** The request has left the caller, and may be lost yet. */
    void sent(Object request) {
        switch (request) {
            case AppendEntriesRequestProto append -> rules.leads(caller, append.getLeaderTerm());
            case InstallSnapshotRequestProto chunk -> rules.leads(caller, chunk.getLeaderTerm());
            case RequestVoteRequestProto ask
            when !ask.getPreVote() -> rules.voted(caller, ask.getCandidateTerm(), caller, lastEntryOf(ask));
            default -> {}
        }
    }

    synchronized void arrived(Object request) {
        switch (request) {
            case AppendEntriesRequestProto append -> {
                appends.put(append.getServerRequest().getCallId(), append);
                if (append.getEntriesCount() > 0) {
                    rules.isLed(callee, append.getLeaderTerm());
                    traceRequest(describe(append));
                }
            }
            case InstallSnapshotRequestProto install -> {
                var chunk = install.getSnapshotChunk();
                lastChunk = chunk.getDone() ? chunk.getRequestIndex() : -1;
                rules.isLed(callee, install.getLeaderTerm());
                traceRequest("term " + install.getLeaderTerm() + " chunk " + chunk.getRequestIndex() + " of snapshot "
                        + Entry.format(TermIndex.valueOf(chunk.getTermIndex())));
            }
            case RequestVoteRequestProto ask -> {
                vote = ask;
                traceRequest(describe(ask));
            }
            default -> traceRequest("start an election");
        }
    }

    synchronized void replied(Object reply) {
        switch (reply) {
            case AppendEntriesReplyProto append ->
                repliedTo(appends.remove(append.getServerReply().getCallId()), append);
            case RequestVoteReplyProto answer
            when vote != null -> {
                boolean isGranted = answer.getServerReply().getSuccess();
                traceReply((isGranted ? "grants " : "denies ")
                        + describe(vote)
                        + (answer.getShouldShutdown() ? ", shut down" : ""));
                if (isGranted && !vote.getPreVote()) {
                    rules.voted(callee, vote.getCandidateTerm(), caller, lastEntryOf(vote));
                }
            }
            case InstallSnapshotReplyProto chunk -> {
                traceReply(chunk.getResult() + " for chunk " + chunk.getRequestIndex());
                if (chunk.getResult() == InstallSnapshotResult.SUCCESS && chunk.getRequestIndex() == lastChunk) {
                    tally.add(Event.SNAPSHOT_INSTALLS);
                }
            }
            case StartLeaderElectionReplyProto start ->
                traceReply(start.getServerReply().getSuccess() ? "starts an election" : "starts no election");
            default -> {}
        }
    }

    private void repliedTo(@Nullable AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        if (request == null) {
            trace.fail(Rule.ACKNOWLEDGEMENT_BINDS, callee + " replies to an append that " + caller + " has not sent");
            return;
        }
        boolean isSuccess = reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS;
        if (!isSuccess || request.getEntriesCount() > 0) {
            traceReply(reply.getResult() + " (term " + reply.getTerm() + ", next " + reply.getNextIndex() + ") for "
                    + describe(request));
        }
        if (isSuccess && request.getEntriesCount() > 0) {
            rules.acknowledged(
                    callee,
                    request.getLeaderTerm(),
                    TermIndex.valueOf(request.getEntriesList().getLast()));
        }
        if (isSuccess) {
            rules.acknowledgedIndex(callee, request.getLeaderTerm(), reply.getMatchIndex());
        }
    }

    private static TermIndex lastEntryOf(RequestVoteRequestProto ask) {
        return TermIndex.valueOf(ask.getCandidateLastEntry());
    }

    private static String describe(RequestVoteRequestProto ask) {
        return (ask.getPreVote() ? "pre-vote" : "vote") + " in term " + ask.getCandidateTerm() + " for log "
                + Entry.format(lastEntryOf(ask));
    }

    private static String describe(AppendEntriesRequestProto append) {
        String entries = append.getEntriesCount() == 0
                ? "heartbeat"
                : "entries to "
                        + Entry.format(TermIndex.valueOf(append.getEntriesList().getLast()));
        String previous = append.hasPreviousLog() ? Entry.format(TermIndex.valueOf(append.getPreviousLog())) : "none";
        return "term " + append.getLeaderTerm() + " " + entries + " after " + previous + ", commit "
                + append.getLeaderCommit();
    }

    private void traceRequest(String text) {
        trace.add(caller + " > " + callee + " " + text);
    }

    private void traceReply(String text) {
        trace.add(caller + " < " + callee + " " + text);
    }
}
