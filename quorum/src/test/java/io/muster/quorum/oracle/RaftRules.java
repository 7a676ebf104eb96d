package io.muster.quorum.oracle;

import static java.util.stream.Collectors.toSet;

import io.muster.quorum.oracle.Tally.Event;
import io.muster.quorum.oracle.Trace.Rule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Checks Raft's safety properties (Ongaro's dissertation, figure 3.2) on the events of one quorum. Each event is reported before it can have
 * an effect on another voter. The checks rely only on that order and on terms, never on time. Thread-safe.
 */
final class RaftRules {
    private record Vote(String candidate, TermIndex lastEntry) {}

    /** @param term the earliest in which a majority made the entry permanent */
    private record Commit(Entry entry, long term) {}

    /** What one voter has done. The keys are terms. */
    private static final class Conduct {
        final NavigableMap<Long, Vote> votes = new TreeMap<>();

        /** The last entry that it acknowledged to the leader of each term. */
        final NavigableMap<Long, Entry> acknowledged = new TreeMap<>();

        /** The terms whose leaders have reached it. */
        final Set<Long> ledIn = new HashSet<>();

        long storedTerm;
    }

    private final Configuration initial;
    private final Trace trace;
    private final Tally tally;
    private final Map<String, Conduct> voters = new HashMap<>();
    private final Map<Long, String> leaders = new HashMap<>();
    private final Map<TermIndex, Entry> entries = new HashMap<>();

    /** The last entry that the leader of each term has created. */
    private final NavigableMap<Long, Entry> leaderLogs = new TreeMap<>();

    /** By index: the entries that any voter has applied. */
    private final List<Commit> commits = new ArrayList<>();

    RaftRules(Set<String> initialVoters, Trace trace, Tally tally) {
        this.initial = new Configuration(initialVoters, Set.of());
        this.trace = trace;
        this.tally = tally;
    }

    // ---- elections

    /** The voter acts as the leader of the term. */
    synchronized void leads(String voter, long term) {
        String earlier = leaders.putIfAbsent(term, voter);
        if (earlier != null && !earlier.equals(voter)) {
            trace.fail(Rule.ELECTION_SAFETY, "both " + earlier + " and " + voter + " lead term " + term);
        }
    }

    /** Entries or a snapshot of the term's leader reach the voter. */
    synchronized void isLed(String voter, long term) {
        conduct(voter).ledIn.add(term);
    }

    /** The voter grants its vote, or asks for those of others. */
    synchronized void voted(String voter, long term, String candidate, TermIndex lastEntry) {
        Conduct conduct = conduct(voter);
        Vote earlier = conduct.votes.putIfAbsent(term, new Vote(candidate, lastEntry));
        if (earlier != null && !earlier.candidate().equals(candidate)) {
            trace.fail(
                    Rule.ONE_VOTE,
                    "%s votes for both %s and %s in term %d".formatted(voter, earlier.candidate(), candidate, term));
        }
        var vote = new Vote(candidate, lastEntry);
        conduct.acknowledged.headMap(term).forEach((ledTerm, entry) -> checkBinding(voter, ledTerm, entry, term, vote));
    }

    synchronized void storedTerm(String voter, long term) {
        Conduct conduct = conduct(voter);
        if (term < conduct.storedTerm) {
            trace.fail(Rule.ONE_VOTE, voter + " goes back from term " + conduct.storedTerm + " to " + term);
        } else if (term > conduct.storedTerm) {
            trace.add(voter + " enters term " + term);
        }
        conduct.storedTerm = term;
    }

    private void checkElection(String leader, Entry first) {
        long term = first.term();
        Set<String> electors = new HashSet<>(Set.of(leader));
        voters.forEach((voter, conduct) -> {
            if (conduct.votes.get(term) instanceof Vote vote && vote.candidate().equals(leader)) {
                electors.add(voter);
            }
        });
        Configuration configuration = configurationAt(first.previous);
        if (!configuration.hasMajority(electors)) {
            trace.fail(
                    Rule.ELECTION_SAFETY,
                    "%s leads term %d with the votes of %s among %s".formatted(leader, term, electors, configuration));
        }
        commits.reversed().stream()
                .filter(commit -> commit.term() < term)
                .findFirst()
                .ifPresent(commit -> checkCompleteness(first, commit));
        tally.add(Event.ELECTIONS);
    }

