package io.muster.agent.rpc;

import io.grpc.Channel;

/**
 * The voter in a broker's own process.
 *
 * @param leases reaches its lease service without a connection
 */
public record OwnVoter(Channel leases) {}
