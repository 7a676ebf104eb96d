package io.muster.quorum.admission;

import io.muster.config.Voter;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.record.PeerVersion;
import io.muster.net.HostPort;
import io.muster.quorum.admission.PeerLog.Flag;
import io.muster.quorum.admission.StartingVoter.Stage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Decides whether a starting voter founds a cluster, resumes, joins, waits or is refused. ADR 4 has the reasons and the cases that no node
 * can detect. Pure and immutable.
 *
 * <p>Two things must not happen. A Raft id must not vote after it has forgotten a vote or an entry, so each start is checked against the
 * records of <em>witnesses</em>. And a log must not start beside another one, so any sign of a log forbids founding.
 *
 * <p>A voter without a log enters the newest generation that other nodes know.
 */
public final class StartDecision {
    private final StartingVoter self;
    private final Peers peers;
    private final List<HostPort> unreachable;
    private final StartMessages messages;

    /** @param replies the answers to this voter's claim, at most one for each node */
    public StartDecision(StartingVoter self, List<PeerLog> replies, Survey survey) {
        this.self = self;
        this.peers = new Peers(self, replies, survey.answers());
        this.unreachable = survey.unreachable();
        this.messages = new StartMessages(self, peers);
    }

    /** Why a running voter must stop, if it must. It believes only admitted voters of its own log. */
    public static Optional<Verdict.Refuse> whileRunning(StartingVoter self, List<PeerLog> replies) {
        List<PeerLog> admitted =
                replies.stream().filter(peer -> peer.is(Flag.ADMITTED)).toList();
        return new StartDecision(self, admitted, Survey.NONE).refusal();
    }

    /** Why a voter that waits to be added never can be, if that is so. */
    public Optional<Verdict.Refuse> whileJoining() {
        boolean isLogGone =
                !self.directory().logHolders().isEmpty() && logHolders().isEmpty();
        return isLogGone && self.log().isBlank() ? Optional.of(new Verdict.Unusable(messages.logIsGone())) : refusal();
    }

    public Verdict verdict() {
        Verdict verdict = self.isReturning() ? resume() : firstStart();
        if (verdict instanceof Verdict.Wait) {
            Optional<PeerLog> other = peers.withForeignMajority(ids(voters()))
                    .or(() -> rival().filter(peer -> peers.isMajority(peer, self.listedIds())));
            if (other.isPresent()) {
                return new Verdict.Unusable(messages.foreign(other.get()));
            }
        }
        return verdict;
    }

    /** Whether the verdict would start a second log if a node that has not answered had one. The caller must then ask again. */
    public boolean reliesOnSilence() {
        Verdict verdict = verdict();
        return verdict instanceof Verdict.Found
                || (verdict instanceof Verdict.Resume
                        && voters().size() == 1
                        && self.listed().size() > 1);
    }

    /**
     * The {@link #verdict()}, unless this voter must wait for an upgrade. As the controller, it would raise the format level under the others.
     *
     * @param isLevelSupported whether the log has a format level that this version runs at; asked only beside a voter of the previous release
     */
    public Verdict verdict(BooleanSupplier isLevelSupported) {
        Optional<String> unsupported = unsupportedVoter();
        if (unsupported.isPresent()) {
            return new Verdict.Wait(unsupported.get());
        }
        Verdict verdict = verdict();
        if (verdict instanceof Verdict.Wait || verdict instanceof Verdict.Refuse) {
            return verdict;
        }
        return peers.ofThisOrNewerQuorum()
                .filter(peer -> peer.is(Flag.PREVIOUS_RELEASE) && !peer.log().isBlank())
                .findFirst()
                .filter(peer -> !isLevelSupported.getAsBoolean())
                .<Verdict>map(peer -> new Verdict.Wait(messages.unfinalized(peer)))
                .orElse(verdict);
    }

    /** The message about an answering voter of an unsupported release, if there is one. */
    public Optional<String> unsupportedVoter() {
        return peers.ofThisOrNewerQuorum()
                .filter(peer -> peer.is(Flag.UNSUPPORTED_RELEASE))
                .map(PeerLog::nodeId)
                .min(Integer::compare)
                .map(node -> PeerVersion.unsupported("Voter " + node));
    }

    // ---- a voter that has taken part

    private Verdict resume() {
        if (wasReplaced()) {
            boolean successorAnswers = peers.ofThisQuorum().anyMatch(peer -> peer.nodeId() == self.nodeId());
            return peers.haveLeader() && !successorAnswers
                    ? new Verdict.Rejoin(messages.successorResponds())
                    : new Verdict.Wait(successorAnswers ? messages.successorResponds() : messages.noLeaderToRejoin());
        }
        Optional<Verdict.Refuse> refusal = refusal();
        if (refusal.isPresent()) {
            return refusal.get();
        }
        Optional<PeerLog> rival = rival();
        if (rival.isPresent()) {
            return new Verdict.Wait(messages.rival(rival.get()));
        }
        // A newer version of a moved directory may have run while all voters but one were away.
        int needed = self.directory().wasMoved() ? voters().size() - 1 : voters().size() / 2;
        return witnesses().size() >= needed
                ? new Verdict.Resume()
                : new Verdict.Wait(messages.unconfirmedReturn(needed, missing()));
    }