    private void checkCompleteness(Entry leaderLog, Commit commit) {
        if (!leaderLog.includes(commit.entry())) {
            trace.fail(
                    Rule.LEADER_COMPLETENESS,
                    "%s leads term %d without entry %s, which was committed in term %d"
                            .formatted(leaders.get(leaderLog.term()), leaderLog.term(), commit.entry(), commit.term()));
        }
    }

    // ---- replication

    /** @param after the end of the voter's log; null if the entry is the first of all, or follows a snapshot */
    synchronized void appended(String voter, @Nullable TermIndex after, LogEntryProto content) {
        Entry previous = after == null ? committedAt(content.getIndex() - 1) : entries.get(after);
        Entry entry = entries.get(TermIndex.valueOf(content));
        if (entry == null) {
            entry = new Entry(content, previous, configurationAt(previous));
            trace.add(voter + " creates " + entry + (content.hasConfigurationEntry() ? " " + entry.configuration : ""));
            created(voter, entry);
        } else {
            trace.add(voter + " appends " + entry);
        }
        entry.holders.add(voter);
        boolean followsSame = previous == null ? entry.index() == 0 : previous.equals(entry.previous);
        if (!followsSame || !entry.content.equals(content)) {
            trace.fail(
                    Rule.LOG_MATCHING,
                    "%s has another %s than its leader, or has it after %s instead of %s"
                            .formatted(voter, entry, previous, entry.previous));
        }
    }

    private void created(String leader, Entry entry) {
        entries.put(entry.position, entry);
        leads(leader, entry.term());
        Entry before = leaderLogs.put(entry.term(), entry);
        if (before == null) {
            checkElection(leader, entry);
        } else if (!before.equals(entry.previous)) {
            trace.fail(Rule.LOG_MATCHING, "leader " + leader + " has lost its own entry " + before);
        }
    }

    /** The voter tells the leader of the term that it has the entries up to {@code last}. */
    synchronized void acknowledged(String voter, long term, TermIndex last) {
        Entry entry = entries.get(last);
        if (entry == null || !entry.holders.contains(voter)) {
            trace.fail(
                    Rule.ACKNOWLEDGEMENT_BINDS, voter + " acknowledges " + Entry.format(last) + " without having it");
        } else {
            noteAcknowledgement(voter, term, entry);
        }
    }

    /** The same in the reply to a heartbeat, which names only an index. The voter may have the entry in a snapshot. */
    synchronized void acknowledgedIndex(String voter, long term, long index) {
        if (leaderLogs.get(term) instanceof Entry log && log.at(index) instanceof Entry entry) {
            if (!entry.holders.contains(voter) && !entry.equals(committedAt(index))) {
                trace.fail(Rule.ACKNOWLEDGEMENT_BINDS, voter + " acknowledges " + entry + " without having it");
            }
            noteAcknowledgement(voter, term, entry);
        }
    }

    private void noteAcknowledgement(String voter, long term, Entry entry) {
        Conduct conduct = conduct(voter);
        conduct.acknowledged.merge(term, entry, (one, other) -> one.index() > other.index() ? one : other);
        conduct.votes
                .tailMap(term, false)
                .forEach((voteTerm, vote) -> checkBinding(voter, term, entry, voteTerm, vote));
    }

    /** Only a leader between the two terms can release a voter from an acknowledgement, by replacing the entry. */
    private void checkBinding(String voter, long ledTerm, Entry entry, long voteTerm, Vote vote) {
        if (vote.lastEntry().compareTo(entry.position) >= 0) {
            return;
        }
        // A candidate reads the end of its log after it has entered its term, and may have followed a later leader by
        // then.
        long before = vote.candidate().equals(voter) ? Long.MAX_VALUE : voteTerm;
        boolean mayBeReplaced = leaderLogs.subMap(ledTerm, false, before, false).values().stream()
                .anyMatch(log -> conduct(voter).ledIn.contains(log.term()) && !log.includes(entry));
        if (!mayBeReplaced) {
            trace.fail(
                    Rule.ACKNOWLEDGEMENT_BINDS,
                    "%s acknowledges %s in term %d, and votes in term %d for %s, whose log ends at %s"
                            .formatted(
                                    voter, entry, ledTerm, voteTerm, vote.candidate(), Entry.format(vote.lastEntry())));
        }
    }

