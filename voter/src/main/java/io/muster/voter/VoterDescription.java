package io.muster.voter;

import io.muster.controller.rpc.session.LeaseService;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.node.voter.VoterPlace;
import io.muster.quorum.NewestVoters;
import io.muster.quorum.admission.PeerLog;
import io.muster.quorum.engine.RatisMetadataLog;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.VoterHalt;
import io.muster.security.Caller;
import io.muster.voter.peers.PeerDirectory;
import java.util.List;

/** Adds a voter's part to the description of its node, and answers the questions of other voters. Thread-safe. */
final class VoterDescription {
    private final StorageDirectory storage;
    private final String quorumEndpoint;
    private final RatisMetadataLog log;
    private final LogView view;
    private final VoterExchange exchange;
    private final PendingAddition addition;
    private final PeerDirectory peers;
    private final QuotaUpdater quota;
    private final LeaseService leases;
    private final Divergence divergence;

    VoterDescription(
            VoterPlace place,
            RatisMetadataLog log,
            LogView view,
            VoterExchange exchange,
            PendingAddition addition,
            PeerDirectory peers,
            QuotaUpdater quota,
            LeaseService leases,
            Divergence divergence) {
        this.divergence = divergence;
        this.storage = place.storage();
        this.quorumEndpoint = place.config().quorumEndpoint().toString();
        this.log = log;
        this.view = view;
        this.exchange = exchange;
        this.addition = addition;
        this.peers = peers;
        this.quota = quota;
        this.leases = leases;
    }

    void describe(DescribeNodeRequest request, DescribeNodeReply.Builder reply) {
        int leader = view.leaderId();
        MetadataImage image = view.image();
        reply.mergeFrom(exchange.diskFacts())
                .setControllerId(leader)
                .setController(peers.endpointOf(leader).orElse(""))
                .setAppliedOffset(image.nextOffset())
                .setLogId(image.logId())
                .setVoterWaits(waits())
                .setBrokerCount(image.brokerCount())
                .setRulesOutRecovery(exchange.rulesOutRecovery())
                .putAllVoterHeaps(quota.heaps())
                .putAllVoterListeners(peers.endpoints())
                .setQuorumEndpoint(quorumEndpoint);
        divergence.answer(request, reply);
        if (request.getWantsLeaseSilence()) {
            reply.putAllLeaseSilenceMs(leases.silenceMs());
        }
        if (view.isLoaded()) {
            long since = log.settledSince();
            List<VoterSeat> seats = log.settledSeats();
            if (since == log.settledSince()) { // old voters with a newer index would look like a removal
                reply.addAllRaftVoters(VoterClaims.toWire(seats)).setRaftVotersSince(since);
            }
            NewestVoters newest = log.newestVoters();
            reply.addAllNewestRaftIds(newest.raftIds()).setNewestRaftIdsSince(newest.since());
        }
        boolean isOfThisQuorum = request.getGeneration() == storage.generation();
        if (request.hasVoter()
                && isOfThisQuorum
                && Caller.maySpeakForVoter(request.getVoter().getNodeId())) {
            var claim = VoterClaims.fromWire(request.getVoter());
            PeerLog own = VoterClaims.answer(reply);
            if (own.isForeign(claim)) {
                return;
            }
            quota.learn(claim.clusterId(), claim.nodeId(), request.getVoterHeapsMap());
            if (log.isVoter(claim.nodeId())) {
                peers.onQuestion(claim.nodeId(), request.getAdvertisedListener());
                log.exits().heard(claim.raftId(), claim.run(), request.getExiting(), System.nanoTime());
            }
            // the answer counts as a promise, so it is on this disk before it is sent
            exchange.admission()
                    .answer(
                            own,
                            claim,
                            request.getTakesPart() && !reply.getHalt().getFilesLost(),
                            log::acknowledgedBy)
                    .map(VoterClaims::toWire)
                    .ifPresent(reply::setSeen);
        }
    }

    private String waits() {
        return log.halt()
                .map(VoterHalt::getReason)
                .orElseGet(() -> addition.isWaiting()
                        ? addition.reason()
                        : exchange.admission().waits());
    }
}
