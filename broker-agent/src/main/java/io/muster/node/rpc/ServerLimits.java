package io.muster.node.rpc;

import io.muster.client.transport.MessageLimits;

/** Limits of the node's gRPC server. */
final class ServerLimits {
    /** Connections in total; further ones are closed as soon as they are accepted. A broker has up to three to one voter. */
    static final int CONNECTIONS_MAX = 16_384;
    /** Connections from one address; enough for a cluster of simulated brokers on one machine. */
    static final int CONNECTIONS_OF_ONE_ADDRESS_MAX = 4_096;
    /** Concurrent calls on one connection; gRPC clients queue further ones. */
    static final int CALLS_PER_CONNECTION_MAX = 100;
    /** Unread bytes on one connection; then the sender waits. */
    static final int WINDOW_BYTES = 1 << 20;
    /** Open calls of one caller on all its connections; enough for a thousand simulated brokers, each with a session and a watch. */
    static final int CALLS_OF_ONE_CALLER_MAX = 5_000;
    /** Bytes of all requests that arrive or wait to be answered: eight of the largest. */
    static final long REQUESTS_BYTES_MAX = 8L * MessageLimits.REQUEST_BYTES_MAX;

    private ServerLimits() {}
}
