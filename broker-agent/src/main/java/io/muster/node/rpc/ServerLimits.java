package io.muster.node.rpc;

import io.muster.client.transport.MessageLimits;

/** Limits of the node's gRPC server. */
final class ServerLimits {
    /** Connections in total; further ones are closed as soon as they are accepted. A broker has up to four to one voter. */
    static final int CONNECTIONS_MAX = 24_576;
    /** Connections from one address; enough for a thousand brokers behind NAT, also while they reconnect. */
    static final int CONNECTIONS_OF_ONE_ADDRESS_MAX = 6_144;
    /** Concurrent calls on one connection; gRPC clients queue further ones. */
    static final int CALLS_PER_CONNECTION_MAX = 100;
    /** Unread bytes on one connection; then the sender waits. */
    static final int WINDOW_BYTES = 1 << 20;
    /** Open calls of one caller on all its connections; enough for a thousand simulated brokers, each with a session and a watch. */
    static final int CALLS_OF_ONE_CALLER_MAX = 5_000;
    /** Bytes of one message to the lease service. These do not count as requests below. */
    static final int LEASE_REQUEST_BYTES_MAX = 1_024;

    /** Bytes of all requests that arrive or wait to be answered: eight of the largest. */
    static final long REQUESTS_BYTES_MAX = 8L * MessageLimits.REQUEST_BYTES_MAX;

    private ServerLimits() {}
}
