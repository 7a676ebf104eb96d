package io.muster.controller.rpc.admin;

import io.muster.rpc.v1.DescribeNodeReply;
import java.util.List;
import java.util.Optional;

/** What this node finds out about others beside the log. Thread-safe. */
public interface OtherNodes {
    /** Facts that stand in two places and differ, one sentence each. Does not block. */
    List<String> differences();

    /** How the voters that answer now describe themselves, this one included. Blocks, for a second at most. */
    List<DescribeNodeReply> voters();

    /** How the node at that gRPC listener, "host:port", describes itself; empty if none answers. Blocks, for a second at most. */
    Optional<DescribeNodeReply> ask(String listener);

    /** Names the node at that listener among the voters in the notices to brokers, until the result is run. */
    Runnable announce(String listener, DescribeNodeReply candidate);

    /** Like {@link #voters}, with the announced candidates, and with the brokers that each one hears. */
    List<DescribeNodeReply> leaseSilence();
}
