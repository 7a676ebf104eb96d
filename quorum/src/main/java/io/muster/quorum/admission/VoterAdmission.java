package io.muster.quorum.admission;

import io.muster.config.Voter;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.broker.NodeRemovedException;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.admission.PeerLog.Flag;
import io.muster.quorum.durability.StartChecks;
import io.muster.quorum.files.DiskFailure;
import io.muster.quorum.files.DivergedLogs;
import io.muster.quorum.files.VoterMilestones;
import io.muster.quorum.wire.RatisIds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.util.function.CheckedRunnable;

/**
 * Collects the inputs of a {@link StartDecision}, records its outcome, and answers the questions of other voters. A node that hosts a voter
 * counts its start, serves {@link #answer} on its listener, calls {@link #await}, starts the log under {@link #raftId}, and from then on
 * reports its position with {@link #show}. Thread-safe.
 */
public final class VoterAdmission {
    private static final SafeLogger LOG = SafeLogger.of(VoterAdmission.class);

    /** How long to wait for late replies although there are enough: a late voter may know more. */
    private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(1);

    /** Pause between surveys while this voter waits. */
    private static final long SURVEY_EVERY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final StorageDirectory storage;
    private final VoterMilestones milestones;
    private final OwnDirectory directory;
    private final Questions questions;
    private final PeerLogProbe probe;
    private final PresentVoters presentVoters;
    private final int nodeId;
    private volatile VoterNotes notes;
    private volatile String raftId;
    private volatile VoterPosition reached = VoterPosition.NONE;
    private volatile Supplier<List<Voter>> present;
    private volatile boolean takesPart;
    private volatile boolean awaitsAddition;
    private volatile String waits = "it has not contacted the other voters yet";

    // Used only by await.
    private Survey survey = Survey.NONE;
    private boolean hasReadLevel;
    private boolean isLevelSupported;

    /**
     * @param raftId the id that its disk and its config give it; the node id only for an initial voter
     * @param clusterName empty if its config has none
     * @param listed its {@code controller.quorum.voters}
     * @throws MusterException CORRUPT if the records of other voters cannot be read
     */
    public VoterAdmission(
            StorageDirectory storage, String raftId, String clusterName, List<Voter> listed, PeerLogProbe probe) {
        this.raftId = raftId;
        this.storage = storage;
        this.milestones = new VoterMilestones(storage);
        this.directory = new OwnDirectory(storage, milestones, clusterName, listed);
        this.nodeId = storage.identity().nodeId();
        List<Voter> voters = directory.voters();
        this.present = () -> voters;
        this.probe = probe;
        this.presentVoters = new PresentVoters(
                () -> ofThisQuorum(probe.everybody()), () -> StartChecks.votersSince(storage), System::nanoTime);
        this.questions = new Questions(
                () -> present.get().stream()
                        .filter(voter -> voter.id() != nodeId)
                        .toList(),
                probe);
        this.notes = readNotes(storage);
    }

    private static VoterNotes readNotes(StorageDirectory storage) {
        return new VoterNotes(
                storage.votersSeen(), storage.votersMarks(), storage.identity().clusterId());
    }

    private StartingVoter self() {
        return directory.read(raftId, reached, present.get());
    }

    /** This voter's description of itself. Reads the disk. */
    public PeerLog answer() {
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        if (milestones.notesVoters()) {
            flags.add(Flag.NOTES_VOTERS);
        }
        if (awaitsAddition) {
            flags.add(Flag.AWAITS_ADDITION);
        } else if (takesPart) {
            flags.add(Flag.ADMITTED);
        }
        return self().describe(flags);
    }

    /**
     * Tells another voter what this one knows about it. If that voter takes part, this is recorded on disk before the
     * reply is sent.
     *
     * @param own the description of this voter in the same reply
     * @param acknowledged the position that a Raft id has acknowledged to the leader, if the leader runs in this process
     * @throws MusterException FAILED_PRECONDITION if it cannot be written to disk
     */
    public Optional<VoterClaim> answer(
            PeerLog own, VoterClaim other, boolean joins, Function<String, Optional<VoterPosition>> acknowledged) {
        if (!own.records(other) || present.get().stream().noneMatch(voter -> voter.id() == other.nodeId())) {
            return Optional.empty();
        }
        questions.started(other);
        Optional<VoterClaim> known = notes.of(other.raftId())
                .map(claim -> acknowledged
                        .apply(claim.raftId())
                        .map(at -> claim.withReached(claim.reached().furthest(at)))
                        .orElse(claim));
        String forgotten = known.map(other::forgets).orElse("");
        if (forgotten.isEmpty() && joins) {
            write(() -> notes.note(other));
        } else if (!forgotten.isEmpty() && other.reached().lastIndex() >= 0) {
            LOG.warn("Refused voter {}, because its directory has lost data: {}", other.nodeId(), forgotten);
        }
        return known;
    }