    /** Whether the only objection to this directory is that another one of this node has its seat. */
    private boolean wasReplaced() {
        return refusal().filter(Verdict.Removed.class::isInstance).isPresent()
                && isSeatTaken()
                && peers.replies().allMatch(peer -> forgotten(peer).isEmpty());
    }

    private boolean isSeatTaken() {
        return self.seat()
                .filter(own -> committedVoters().orElse(List.of()).stream().anyMatch(own::succeeds))
                .isPresent();
    }

    /** Of two logs, the first to start goes on. So a running quorum can always restart its voters. */
    private Optional<PeerLog> rival() {
        Set<Integer> related = new HashSet<>(self.listedIds());
        related.addAll(ids(voters()));
        return peers.withRivalQuorum(related)
                .filter(rival -> peers.ofThisQuorum().noneMatch(peer -> peer.is(Flag.ADMITTED)));
    }

    private Optional<Verdict.Refuse> refusal() {
        return peers.withNewerGeneration()
                .<Verdict.Refuse>map(peer ->
                        new Verdict.Superseded(new NewerGeneration(peer.log().generation(), "voter " + peer.nodeId())))
                .or(this::removal)
                .or(() -> peers.replies()
                        .filter(peer -> !forgotten(peer).isEmpty())
                        .findFirst()
                        .map(peer -> new Verdict.Unusable(messages.stale(peer, forgotten(peer)))));
    }

    /** Only a committed configuration that is at least as new as one with this voter proves its removal. */
    private Optional<Verdict.Refuse> removal() {
        long since = self.directory().memberSince();
        return peers.withNewestVoters()
                .filter(peer -> since >= 0 && peer.log().votersSince() >= since)
                .filter(peer -> !peer.log().names(self.claim().raftId()))
                .map(peer -> new Verdict.Removed(messages.removed(peer)));
    }

    private String forgotten(PeerLog peer) {
        return peer.seen().map(self.claim()::forgets).orElse("");
    }

    // ---- a voter that has not

    private Verdict firstStart() {
        if (!self.hasInitialId()) {
            return new Verdict.Join(
                    self.log().isBlank() ? newestGeneration() : self.log().generation());
        }
        Optional<PeerLog> knowsThisDirectory = peers.replies()
                .filter(peer -> hasSeenEarlierSelf(peer)
                        && peer.seen()
                                .orElseThrow()
                                .directoryId()
                                .equals(self.claim().directoryId()))
                .findFirst();
        // A replaced directory is blank after it has moved its files aside.
        if (knowsThisDirectory.isPresent() && !isSeatTaken()) {
            return new Verdict.Unusable(messages.emptied(knowsThisDirectory.get()));
        }
        if (peers.withNewerGeneration().filter(peer -> peer.is(Flag.HAS_LEADER)).isPresent()) {
            return new Verdict.Join(newestGeneration());
        }
        if (mustBeAdded()) {
            return peers.haveLeader()
                    ? new Verdict.Join(self.log().generation())
                    : new Verdict.Wait(messages.noMajority(logHolders().keySet()));
        }
        return isLate() ? confirmFirstStart(moreThanHalfOfTheOthers(), new Verdict.Resume()) : found();
    }

    /** Whether its node id is no safe Raft id: it may have voted under it, or the quorum is not the one that it lists. */
    public boolean mustBeAdded() {
        Set<String> listed = self.listedIds().stream().map(String::valueOf).collect(Collectors.toSet());
        return self.isReturning()
                ? wasReplaced()
                : (!self.hasInitialId()
                        || peers.withNewerGeneration().isPresent()
                        || peers.replies().anyMatch(this::hasSeenEarlierSelf)
                        || peers.ofThisQuorum().anyMatch(peer -> !peer.log().isBlank() && !peer.is(Flag.NOTES_VOTERS))
                        || peers.withNewestVoters()
                                .filter(peer -> peer.log().voters().size() != listed.size()
                                        || !listed.stream().allMatch(peer.log()::names))
                                .isPresent());
    }

    /** Any record of this node counts, except the one that this directory left when it crashed while it announced itself. */
    private boolean hasSeenEarlierSelf(PeerLog peer) {
        return peer.seen()
                .filter(seen -> self.directory().stage() == Stage.NEW
                        || !seen.raftId().equals(self.claim().raftId())
                        || !forgotten(peer).isEmpty())
                .isPresent();
    }

    /** Whether the other listed voters have founded the log. Blank witnesses may have lost it, so they speak for no log that is silent. */
    private boolean isLate() {
        Map<Integer, String> witnesses = witnesses();
        Map<Integer, String> holders = logHolders();
        long heard = holders.entrySet().stream()
                .filter(witnesses.entrySet()::contains)
                .count();
        return heard > 0 && heard >= Math.min(holders.size(), moreThanHalfOfTheOthers());
    }

