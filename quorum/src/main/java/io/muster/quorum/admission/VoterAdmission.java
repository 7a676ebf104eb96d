package io.muster.quorum.admission;

import io.muster.config.Voter;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.HostPort;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.durability.StartChecks;
import io.muster.quorum.files.DiskFailure;
import io.muster.quorum.files.RaftFiles;
import io.muster.quorum.files.VoterMilestones;
import io.muster.quorum.files.WayBack;
import io.muster.quorum.wire.RatisIds;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Admits a voter to the quorum only after the others have confirmed that its directory has lost nothing, and answers
 * the same question for them. A node that hosts a voter counts its start, serves {@link #answer} on its listener, calls
 * {@link #await}, then starts the log, and from then on reports its position with {@link #show}. A voter that is added later needs no
 * admission: its Raft id has never voted. Thread-safe.
 */
public final class VoterAdmission {
    private static final SafeLogger LOG = SafeLogger.of(VoterAdmission.class);
    /** How long to wait for late replies although there are enough: a late voter may know more. */
    private static final long GRACE_MS = 1_000;

    /** Pause between surveys of the voters while this one waits: a voter that knows newer ones may start later. */
    private static final long LEARN_EVERY_MS = 500;

    /** How often an unchanged reason to wait is logged again. */
    private static final long SAY_EVERY_MS = 60_000;

    private final StorageDirectory storage;
    private final VoterMilestones milestones;
    private final String raftId;
    /** The voters as this one knew them when it started. */
    private final List<Voter> voters;

    private final Questions questions;
    private final PeerLogProbe probe;
    private final VoterNotes notes;
    private final PresentVoters presentVoters;
    private final int nodeId;
    private final String run = UUID.randomUUID().toString();
    private volatile VoterPosition reached = VoterPosition.NONE;
    private volatile boolean takesPart;
    private volatile boolean wasRemoved;

    /** The highest index of a stored configuration after which this voter can have been removed; -1 for none. */
    private final AtomicLong voterSince = new AtomicLong(-1);

    private volatile Supplier<List<Voter>> present;
    /** Index of the newest configuration that other voters have reported; -1 for none. */
    private long learnedSince = -1;

    private volatile String waits = "it has not contacted the other voters yet";

    /**
     * @param raftId the id with which its log starts; the node id only for an initial voter
     * @param voters the voters, as the log on this disk names them, or else the initial ones; empty if there are neither
     * @throws MusterException CORRUPT if the records of other voters cannot be read
     */
    public VoterAdmission(StorageDirectory storage, String raftId, List<Voter> voters, PeerLogProbe probe) {
        this.raftId = raftId;
        this.storage = storage;
        this.milestones = new VoterMilestones(storage);
        this.voters = List.copyOf(voters);
        this.nodeId = storage.identity().nodeId();
        this.present = () -> this.voters;
        this.probe = probe;
        this.presentVoters = new PresentVoters(
                () -> ofThisQuorum(probe.everybody()), () -> StartChecks.votersSince(storage), System::nanoTime);
        this.questions = new Questions(
                () -> present.get().stream()
                        .filter(voter -> voter.id() != nodeId)
                        .toList(),
                probe);
        this.notes = new VoterNotes(
                storage.votersSeen(), storage.votersMarks(), storage.identity().clusterId());
    }

    /**
     * Lets a voter without a log enter the quorum that there is now: its majority may have been lost and the quorum begun anew, which no
     * config file tells. Called before anything else of a voter uses the directory. Blocks for a second or two at most.
     */
    public static void enterNewestQuorum(StorageDirectory storage, PeerLogProbe probe) {
        if (RaftFiles.isBlank(storage.raftDirectory())) {
            newest(storage, probe.everybody()).ifPresent(answer -> storage.noteGeneration(answer.generation()));
            storage.enterNewestGeneration();
        }
    }

    /** Who belongs to a newer generation than this voter, the newest of all. */
    private static Optional<PeerLog> newest(StorageDirectory storage, List<PeerLog> answers) {
        return answers.stream()
                .filter(answer -> answer.clusterId().equals(storage.identity().clusterId()))
                .filter(answer -> answer.generation() > storage.generation())
                .max(Comparator.comparingLong(PeerLog::generation));
    }

    /** This voter's description of its own storage. */
    public PeerLog answer() {
        boolean blank = !milestones.wasBootstrapped() && RaftFiles.isBlank(storage.raftDirectory());
        return new PeerLog(
                storage.identity().nodeId(),
                storage.identity().clusterId(),
                storage.identity().directoryId(),
                blank,
                milestones.knownDirectories(),
                milestones.notesVoters(),
                Optional.empty());
    }

    /**
     * Tells another voter what this one knows about it. If that voter takes part, this is recorded on disk before the
     * reply is sent.
     *
     * @param acknowledged the position that a voter has acknowledged to the leader, if the leader runs in this process
     * @throws MusterException FAILED_PRECONDITION if it cannot be written to disk
     */
    public Optional<VoterClaim> answer(
            VoterClaim other, boolean joins, IntFunction<Optional<VoterPosition>> acknowledged) {
        boolean stranger = other.nodeId() == nodeId
                || !other.clusterId().equals(storage.identity().clusterId())
                || present.get().stream().noneMatch(voter -> voter.id() == other.nodeId());
        if (stranger) {
            return Optional.empty();
        }
        Optional<VoterClaim> known = notes.of(other.nodeId())
                .map(claim -> acknowledged
                        .apply(other.nodeId())
                        .map(at -> claim.withReached(claim.reached().furthest(at)))
                        .orElse(claim));
        boolean welcome = known.map(other::forgets).orElse("").isEmpty();
        if (!welcome) {
            LOG.warn(
                    "Refused voter {}, because its directory has lost data: {}",
                    other.nodeId(),
                    known.map(other::forgets).orElse(""));
        } else if (joins) {
            try {
                notes.note(other);
            } catch (IOException e) {
                throw new MusterException(ErrorCode.FAILED_PRECONDITION, DiskFailure.sentence(storage.path(), e), e);
            }
        }
        return known;
    }

    /** The voters that others know of, if they know more than this disk. */
    public PresentVoters presentVoters() {
        return presentVoters;
    }

    /** Why this voter does not take part yet; empty once it is admitted. */
    public String waits() {
        return waits;
    }

    /**
     * Returns once this voter may take part in the quorum.
     *
     * @param roundMs pause before a failed question is repeated; milliseconds
     * @throws MusterException FAILED_PRECONDITION or CORRUPT if it must not take part with its present directory
     */
    public void await(long roundMs) throws InterruptedException {
        try {
            reached = StartChecks.check(storage);
            learnVoters();
            Optional<VoterClaim> earlier = milestones.wasAdmitted() ? Optional.of(claim()) : Optional.empty();
            boolean returns = milestones.hasJoined() || !answer().blank();
            Map<Integer, String> directories = returns
                    ? until(this::judgeReturn, false, roundMs)
                    : until(() -> judgeBlank(earlier), false, roundMs);
            if (!milestones.wasAdmitted()) {
                milestones.markAdmitted(directories);
            }
            questions.forget();
            until(this::judgeShown, true, roundMs);
            if (!milestones.hasJoined()) {
                milestones.markJoined();
                LOG.debug(
                        "Voter {} was admitted to the quorum; directories of the other voters: {}",
                        nodeId,
                        directories);
            }
            storage.confirmPlace();
            takesPart = true;
            waits = "";
        } catch (IOException e) {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, DiskFailure.sentence(storage.path(), e), e);
        }
    }

    /** True for a voter that waits to be added, or was added and never answered anybody. It may have a part of the log. */
    public boolean isNewcomer() {
        return !hasInitialId() && !milestones.wasAdmitted();
    }

    private boolean hasInitialId() {
        return raftId.equals(Integer.toString(nodeId));
    }

    /** This voter takes part now, and the voters may change from now on. */
    public void follow(Supplier<List<Voter>> voters) throws IOException {
        present = voters;
        if (!takesPart) {
            storage.confirmPlace();
            takesPart = true;
        }
    }

    /**
     * Why this voter does not count any more; empty if nobody says so. Only a committed configuration that is at least as new as the one on
     * this disk proves a removal, and only of a voter whose addition was committed: another one is still to be added.
     */
    private Optional<String> removal(List<PeerLog> answers) {
        Optional<String> recovered = recovery(answers);
        if (recovered.isPresent()) {
            return recovered;
        }
        LogEntryProto stored = StartChecks.lastConfiguration(storage);
        boolean isInitial = hasInitialId() && milestones.hasJoined();
        if (stored.hasConfigurationEntry() && (isInitial || RatisIds.isNamed(raftId, stored))) {
            voterSince.accumulateAndGet(stored.getIndex(), Math::max);
        }
        long since = voterSince.get();
        return since < 0
                ? Optional.empty()
                : knowing(answers, since)
                        .filter(answer -> !answer.names(raftId))
                        .map(answer -> "Voter " + nodeId + " was removed from the quorum, according to voter "
                                + answer.nodeId() + ". " + WayBack.toTheQuorum(nodeId));
    }

    private Optional<String> recovery(List<PeerLog> answers) {
        return newest(storage, answers)
                .map(answer -> new NewerGeneration(answer.generation(), "voter " + answer.nodeId()).recordIn(storage));
    }

    /**
     * For a voter that waits to be added: nobody can add it to a quorum that was recovered since it started, nor under an id that
     * was removed. Blocks for a second or two at most.
     *
     * @throws MusterException FAILED_PRECONDITION if that is so
     */
    public void checkCanBeAdded() {
        List<PeerLog> everybody = probe.everybody();
        ofThisQuorum(everybody).forEach(presentVoters::note);
        removal(everybody).ifPresent(sentence -> {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, sentence);
        });
    }

    private boolean isOfThisQuorum(PeerLog answer) {
        return answer.clusterId().equals(storage.identity().clusterId()) && answer.generation() == storage.generation();
    }

    /** The replies that count; a node of another cluster is among them, because that is a mistake to be told. */
    private List<PeerLog> answers() {
        return questions.answers().stream()
                .filter(answer -> answer.generation() >= storage.generation())
                .toList();
    }

    private List<PeerLog> ofThisQuorum(List<PeerLog> answers) {
        return answers.stream().filter(this::isOfThisQuorum).toList();
    }

    /** Who knows a newer configuration than this disk, the newest of all. */
    private Optional<PeerLog> newer(List<PeerLog> answers) {
        return knowing(answers, StartChecks.votersSince(storage) + 1);
    }

    /** Who knows the configuration at this index of the log or a later one, the newest of all. */
    private Optional<PeerLog> knowing(List<PeerLog> answers, long since) {
        return ofThisQuorum(answers).stream()
                .filter(answer -> !answer.voters().isEmpty() && answer.votersSince() >= since)
                .max(Comparator.comparingLong(PeerLog::votersSince));
    }

    /**
     * The voters may have changed while this one was away, or before its disk was lost: those that this disk or its config names may not
     * vote any more, or may be fewer than there are.
     */
    private void learnVoters() {
        boolean isBlankInitial = !milestones.wasAdmitted() && answer().blank();
        // Nobody else has to admit a sole voter, so a reply that it misses here would let it begin a second quorum.
        List<PeerLog> everybody =
                isBlankInitial && voters.size() == 1 ? probe.everybodyEvenIfSlow() : probe.everybody();
        Optional<PeerLog> newer = newer(everybody);
        Optional<String> removed = removal(everybody);

        if (removed.isEmpty() && isBlankInitial) {
            // A sole initial voter founded the log that another voter has, whether or not that one has a record of it.
            removed = newer.filter(answer -> voters.size() == 1 || !answer.names(raftId))
                    .map(answer -> "The log of voter " + nodeId
                            + " is blank. It is configured as an initial voter, but the voters have since changed, according to voter "
                            + answer.nodeId() + ". " + WayBack.toTheQuorum(nodeId));
        }
        if (removed.isPresent()) {
            waits = removed.get();
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, removed.get());
        }
        newer.filter(answer -> answer.votersSince() > learnedSince).ifPresent(answer -> {
            learnedSince = answer.votersSince();
            questions.forget(); // replies of former voters must not count
            List<Voter> voters = answer.voters().stream()
                    .map(seat -> new Voter(seat.nodeId(), HostPort.parse(seat.endpoint())))
                    .toList();
            present = () -> voters;
        });
    }

    private Verdict judgeReturn() {
        Optional<String> removed = removal(answers());
        if (removed.isPresent()) {
            return new Verdict.Refuse(removed.get());
        }
        return ReturnGuard.judge(
                claim(), storage.wasMoved(), storage.placeFile().toString(), present.get(), answers());
    }

    private Verdict judgeBlank(Optional<VoterClaim> earlier) {
        return BlankVoteGuard.judge(answer(), earlier, present.get(), answers());
    }

    private Verdict judgeShown() {
        // If the others may not have recorded this voter yet, it informs as many of them as a new voter does.
        int needed = milestones.hasJoined()
                ? ReturnGuard.others(present.get(), storage.wasMoved())
                : BlankVoteGuard.others(present.get());
        List<PeerLog> answers = answers();
        Verdict verdict = ReturnGuard.judge(claim(), false, storage.placeFile().toString(), present.get(), answers);
        return verdict instanceof Verdict.Refuse || answers.size() >= needed
                ? verdict
                : new Verdict.Wait("Voter " + nodeId + " must register with " + needed
                        + " of the other voters before it may vote; " + answers.size()
                        + " have recorded it. Start all voters.");
    }

    /** Asks until there are enough replies for a decision. Open questions and replies are kept between rounds. */
    private Map<Integer, String> until(Supplier<Verdict> judge, boolean takePart, long roundMs)
            throws InterruptedException {
        long beganNs = System.nanoTime();
        long learnedNs = beganNs;
        long saidNs = beganNs;
        Verdict said = null;
        while (true) {
            questions.ask(claim(), takePart, roundMs);
            // First, because a voter of the recovered quorum keeps no record of this one: its answer proves nothing.
            Verdict verdict =
                    recovery(answers()).<Verdict>map(Verdict.Refuse::new).orElseGet(judge);
            long now = System.nanoTime();
            if (verdict instanceof Verdict.Refuse refuse) {
                waits = refuse.sentence();
                throw new MusterException(ErrorCode.FAILED_PRECONDITION, refuse.sentence());
            }
            if (verdict instanceof Verdict.Admit admit
                    && (takePart
                            || questions.haveAllAnswered()
                            || now - beganNs >= TimeUnit.MILLISECONDS.toNanos(GRACE_MS))) {
                return admit.directories();
            }
            if (verdict instanceof Verdict.Wait wait) {
                waits = wait.sentence();
                // Not at once: voters that start together are not all reachable immediately.
                boolean due = now - beganNs >= TimeUnit.MILLISECONDS.toNanos(GRACE_MS)
                        && (!wait.equals(said) || now - saidNs >= TimeUnit.MILLISECONDS.toNanos(SAY_EVERY_MS));
                if (due) {
                    said = wait;
                    saidNs = now;
                    LOG.warn("{}", wait.sentence());
                }
                if (now - learnedNs >= TimeUnit.MILLISECONDS.toNanos(LEARN_EVERY_MS)) {
                    learnVoters();
                    learnedNs = System.nanoTime();
                }
            }
        }
    }

    private VoterClaim claim() {
        return new VoterClaim(
                nodeId,
                storage.identity().clusterId(),
                storage.identity().directoryId(),
                storage.startNumber(),
                run,
                reached,
                raftId);
    }

    /**
     * Reports this voter's position to every other voter, including those that were unreachable at its start. Returns
     * at once.
     *
     * @param now its position
     * @return a sentence about data that another voter knows of and this one has lost; empty if there is none so far
     */
    public Optional<String> show(VoterPosition now) {
        if (!takesPart) {
            return Optional.empty();
        }
        reached = now;
        List<PeerLog> answers = questions.renew(claim());
        Optional<String> removed = removal(answers);
        wasRemoved = removed.isPresent() && newest(storage, answers).isEmpty();
        if (removed.isPresent()) {
            return removed;
        }
        for (PeerLog answer : answers) {
            String forgotten = answer.seen().map(claim()::forgets).orElse("");
            if (!forgotten.isEmpty()) {
                return Optional.of(
                        ReturnGuard.refusal(nodeId, storage.identity().directoryId(), answer.nodeId(), forgotten));
            }
        }
        return Optional.empty();
    }

    /** True if the last {@link #show} found this voter removed from a quorum that was not recovered. */
    public boolean wasRemoved() {
        return wasRemoved;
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
            questions.askOnce(claim(), patienceMs);
        }
    }
}