    /** The voters that others know of, if they know more than this disk. */
    public PresentVoters presentVoters() {
        return presentVoters;
    }

    /** Why this voter does not take part yet; empty once its log may start. */
    public String waits() {
        return waits;
    }

    /** The id under which its log must start. {@link #await} may change it. */
    public String raftId() {
        return raftId;
    }

    /**
     * Returns once the log may start: as that of an admitted voter, or to wait until it is added. In that case the storage may have entered
     * a newer generation.
     *
     * @param roundMs pause before a failed question is repeated; milliseconds
     * @throws MusterException FAILED_PRECONDITION or CORRUPT if it must not take part with its present directory
     */
    public void await(long roundMs) throws InterruptedException {
        reached = StartChecks.check(storage);
        survey = quickSurvey();
        // The first pass only asks, so that a voter that is not admitted leaves no record. The second announces this
        // start.
        StartDecision decision = decide(false, roundMs);
        if (decision.verdict() instanceof Verdict.Admit) {
            Map<Integer, String> witnesses = decision.witnesses();
            if (!milestones.wasAdmitted()) {
                write(() -> milestones.markAdmitted(witnesses));
            }
            questions.forget();
            decision = decide(true, roundMs);
        }
        if (decision.verdict() instanceof Verdict.Rejoin) {
            write(() -> LOG.warn(
                    "A newer directory of node {} has replaced this voter and is silent now, so this one rejoins with a blank log. The"
                            + " former log was moved to {}; delete it when the node is ready",
                    nodeId,
                    startOver()));
            prepareToJoin(storage.generation(), decideNow().logHolders());
        } else if (decision.verdict() instanceof Verdict.Join join) {
            prepareToJoin(join.generation(), decision.logHolders());
        } else {
            if (!milestones.hasJoined()) {
                write(milestones::markJoined);
            }
            write(storage::confirmPlace);
            takesPart = true;
        }
        waits = "";
    }

    /** Returns where the former files are. */
    private Path startOver() throws IOException {
        Path aside = directory.moveAside();
        reached = VoterPosition.NONE;
        raftId = RatisIds.newcomer(nodeId);
        return aside;
    }

    /**
     * For a voter that has diverged and waits. Blocks for a second or two at most.
     *
     * @throws MusterException FAILED_PRECONDITION if the quorum was recovered without it, or has removed it
     */
    public void checkCanRejoin() {
        new StartDecision(self(), List.of(), quickSurvey()).whileJoining().ifPresent(refusal -> {
            throw failure(refusal);
        });
    }

    /** Moves the files of a voter that has diverged aside, and returns the Raft id under which it waits to be added. Its log must not run. */
    public String rejoin() {
        List<Voter> voters = present.get();
        present = () -> voters;
        takesPart = false;
        awaitsAddition = true;
        if (!DivergedLogs.isMarked(storage)) {
            write(() -> DivergedLogs.mark(storage, "The first attempt to write this file failed."));
        }
        write(() -> LOG.warn(
                "Voter {} rejoins with a blank log. The former one was moved to {}, and may have acknowledged changes that the cluster lacks",
                nodeId,
                startOver()));
        prepareToJoin(storage.generation(), new StartDecision(self(), List.of(), quickSurvey()).logHolders());
        waits = "";
        return raftId;
    }

    private void prepareToJoin(long generation, Map<Integer, String> logHolders) {
        if (self().log().isBlank()) {
            storage.noteGeneration(generation);
            storage.enterNewestGeneration();
            notes = readNotes(storage);
        }
        questions.forget();
        write(() -> milestones.markLogHolders(logHolders));
        if (VoterSeat.isInitial(raftId)) {
            raftId = RatisIds.newcomer(nodeId);
        }
    }

    /** Asks until this voter need not wait any more. Open questions and replies are kept between rounds. */
    private StartDecision decide(boolean announces, long roundMs) throws InterruptedException {
        long beganNs = System.nanoTime();
        long surveyedNs = beganNs;
        WaitLog waitLog = new WaitLog(beganNs);
        while (true) {
            StartDecision decision = decideNow();
            long nowNs = System.nanoTime();
            boolean hasHeardEnough = nowNs - beganNs >= GRACE_NS || questions.haveAllAnswered();
            if (hasHeardEnough && !announces && decision.reliesOnSilence()) {
                // A restart must not wait long for hosts that are listed, but do not exist yet.
                survey = decision.verdict() instanceof Verdict.Found ? probe.everybodyEvenIfSlow() : quickSurvey();
                decision = decideNow();
            }
            Verdict verdict = decision.verdict(this::isLevelSupported);
            if (verdict instanceof Verdict.Refuse refuse && hasHeardEnough) {
                throw failure(refuse);
            }
            if (verdict instanceof Verdict.Join
                    || (verdict instanceof Verdict.Admit && (announces || hasHeardEnough))) {
                return decision;
            }
            if (verdict instanceof Verdict.Rejoin rejoin && hasHeardEnough) {
                if (probe.isOwnSeatSilent()) {
                    return decision;
                }
                verdict = new Verdict.Wait(rejoin.sentence());
            }
            if (verdict instanceof Verdict.Wait wait) {
                waits = wait.sentence();
                rememberLogHolders(decision);
                waitLog.levelFor(wait.sentence(), System.nanoTime())
                        .ifPresent(level -> LOG.log(level, "{}", wait.sentence()));
                if (nowNs - surveyedNs >= SURVEY_EVERY_NS) {
                    survey = quickSurvey();
                    // The answer of an older release must not outlast its process.
                    questions.askAgain(decision.witnessesOfThisRelease());
                    surveyedNs = System.nanoTime();
                }
            }
            questions.ask(self().claim(), announces, roundMs);
        }
    }