    private Verdict found() {
        if (!logHolders().isEmpty()) {
            return new Verdict.Wait(messages.noMajority(logHolders().keySet()));
        }
        Optional<PeerLog> objector = peers.ofThisName()
                .filter(peer -> peer.is(Flag.KNOWS_LOG) || foundsWithoutThisVoter(peer))
                .findFirst();
        if (objector.isPresent()) {
            return new Verdict.Wait(messages.objection(objector.get()));
        }
        if (self.listed().size() == 1 && self.directory().wasFormattedByNode() && !unreachable.isEmpty()) {
            return new Verdict.Wait(messages.unreachable(unreachable));
        }
        // The log that this node's broker has served may be on any voter that does not answer.
        int needed = self.directory().hasServed() ? self.listed().size() - 1 : moreThanHalfOfTheOthers();
        return confirmFirstStart(needed, new Verdict.Found());
    }

    private boolean foundsWithoutThisVoter(PeerLog peer) {
        return !peer.state().listed().isEmpty() && !peer.state().listed().contains(self.nodeId());
    }

    /** Any two such sets share a voter, so a second first start of one node id is always detected. */
    private int moreThanHalfOfTheOthers() {
        return self.listed().size() < 2 ? 0 : (self.listed().size() - 1) / 2 + 1;
    }

    private Verdict confirmFirstStart(int needed, Verdict.Admit admit) {
        return witnesses().size() >= needed
                ? admit
                : new Verdict.Wait(messages.unconfirmedFirstStart(needed, missing()));
    }

    private long newestGeneration() {
        return peers.withNewerGeneration().map(PeerLog::log).orElse(self.log()).generation();
    }

    // ---- what follows from the answers

    /** The voters to ask. They may have changed while this one was away. */
    public List<Voter> voters() {
        return peers.withNewestVoters()
                .filter(peer -> self.isReturning()
                        && peer.log().votersSince() > self.log().votersSince())
                .map(peer -> addresses(peer.log().voters()))
                .orElse(self.voters());
    }

    /** The directories of the voters whose replies count, by node id. */
    public Map<Integer, String> witnesses() {
        Set<Integer> voters = ids(voters());
        return peers.replies()
                .filter(peer -> voters.contains(peer.nodeId()) && vouches(peer))
                .collect(Collectors.toMap(PeerLog::nodeId, PeerLog::directoryId));
    }

    /** The node ids of the {@link #witnesses} that run no earlier release. */
    Set<Integer> witnessesOfThisRelease() {
        Set<Integer> witnesses = new HashSet<>(witnesses().keySet());
        peers.replies()
                .filter(peer -> peer.is(Flag.UNSUPPORTED_RELEASE) || peer.is(Flag.PREVIOUS_RELEASE))
                .forEach(peer -> witnesses.remove(peer.nodeId()));
        return witnesses;
    }

    private boolean vouches(PeerLog peer) {
        String raftId = peer.state().raftId();
        if (peer.is(Flag.AWAITS_ADDITION)) {
            // A voter can be needed before its own log shows that it was added.
            return !peer.log().isBlank() && self.log().names(raftId);
        }
        if (!self.log().isBlank() || !self.hasInitialId()) {
            return !peer.isNew();
        }
        if (!peer.log().voters().isEmpty()) {
            return peer.log().names(self.claim().raftId());
        }
        boolean mayHaveOtherVoters = !peer.log().isBlank() && peer.log().id() != 0;
        return !mayHaveOtherVoters && peer.state().listed().equals(self.listedIds());
    }

    /**
     * For a blank, listed voter: the directories that have a log of this name, by node id. It must remember them, because their silence
     * proves nothing. It forgets one when that node answers with a blank directory.
     */
    public Map<Integer, String> logHolders() {
        Map<Integer, String> holders = new TreeMap<>(self.directory().logHolders());
        if (!self.isReturning() && !self.listed().isEmpty()) {
            peers.ofThisName().filter(peer -> peer.log().isBlank()).forEach(peer -> holders.remove(peer.nodeId()));
            peers.ofThisName()
                    .filter(peer -> !peer.log().isBlank())
                    .forEach(peer -> holders.put(peer.nodeId(), peer.directoryId()));
        }
        return holders;
    }

    /** The committed voters according to the other nodes; empty if none of them knows. */
    public Optional<List<VoterSeat>> committedVoters() {
        return peers.withNewestVoters().map(peer -> peer.log().voters());
    }

    private List<Voter> missing() {
        Set<Integer> witnesses = witnesses().keySet();
        return voters().stream()
                .filter(voter -> voter.id() != self.nodeId() && !witnesses.contains(voter.id()))
                .toList();
    }

    static List<Voter> addresses(List<VoterSeat> seats) {
        return seats.stream()
                .map(seat -> new Voter(seat.nodeId(), HostPort.parse(seat.endpoint())))
                .toList();
    }

    private static Set<Integer> ids(List<Voter> voters) {
        return voters.stream().map(Voter::id).collect(Collectors.toSet());
    }
}
