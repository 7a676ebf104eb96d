package io.muster.node.config;

import io.muster.config.BrokerKeys;
import io.muster.config.QuorumKeys;
import io.muster.config.Role;

/**
 * The delays that a node's timeouts tolerate when a majority of the voters renews leases. docs/sizing.md has the same formulas.
 *
 * @param pauseMs the longest pause of a broker that its lease survives, including one round trip
 * @param roundTripMs the longest round trip with which a lease survives one lost request and, on a voter, a pre-vote and a vote fit
 *     into the election timeout
 */
public record Tolerances(long pauseMs, long roundTripMs) {
    public static Tolerances of(NodeConfig config) {
        long intervalMs = config.get(BrokerKeys.HEARTBEAT_INTERVAL_MS);
        // A lease starts when its request is sent, so this much is left when the next request is due.
        long pauseMs = config.get(BrokerKeys.LEASE_MS) - intervalMs;
        long roundTripMs = pauseMs - intervalMs;
        if (config.roles().contains(Role.CONTROLLER)) {
            roundTripMs = Math.min(roundTripMs, config.get(QuorumKeys.ELECTION_TIMEOUT_MS) / 2);
        }
        return new Tolerances(pauseMs, roundTripMs);
    }
}
