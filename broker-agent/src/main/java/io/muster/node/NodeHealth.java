package io.muster.node;

import io.muster.agent.core.port.AgentState;
import io.muster.agent.shell.Agent;
import io.muster.agent.shell.AgentStatus;
import io.muster.config.Voter;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.HostLookup;
import io.muster.node.http.HealthCheck;
import io.muster.node.voter.VoterRole;
import io.muster.rpc.v1.NodeStatus;
import io.muster.rpc.v1.VoterHalt;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The checks for {@code /livez}, {@code /readyz}, {@code /rolloutz} and {@code /can-stop}. A node that is not alive should be restarted, so
 * {@code /livez} depends on this process only. A node that is not ready should be left running. {@code /can-stop} asks the
 * controller.
 */
final class NodeHealth {
    /** More entries behind the committed log than this: not caught up. */
    private static final long LAG_MAX = 1_000;

    private final StorageDirectory storage;
    private final ConfigDriftMonitor facts;
    private final StopQuestion stop;
    private final @Nullable VoterRole voter;
    private final @Nullable Agent agent;
    private final @Nullable BrokerRemoval removal;

    NodeHealth(
            StorageDirectory storage,
            ConfigDriftMonitor facts,
            StopQuestion stop,
            @Nullable VoterRole voter,
            @Nullable Agent agent,
            @Nullable BrokerRemoval removal) {
        this.stop = stop;
        this.storage = storage;
        this.facts = facts;
        this.voter = voter;
        this.agent = agent;
        this.removal = removal;
    }

    /** The checks of each path. */
    Map<String, List<HealthCheck>> routes() {
        return Map.of(
                "livez", livez(),
                "readyz", readyz(),
                "rolloutz", rolloutz(),
                "can-stop", List.of(new HealthCheck("can-stop", stop::problem)));
    }

    /** Whether a restart would help. Needs no quorum. */
    private List<HealthCheck> livez() {
        List<HealthCheck> checks = new ArrayList<>();
        checks.add(new HealthCheck("storage", this::storageProblem));
        if (voter != null) {
            checks.add(new HealthCheck("controller_loop", voter::loopProblem));
        }
        if (agent != null) {
            checks.add(new HealthCheck("agent", () -> broker().flatMap(NodeHealth::agentProblem)));
        }
        return checks;
    }

    /** Whether this node can do its work now. */
    List<HealthCheck> readyz() {
        List<HealthCheck> checks = new ArrayList<>();
        checks.add(new HealthCheck("storage", this::storageProblem));
        if (voter != null) {
            checks.add(new HealthCheck("log", voter::startProblem));
            checks.add(new HealthCheck("leader", () -> voter.leaderProblem().filter(problem -> !isServing())));
            checks.add(new HealthCheck("caught_up", () -> voter.lagProblem(LAG_MAX)));
            checks.add(new HealthCheck("renews_leases", () -> renewalProblem(voter)));
            checks.add(HealthCheck.warning("votes", () -> voter.halt().map(VoterHalt::getReason)));
        }
        if (agent != null) {
            checks.add(new HealthCheck(
                    "broker_caught_up",
                    () -> broker().flatMap(NodeHealth::feedProblem)
                            .filter(lag -> feedNotice().isEmpty())));
            checks.add(HealthCheck.warning("metadata", this::feedNotice));
            checks.add(new HealthCheck("broker_unfenced", () -> broker().flatMap(NodeHealth::ownershipProblem)));
            checks.add(new HealthCheck(
                    "serving", () -> broker().map(AgentStatus::serviceProblem).filter(why -> !why.isEmpty())));
            checks.add(HealthCheck.warning("advertised_address", () -> broker().flatMap(NodeHealth::addressProblem)));
            checks.add(HealthCheck.warning("quorum", () -> broker().flatMap(this::quorumNotice)));
            checks.add(HealthCheck.warning("callbacks", () -> broker().flatMap(NodeHealth::callbacksProblem)));
        }
        if (removal != null) {
            checks.add(HealthCheck.warning("broker_not_removed", this::removalNotice));
        }
        checks.add(HealthCheck.warning("facts_agree", facts::problem));
        checks.add(HealthCheck.warning("dns", NodeHealth::dnsProblem));
        return checks;
    }

    /** Whether a rollout may continue with the next node. */
    private List<HealthCheck> rolloutz() {
        List<HealthCheck> checks = readyz();
        if (agent != null) {
            checks.add(new HealthCheck(
                    "gate", () -> broker().map(AgentStatus::rolloutProblem).filter(why -> !why.isEmpty())));
        }
        return checks;
    }

    /** True if every check of {@link #readyz} passes; warnings do not count. */
    boolean isReady() {
        return readyz().stream()
                .allMatch(check -> check.isWarning() || check.ask().isEmpty());
    }

    /** Does not block. */
    boolean knowsController() {
        return voter != null
                ? voter.leaderProblem().isEmpty()
                : broker().filter(status -> !status.controller().isEmpty()).isPresent();
    }

