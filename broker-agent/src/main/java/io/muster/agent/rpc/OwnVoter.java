package io.muster.agent.rpc;

import io.grpc.Channel;

/**
 * The voter in a broker's own process.
 *
 * <p>The session and the watch still use connections to it, because proof of death depends on how those end.
 *
 * @param leases reaches its lease service without a connection
 */
public record OwnVoter(Channel leases) {}
