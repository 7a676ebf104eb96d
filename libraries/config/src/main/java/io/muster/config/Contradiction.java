package io.muster.config;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Settings that are allowed one by one and cannot be in force together.
 *
 * @param key the one to change first
 * @param sentence what is wrong, and how to put it right
 */
public record Contradiction(ConfigKey<?> key, String sentence) {
    /** All contradictions in {@code settings}. What rests on an unknown value is not judged. */
    public static List<Contradiction> in(Settings settings) {
        List<Contradiction> found = new ArrayList<>();
        if (settings.know(BrokerKeys.LEASE_MS, BrokerKeys.DRIFT_MARGIN_MS, BrokerKeys.SESSION_TIMEOUT_MS)) {
            leaseOutlivesSession(settings).ifPresent(found::add);
        }
        if (settings.know(BrokerKeys.LEASE_MS, BrokerKeys.HEARTBEAT_INTERVAL_MS, BrokerKeys.RPC_TIMEOUT_MS)) {
            lostHeartbeatEndsLease(settings).ifPresent(found::add);
        }
        if (mayLead(settings)) {
            if (settings.know(QuorumKeys.ELECTION_TIMEOUT_MS, BrokerKeys.SESSION_TIMEOUT_MS)) {
                electionOutlivesSession(settings).ifPresent(found::add);
            }
            if (settings.know(ControllerKeys.FLAP_WAIT_MS, ControllerKeys.FLAP_WAIT_MAX_MS)) {
                firstWaitIsLongest(settings).ifPresent(found::add);
            }
        }
        return found;
    }

    /** @throws MusterException INVALID_ARGUMENT that names every contradiction, if there are any */
    public static void refuse(Settings settings) {
        List<Contradiction> found = in(settings);
        if (!found.isEmpty()) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    found.stream().map(Contradiction::toString).collect(Collectors.joining("\n")));
        }
    }

    /**
     * Refuses a change that brings a contradiction. What was contradictory before, because the nodes are configured differently, does not
     * stand in the way of other changes.
     *
     * @throws MusterException INVALID_ARGUMENT that names every new contradiction, if there are any
     */
    public static void refuseNew(Settings before, Settings after) {
        List<Contradiction> found = new ArrayList<>(in(after));
        found.removeAll(in(before));
        if (!found.isEmpty()) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    found.stream().map(Contradiction::toString).collect(Collectors.joining("; ")));
        }
    }

    private static boolean mayLead(Settings settings) {
        return settings.find(NodeKeys.PROCESS_ROLES)
                .map(roles -> roles.contains(Role.CONTROLLER))
                .orElse(true);
    }

    private static Optional<Contradiction> leaseOutlivesSession(Settings settings) {
        long lease = settings.get(BrokerKeys.LEASE_MS);
        long drift = settings.get(BrokerKeys.DRIFT_MARGIN_MS);
        long session = settings.get(BrokerKeys.SESSION_TIMEOUT_MS);
        return when(
                lease + drift >= session,
                settings.isGiven(BrokerKeys.LEASE_MS) ? BrokerKeys.LEASE_MS : BrokerKeys.SESSION_TIMEOUT_MS,
                "a lease of " + lease + " ms and a drift margin of " + drift
                        + " ms (broker.clock.drift.margin.ms) must total less than the session timeout of " + session
                        + " ms (broker.session.timeout.ms), or two brokers could own one partition; lower broker.lease.ms below "
                        + Math.max(0, session - drift)
                        + " or raise broker.session.timeout.ms above " + (lease + drift));
    }

    private static Optional<Contradiction> lostHeartbeatEndsLease(Settings settings) {
        long lease = settings.get(BrokerKeys.LEASE_MS);
        long heartbeat = settings.get(BrokerKeys.HEARTBEAT_INTERVAL_MS);
        long rpc = settings.get(BrokerKeys.RPC_TIMEOUT_MS);
        long room = lease - rpc;
        return when(
                2 * heartbeat >= room,
                BrokerKeys.HEARTBEAT_INTERVAL_MS,
                "two heartbeat intervals of " + heartbeat + " ms and an RPC timeout of " + rpc
                        + " ms (broker.rpc.timeout.ms) do not fit into a lease of " + lease
                        + " ms (broker.lease.ms), so the lease would expire after one lost heartbeat; "
                        + (room > 2
                                ? "set broker.heartbeat.interval.ms below " + (room + 1) / 2
                                : "lower broker.rpc.timeout.ms")
                        + ", or raise broker.lease.ms and broker.session.timeout.ms");
    }

    private static Optional<Contradiction> electionOutlivesSession(Settings settings) {
        long election = settings.get(QuorumKeys.ELECTION_TIMEOUT_MS);
        long session = settings.get(BrokerKeys.SESSION_TIMEOUT_MS);
        return when(
                election >= session,
                QuorumKeys.ELECTION_TIMEOUT_MS,
                "the election timeout of " + election + " ms is not shorter than the session timeout of " + session
                        + " ms (broker.session.timeout.ms); set quorum.election.timeout.ms below it");
    }

    private static Optional<Contradiction> firstWaitIsLongest(Settings settings) {
        long first = settings.get(ControllerKeys.FLAP_WAIT_MS);
        long longest = settings.get(ControllerKeys.FLAP_WAIT_MAX_MS);
        return when(
                first > longest,
                ControllerKeys.FLAP_WAIT_MAX_MS,
                "the maximum backoff of " + longest + " ms is shorter than the initial backoff of " + first
                        + " ms (fencing.flap.wait.ms); raise fencing.flap.wait.max.ms or lower fencing.flap.wait.ms");
    }

    private static Optional<Contradiction> when(boolean holds, ConfigKey<?> key, String sentence) {
        return holds ? Optional.of(new Contradiction(key, sentence)) : Optional.empty();
    }

    /** {@code key: sentence}. */
    @Override
    public String toString() {
        return key.name() + ": " + sentence;
    }
}