    /** The disk answers without a controller, which may need this voter for its election. */
    private boolean isLevelSupported() {
        if (!hasReadLevel) {
            hasReadLevel = true;
            isLevelSupported = directory.hasFormatLevel(LogCodec.OLDEST_RUNNING_LEVEL);
        }
        isLevelSupported = isLevelSupported || probe.formatLevel() >= LogCodec.OLDEST_RUNNING_LEVEL;
        return isLevelSupported;
    }

    /** The message about a running voter of an unsupported release, if there is one. Blocks for a second or two at most. */
    public Optional<String> unsupportedVoter() {
        return new StartDecision(self(), List.of(), quickSurvey()).unsupportedVoter();
    }

    private Survey quickSurvey() {
        return new Survey(probe.everybody(), List.of());
    }

    private StartDecision decideNow() {
        var decision = new StartDecision(self(), questions.answers(), survey);
        List<Voter> voters = decision.voters();
        present = () -> voters;
        awaitsAddition = decision.mustBeAdded();
        return decision;
    }

    private void rememberLogHolders(StartDecision decision) {
        Map<Integer, String> holders = decision.logHolders();
        if (!milestones.wasAdmitted() && !holders.equals(milestones.logHolders())) {
            write(() -> milestones.markLogHolders(holders));
        }
    }

    /**
     * For a voter whose log has started and waits to be added. Blocks for a second or two at most.
     *
     * @return the committed voters; empty if no node that answered knows them
     * @throws MusterException FAILED_PRECONDITION if nobody can add this voter any more
     */
    public Optional<List<VoterSeat>> checkCanBeAdded() {
        awaitsAddition = true;
        List<PeerLog> everybody = probe.everybody();
        ofThisQuorum(everybody).forEach(presentVoters::note);
        var decision = new StartDecision(self(), List.of(), new Survey(everybody, List.of()));
        decision.whileJoining().ifPresent(refusal -> {
            throw failure(refusal);
        });
        return decision.committedVoters();
    }

    private List<PeerLog> ofThisQuorum(List<PeerLog> answers) {
        return new Peers(self(), List.of(), answers).ofThisQuorum().toList();
    }

    /** This voter takes part now, and the voters may change from now on. */
    public void follow(Supplier<List<Voter>> voters) {
        present = voters;
        write(storage::confirmPlace);
        awaitsAddition = false;
        takesPart = true;
    }

    /**
     * Reports this voter's position to every other voter, including those that were unreachable at its start. Returns
     * at once.
     *
     * @return why this voter must stop, according to the replies so far
     */
    public Optional<MusterException> show(VoterPosition now) {
        if (!takesPart) {
            return Optional.empty();
        }
        reached = now;
        StartingVoter self = self();
        return StartDecision.whileRunning(self, questions.renew(self.claim()))
                .map(refusal -> refusal instanceof Verdict.Removed
                        ? NodeRemovedException.of(ErrorCode.FAILED_PRECONDITION, refusal.sentence())
                        : failure(refusal));
    }

    private MusterException failure(Verdict.Refuse refusal) {
        waits = refusal instanceof Verdict.Superseded superseded
                ? superseded.by().recordIn(storage)
                : refusal.sentence();
        return new MusterException(ErrorCode.FAILED_PRECONDITION, waits);
    }

    /** Lets the next {@link #show} reach every voter, including those that have not replied to the last one. */
    public void abandonQuestions() {
        questions.forget();
    }

    /**
     * Reports the final position of this voter to the others after it has stopped; waits for them up to the given time.
     */
    public void showLast(VoterPosition last, long patienceMs) throws InterruptedException {
        if (takesPart) {
            takesPart = false;
            reached = last;
            questions.forget();
            questions.askOnce(self().claim(), patienceMs);
        }
    }

    private void write(CheckedRunnable<IOException> write) {
        try {
            write.run();
        } catch (IOException e) {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, DiskFailure.sentence(storage.path(), e), e);
        }
    }
}