    /** Adds why this node is not ready, and what is wrong although it is. */
    void describe(NodeStatus.Builder status) {
        readyz().stream()
                .filter(check -> !check.isWarning())
                .flatMap(check -> check.ask().stream())
                .distinct()
                .forEach(status::addProblems);
        status.addAllSlowLookups(HostLookup.slowNames());
        status.putAllConflictingLogs(facts.conflictingLogs());
        if (voter != null) {
            voter.votersInLog()
                    .forEach(member -> status.addVoters(Voter.parse(member).id()));
            status.putAllBrokerConnections(voter.brokerConnections());
            voter.halt().ifPresent(status::setHalt);
            voter.divergedLogs().forEach(directory -> status.addDivergedLogs(directory.toString()));
        }
        broker().ifPresent(broker -> status.setCallbacksHung(broker.callbacksHung())
                .setCallbacksDelayed(broker.callbacksDelayed())
                .setPartitionsWithoutQuorum(
                        broker.state() == AgentState.NO_QUORUM ? broker.partitionsNeedingNoQuorum() : 0)
                .setLeaseValid(broker.leaseLeftMs(System.nanoTime()) > 0)
                .setPartitionsFailing(broker.partitionsFailing())
                .setPartitionsWaiting(broker.partitionsWaiting())
                .setUnreachable(addressProblem(broker).isPresent()));
    }

    /** Empty on a node that is only a voter, also if its broker was removed. */
    private Optional<AgentStatus> broker() {
        return Optional.ofNullable(agent)
                .filter(running -> removalNotice().isEmpty())
                .map(Agent::status);
    }

    /** The gate stays passed, so it is not asked before this node's broker has registered and its voter has caught up. */
    private Optional<String> renewalProblem(VoterRole role) {
        long registeredAt = broker().map(AgentStatus::brokerEpoch).orElse(0L);
        boolean isBehind = registeredAt < 0 || role.lagProblem(LAG_MAX).isPresent();
        return role.renewalProblem(isBehind ? Long.MAX_VALUE : registeredAt);
    }

    /** A node that still serves must keep its clients, so a missing leader does not make it unready. */
    private boolean isServing() {
        return broker().filter(status -> ownershipProblem(status).isEmpty()).isPresent();
    }

    private Optional<String> quorumNotice(AgentStatus status) {
        if (status.state() == AgentState.ACTIVE && voter != null) {
            return voter.leaderProblem().map(problem -> problem + "; this broker serves while its lease is valid");
        }
        return status.state() == AgentState.NO_QUORUM
                ? Optional.of("no quorum, still serving " + status.partitionsNeedingNoQuorum()
                        + " token-fenced partitions; other partitions are not served")
                : Optional.empty();
    }

    private static Optional<String> dnsProblem() {
        List<String> slow = HostLookup.slowNames();
        return slow.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "slow DNS lookups of " + String.join(", ", slow) + "; check the name servers of this host");
    }

    private static Optional<String> callbacksProblem(AgentStatus status) {
        return status.callbacksDelayed() == 0
                ? Optional.empty()
                : Optional.of(status.callbacksDelayed() + " calls into the application wait for a thread, because "
                        + status.callbacksRunning() + " others have not returned");
    }

    /** All brokers may be cut off at once, so this must not take one out of its load balancer. */
    private Optional<String> feedNotice() {
        return Optional.ofNullable(agent).map(Agent::feedProblem).filter(problem -> !problem.isEmpty());
    }

    private Optional<String> removalNotice() {
        return Optional.ofNullable(removal).filter(BrokerRemoval::check).map(BrokerRemoval::notice);
    }

    /** A restart would not help a voter whose files are gone, and would lose what it has in memory. */
    private Optional<String> storageProblem() {
        return Files.isWritable(storage.path())
                        || (voter != null
                                && voter.halt().filter(VoterHalt::getFilesLost).isPresent())
                ? Optional.empty()
                : Optional.of("directory " + storage.path() + " is not writable");
    }

    private static Optional<String> agentProblem(AgentStatus status) {
        return status.state() == AgentState.FAILED ? Optional.of(status.because()) : Optional.empty();
    }

    private static Optional<String> feedProblem(AgentStatus status) {
        long lag = status.committedOffset() - status.appliedOffset();
        return lag > LAG_MAX
                ? Optional.of("its metadata is " + lag + " batches behind the controller")
                : Optional.empty();
    }

    private static Optional<String> addressProblem(AgentStatus status) {
        return status.addressProblem().isEmpty() ? Optional.empty() : Optional.of(status.addressProblem());
    }

    private static Optional<String> ownershipProblem(AgentStatus status) {
        return status.state() == AgentState.ACTIVE || status.state() == AgentState.NO_QUORUM
                ? Optional.empty()
                : Optional.of(status.state() + ": " + status.because());
    }
}
