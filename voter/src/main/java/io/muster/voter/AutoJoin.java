package io.muster.voter;

import io.muster.client.locate.ControllerCall;
import io.muster.client.locate.KnownCluster;
import io.muster.client.transport.Channels;
import io.muster.config.QuorumKeys;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.node.config.NodeConfig;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.Voter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lets a node that waits to vote ask for it by itself, as an operator would: in place of its own lost directory, at once, or when
 * a voter has been dead for long. The controller decides, and refuses what would cost the quorum its majority. Not thread-safe.
 */
final class AutoJoin implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(AutoJoin.class);
    private static final long SILENT_MS = 5_000;
    private static final Duration ASK = Duration.ofSeconds(3);
    /** A new voter has to catch up first. */
    private static final Duration CHANGE = Duration.ofMinutes(1);

    private final NodeConfig config;
    private final KnownCluster cluster;
    private final Map<Integer, Long> silentSinceNs = new HashMap<>();
    private String lastProblem = "";

    AutoJoin(NodeConfig config, Channels channels) {
        this.config = config;
        this.cluster = new KnownCluster(config.controllerServers(), channels);
    }

    /**
     * Asks once, if there is a reason. Blocks until the change is made or refused.
     *
     * @param isReplacing true if a voter has this node's id and address
     */
    void ask(boolean isReplacing) {
        try {
            if (isReplacing || config.get(QuorumKeys.AUTO_JOIN)) {
                // It would evict a running voter for a copy of its config.
                if (!ownSeatResponds()) {
                    join(ChangeVotersRequest.newBuilder()
                            .setOnlyToReplaceItself(isReplacing)
                            .setReason(
                                    isReplacing
                                            ? "its earlier directory is lost"
                                            : "controller.quorum.auto.join.enable is set"));
                }
            } else if (config.get(QuorumKeys.REPLACE_AFTER_MS) > 0) {
                dead().ifPresent(voter -> join(ChangeVotersRequest.newBuilder()
                        .setRemove(voter)
                        .setReason("voter " + voter + " did not respond for " + config.get(QuorumKeys.REPLACE_AFTER_MS)
                                + " ms")));
            }
            lastProblem = "";
        } catch (MusterException e) {
            String problem = String.valueOf(e.getMessage());
            if (!problem.equals(lastProblem)) {
                LOG.warn("Node {} cannot join the quorum yet, will retry: {}", config.nodeId(), problem);
            }
            lastProblem = problem;
        }
    }

    /** False if the controller hears from a voter with this node's id, or cannot be asked. */
    boolean isOwnSeatSilent() {
        try {
            return !ownSeatResponds();
        } catch (MusterException e) {
            LOG.debug("Could not ask the controller about voter {}", config.nodeId(), e);
            return false;
        }
    }

    /** Whether a strict read succeeds, which takes a commit. */
    boolean commits() {
        try {
            var _ = new ControllerCall(cluster, ASK)
                    .ask(admin -> admin.describeQuorum(
                            DescribeQuorumRequest.newBuilder().setStrict(true).build()));
            return true;
        } catch (MusterException e) {
            LOG.debug("The controller did not answer a strict read", e);
            return false;
        }
    }

    private boolean ownSeatResponds() {
        return voters().stream().anyMatch(voter -> voter.getNodeId() == config.nodeId() && !isSilent(voter));
    }

    private void join(ChangeVotersRequest.Builder request) {
        ChangeOptions options =
                ChangeOptions.newBuilder().setActor("node " + config.nodeId()).build();
        ChangeReply reply = new ControllerCall(cluster, CHANGE)
                .change(
                        options,
                        (admin, sent) -> admin.changeVoters(request.setAdd(config.nodeId())
                                .setListener(config.advertisedListener().toString())
                                .setOptions(sent)
                                .build()));
        LOG.info("{}", reply.getMessage());
    }

    /** A voter that was silent whenever this was asked, for as long as the config says. The time that a leader knows of begins with its leadership. */
    private Optional<Integer> dead() {
        List<Integer> silent = voters().stream()
                .filter(AutoJoin::isSilent)
                .map(Voter::getNodeId)
                .toList();
        long nowNs = System.nanoTime();
        silentSinceNs.keySet().retainAll(silent);
        silent.forEach(voter -> silentSinceNs.putIfAbsent(voter, nowNs));
        long longNs = config.get(QuorumKeys.REPLACE_AFTER_MS) * 1_000_000;
        return silent.stream()
                .filter(voter -> nowNs - silentSinceNs.getOrDefault(voter, nowNs) >= longNs)
                .findFirst();
    }

    /** The format level that the controller reports; 0 if it cannot be asked. */
    int formatLevel() {
        try {
            return quorum().getFormatLevel();
        } catch (MusterException e) {
            LOG.debug("Could not ask the controller for the format level", e);
            return 0;
        }
    }

    private List<Voter> voters() {
        return quorum().getCurrentVotersList();
    }

    private DescribeQuorumReply quorum() {
        return new ControllerCall(cluster, ASK)
                .ask(admin -> admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance()));
    }

    private static boolean isSilent(Voter voter) {
        return voter.getLastCaughtUpMs() < 0 || voter.getLastCaughtUpMs() > SILENT_MS;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
