package io.muster.voter;

import io.muster.client.locate.NodeQuestions;
import io.muster.config.Role;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.HostPort;
import io.muster.node.config.NodeConfig;
import io.muster.node.voter.VoterPlace;
import io.muster.quorum.admission.VoterAdmission;
import io.muster.quorum.admission.VoterClaim;
import io.muster.quorum.engine.RatisMetadataLog;
import io.muster.quorum.files.VoterMilestones;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.voter.peers.GenerationWatch;
import io.muster.voter.peers.OtherVotersClient;
import io.muster.voter.peers.PeerDirectory;
import io.muster.voter.peers.VoterAddresses;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * This voter's side of the questions that voters ask each other about their logs. It runs the {@link VoterAdmission} over gRPC, and passes
 * each reply to the parts that may trust it. It keeps only the facts of its own disk, which a restart reads again. Thread-safe.
 */
final class VoterExchange implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(VoterExchange.class);
    private static final long SHOW_MS = 5_000;
    private static final long SHOW_LAST_MS = 500;

    /** The parts that learn from the replies of other voters. */
    record Learners(
            PeerDirectory peers,
            VoterAddresses addresses,
            GenerationWatch generations,
            QuotaUpdater quota,
            ExitingVoter exit,
            Divergence divergence) {}

    private final StorageDirectory storage;
    private final HostPort listener;
    private final BiConsumer<String, Throwable> onFailure;
    private final RatisMetadataLog log;
    private final LogView view;
    private final AutoJoin autoJoin;
    private final Learners learners;
    private final PeerLogs peerLogs;
    private final VoterAdmission admission;
    private final RecoveryProof recoveryProof;
    private volatile @Nullable DescribeNodeReply settledFacts;

    /** @throws MusterException CORRUPT if the records of other voters cannot be read */
    VoterExchange(
            VoterPlace place,
            RatisMetadataLog log,
            LogView view,
            OtherVotersClient connections,
            AutoJoin autoJoin,
            Learners learners) {
        NodeConfig config = place.config();
        this.storage = place.storage();
        this.listener = config.advertisedListener();
        this.onFailure = place.onFailure();
        this.log = log;
        this.view = view;
        this.autoJoin = autoJoin;
        this.learners = learners;
        this.recoveryProof = new RecoveryProof(config.nodeId());
        this.peerLogs = new PeerLogs(
                new NodeQuestions(place.channels()),
                learners.peers(),
                connections::openTo,
                connections::connectTo,
                new Asker());
        this.admission =
                new VoterAdmission(storage, log.raftId(), config.clusterName().orElse(""), config.voters(), peerLogs);
    }

    VoterAdmission admission() {
        return admission;
    }

    /** See {@link RecoveryProof}. */
    boolean rulesOutRecovery() {
        return recoveryProof.holds(view.isLoaded() ? log.settledSeats() : List.of());
    }

    /** The description of this voter's log for other voters; also available before it joins the quorum. */
    DescribeNodeReply diskFacts() {
        DescribeNodeReply known = settledFacts;
        if (known != null) {
            return known;
        }
        MetadataImage image = view.image();
        DescribeNodeReply.Builder facts = VoterClaims.toWire(admission.answer())
                .putAllKnownDirectories(new VoterMilestones(storage).knownDirectories());
        if (image.nextOffset() > 0) { // they do not change any more
            settledFacts = facts.setStoredLogId(image.logId())
                    .clearStoredRaftVoters()
                    .clearStoredRaftVotersSince()
                    .build();
        }
        return facts.build();
    }

    /** Moves the log of a voter that has diverged aside, and returns its new Raft id. */
    String rejoin() {
        String raftId = admission.rejoin();
        settledFacts = null;
        return raftId;
    }

    /** Shows this voter's position regularly, until the executor shuts down. */
    void start(ScheduledExecutorService executor) {
        showEvery(SHOW_MS, executor);
    }

    /** Tells the other voters that this process is shutting down, now and until the executor shuts down. */
    void announceExit(ScheduledExecutorService executor) {
        peerLogs.announceExit();
        log.exits().ownProcessExits(log.raftId());
        admission.abandonQuestions();
        show();
        try {
            // The hand-over may take long, and VoterExit needs recent answers.
            showEvery(ExitingVoter.ASK_MS, executor);
        } catch (RejectedExecutionException closed) {
            // A closed voter has nothing to wait for.
        }
    }

    private void showEvery(long pauseMs, ScheduledExecutorService executor) {
        var unused = executor.scheduleWithFixedDelay(this::show, pauseMs, pauseMs, TimeUnit.MILLISECONDS);
    }

    /** Tells the other voters the position of this voter's log, and notes what they know of it. */
    private void show() {
        log.checkFiles();
        if (log.halt().isPresent()) {
            return; // its files no longer say what it has
        }
        try {
            var unused = diskFacts(); // cached here, so that an I/O thread need not read it from disk
            admission.show(log.reached()).ifPresent(stop -> onFailure.accept(String.valueOf(stop.getMessage()), stop));
        } catch (RuntimeException e) {
            LOG.warn("Could not tell the other voters the position of this voter's log, will retry: {}", e.toString());
        }
    }

    /** Call it after the log has closed. */
    @Override
    public void close() {
        if (log.halt().isEmpty()) {
            showLast();
        }
        peerLogs.close();
    }

    /** Tells the other voters the final position of this voter's log. */
    private void showLast() {
        try {
            admission.showLast(log.reached(), SHOW_LAST_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.debug("Could not tell the other voters the final position of this voter's log", e);
        }
    }

    private final class Asker implements PeerLogs.Asker {
        @Override
        public DescribeNodeRequest question(VoterClaim own, boolean takesPart) {
            DescribeNodeRequest.Builder question =
                    VoterClaims.question(own, takesPart, storage.generation()).toBuilder()
                            .setAdvertisedListener(listener.toString())
                            .putAllVoterHeaps(learners.quota().heaps());
            learners.divergence().ask(question);
            return question.build();
        }

        @Override
        public void learnHeaps(DescribeNodeReply reply) {
            learners.quota().learn(reply.getClusterId(), reply.getNodeId(), reply.getVoterHeapsMap());
        }

        @Override
        public void onReply(HostPort server, Optional<DescribeNodeReply> reply) {
            DescribeNodeReply own = diskFacts();
            if (own.getRaftLogBlank()) { // a blank voter joins the newer generation
                reply.ifPresent(node -> learners.generations().covered(server, node));
            } else {
                reply.ifPresent(node -> learners.generations().onReply(server, node));
            }
            Optional<DescribeNodeReply> peer = reply.filter(
                    node -> node.getClusterId().equals(storage.identity().clusterId())
                            && node.getGeneration() == storage.generation()
                            && node.getRolesList().contains(Role.CONTROLLER.word())
                            && !VoterClaims.answer(node).log().differsFrom(own.getStoredLogId()));
            peer.ifPresent(node -> learners.peers().onReply(server, node));
            peer.ifPresent(learners.divergence()::onReply);
            // Until it is admitted, a blank node may only have a copy of that voter's config.
            Optional<DescribeNodeReply> voter = peer.filter(
                    node -> !node.getRaftLogBlank() || node.getVoterWaits().isEmpty());
            voter.ifPresent(recoveryProof::onReply);
            learners.addresses()
                    .report(
                            server,
                            voter.map(node ->
                                    new VoterSeat(node.getRaftId(), node.getNodeId(), node.getQuorumEndpoint())));
        }

        @Override
        public void onExitHeard(int voter) {
            learners.exit().answered(voter, System.nanoTime());
        }

        @Override
        public boolean isOwnSeatSilent() {
            return autoJoin.isOwnSeatSilent();
        }

        @Override
        public int formatLevel() {
            return autoJoin.formatLevel();
        }
    }
}