    /** A voter that is still in an earlier term than the commit may obey a leader that lacks the entry. */
    synchronized void truncated(String voter, TermIndex first) {
        trace.add(voter + " truncates from " + Entry.format(first));
        tally.add(Event.TRUNCATIONS);
        if (first.getIndex() < commits.size()) {
            Commit commit = commits.get((int) first.getIndex());
            if (commit.entry().position.equals(first) && commit.term() <= conduct(voter).storedTerm) {
                trace.fail(Rule.LEADER_COMPLETENESS, voter + " truncates the committed entry " + commit.entry());
            }
        }
    }

    // ---- commits

    synchronized void applied(String voter, LogEntryProto content) {
        TermIndex position = TermIndex.valueOf(content);
        Entry entry = entries.get(position);
        Entry committed = committedAt(position.getIndex());
        if (committed != null) {
            if (!committed.content.equals(content)) {
                trace.fail(
                        Rule.STATE_MACHINE_SAFETY,
                        voter + " applies " + Entry.format(position) + ", but another voter has applied " + committed);
            }
        } else if (entry == null
                || !entry.content.equals(content)
                || entry.index() != commits.size()
                || (entry.previous != null && !entry.previous.equals(committedAt(entry.index() - 1)))) {
            trace.fail(
                    Rule.STATE_MACHINE_SAFETY,
                    voter + " applies " + Entry.format(position) + ", which does not continue the applied entries");
        } else {
            trace.add(voter + " is the first to apply " + entry);
            commitTerm(entry)
                    .ifPresentOrElse(
                            term -> commit(new Commit(entry, term)),
                            () -> trace.fail(
                                    Rule.MAJORITY_COMMITS, voter + " applies " + entry + " without a majority"));
        }
    }

    private void commit(Commit commit) {
        if (configurationAt(commit.entry().previous).isJoint()
                && !commit.entry().configuration.isJoint()) {
            tally.add(Event.VOTER_CHANGES);
        }
        commits.add(commit);
        leaderLogs.tailMap(commit.term(), false).values().forEach(log -> checkCompleteness(log, commit));
    }

    private OptionalLong commitTerm(Entry entry) {
        return leaderLogs.tailMap(entry.term()).values().stream()
                .filter(log -> log.includes(entry) && hasMajority(log, entry))
                .mapToLong(Entry::term)
                .findFirst();
    }

    /** Whether a majority has acknowledged an entry of this leader's own term, at or after {@code entry}, in a configuration since then. */
    private boolean hasMajority(Entry leaderLog, Entry entry) {
        long term = leaderLog.term();
        Set<Configuration> configurations = new HashSet<>();
        Entry earliest = leaderLog;
        for (Entry own = leaderLog;
                own != null && own.term() == term && own.index() >= entry.index();
                own = own.previous) {
            configurations.add(own.configuration);
            earliest = own;
        }
        Entry needed = earliest;
        Set<String> holders = needed.holders.stream()
                .filter(voter -> voter.equals(leaders.get(term))
                        || (conduct(voter).acknowledged.get(term) instanceof Entry last && last.includes(needed)))
                .collect(toSet());
        return configurations.stream().anyMatch(configuration -> configuration.hasMajority(holders));
    }

    // ---- questions

    /** The index of the last entry that any voter has applied. */
    synchronized long appliedIndex() {
        return commits.size() - 1L;
    }

    /** The configuration at that entry. */
    synchronized Configuration appliedConfiguration() {
        return configurationAt(committedAt(appliedIndex()));
    }

    /** Whether an entry has named the voter, but the last one that a majority has made permanent does not. Nobody need have applied it. */
    synchronized boolean isRemoved(String voter) {
        List<Entry> changes = entries.values().stream()
                .filter(entry -> entry.content.hasConfigurationEntry())
                .sorted(Collections.reverseOrder((one, other) -> one.position.compareTo(other.position)))
                .toList();
        return changes.stream().anyMatch(entry -> entry.configuration.names(voter))
                && changes.stream()
                        .filter(entry -> commitTerm(entry).isPresent())
                        .limit(1)
                        .anyMatch(entry -> !entry.configuration.names(voter));
    }

    private @Nullable Entry committedAt(long index) {
        return index >= 0 && index < commits.size() ? commits.get((int) index).entry() : null;
    }

    private Configuration configurationAt(@Nullable Entry entry) {
        return entry == null ? initial : entry.configuration;
    }

    private Conduct conduct(String voter) {
        return voters.computeIfAbsent(voter, _ -> new Conduct());
    }
}
