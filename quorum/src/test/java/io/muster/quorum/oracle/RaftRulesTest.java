package io.muster.quorum.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.quorum.oracle.Trace.Rule;
import io.muster.quorum.oracle.Trace.Violation;
import io.muster.quorum.wire.RatisIds;
import java.util.List;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Short histories on each side of the oracle's rules. In each, voter a leads term 1, and all three have its first entry. */
class RaftRulesTest {
    private static final LogEntryProto FIRST = entry(1, 0);
    private static final LogEntryProto SECOND = entry(1, 1);

    private final Trace trace = new Trace();
    private final RaftRules rules = new RaftRules(Set.of("a", "b", "c"), trace, new Tally());

    @BeforeEach
    void found() {
        rules.voted("b", 1, "a", TermIndex.PROTO_DEFAULT);
        List.of("a", "b", "c").forEach(voter -> rules.appended(voter, null, FIRST));
        rules.acknowledged("b", 1, at(FIRST));
        rules.applied("a", FIRST);
    }

    @Test
    void aTermHasOneLeader() {
        assertBreaks(Rule.ELECTION_SAFETY, () -> rules.leads("b", 1));
    }

    @Test
    void aLeaderNeedsAMajority() {
        assertBreaks(Rule.ELECTION_SAFETY, () -> rules.appended("c", at(FIRST), entry(2, 1)));
    }

    @Test
    void aVoteBreaksAnEarlierAcknowledgement() {
        replicate(SECOND, "b");
        assertBreaks(Rule.ACKNOWLEDGEMENT_BINDS, () -> rules.voted("b", 2, "c", at(FIRST)));
    }

    @Test
    void anAcknowledgementBreaksAnEarlierVote() {
        rules.voted("b", 2, "c", at(FIRST));
        assertBreaks(Rule.ACKNOWLEDGEMENT_BINDS, () -> replicate(SECOND, "b"));
    }

    @Test
    void anEntryHasOnePredecessor() {
        rules.appended("a", at(FIRST), SECOND);
        rules.appended("a", at(SECOND), entry(1, 2));
        elect("c", "b", entry(2, 1));
        assertBreaks(Rule.LOG_MATCHING, () -> rules.appended("c", at(entry(2, 1)), entry(1, 2)));
    }

    /** Figure 3.7 of the dissertation. */
    @Test
    void copiesOfAnEntryOfAnEarlierTermDoNotCommitIt() {
        rules.appended("a", at(FIRST), SECOND);
        rules.voted("b", 3, "a", at(SECOND));
        rules.appended("a", at(SECOND), entry(3, 2));
        rules.appended("b", at(FIRST), SECOND);
        rules.acknowledged("b", 3, at(SECOND));
        assertBreaks(Rule.MAJORITY_COMMITS, () -> rules.applied("a", SECOND));
    }

    @Test
    void aLeaderHasTheCommittedEntries() {
        replicate(SECOND, "b");
        rules.applied("a", SECOND);
        rules.voted("b", 2, "c", at(SECOND));
        assertBreaks(Rule.LEADER_COMPLETENESS, () -> rules.appended("c", at(FIRST), entry(2, 1)));
    }

    @Test
    void onlyAVoterOfAnEarlierTermMayTruncateACommittedEntry() {
        rules.truncated("c", at(FIRST));
        rules.storedTerm("b", 1);
        assertBreaks(Rule.LEADER_COMPLETENESS, () -> rules.truncated("b", at(FIRST)));
    }

    @Test
    void allApplyTheSameEntry() {
        assertBreaks(Rule.STATE_MACHINE_SAFETY, () -> rules.applied("c", entry(2, 0)));
    }

    @Test
    void aVoterIsRemovedOnceAMajorityHasTheFinalConfiguration() {
        replicate(configuration(1, "a", "b", "c"), "b");
        LogEntryProto removal = configuration(2, "a", "b");
        rules.appended("a", TermIndex.valueOf(1, 1), removal);
        assertThat(rules.isRemoved("c")).isFalse();

        replicate(removal, "b");

        assertThat(List.of("a", "b", "c", "never-added"))
                .filteredOn(rules::isRemoved)
                .containsExactly("c");
    }

    private void assertBreaks(Rule rule, Runnable event) {
        assertThat(trace.violation()).isEmpty();
        event.run();
        assertThat(trace.violation().map(Violation::rule)).contains(rule);
    }

    private void elect(String leader, String elector, LogEntryProto first) {
        rules.voted(elector, first.getTerm(), leader, at(FIRST));
        rules.appended(leader, at(FIRST), first);
    }

    private void replicate(LogEntryProto entry, String follower) {
        TermIndex previous = TermIndex.valueOf(1, entry.getIndex() - 1);
        rules.appended("a", previous, entry);
        rules.appended(follower, previous, entry);
        rules.acknowledged(follower, 1, at(entry));
    }

    private static LogEntryProto configuration(long index, String... voters) {
        var configuration = RaftConfigurationProto.newBuilder();
        for (String voter : voters) {
            configuration.addPeers(RatisIds.peer(voter, "127.0.0.1:1").getRaftPeerProto());
        }
        return entry(1, index).toBuilder().setConfigurationEntry(configuration).build();
    }

    private static LogEntryProto entry(long term, long index) {
        return LogEntryProto.newBuilder().setTerm(term).setIndex(index).build();
    }

    private static TermIndex at(LogEntryProto entry) {
        return TermIndex.valueOf(entry);
    }
}
