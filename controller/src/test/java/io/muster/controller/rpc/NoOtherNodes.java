package io.muster.controller.rpc;

import io.muster.controller.rpc.admin.OtherNodes;
import io.muster.rpc.v1.DescribeNodeReply;
import java.util.List;
import java.util.Optional;

/** A node that knows nothing of the others. */
final class NoOtherNodes implements OtherNodes {
    @Override
    public List<String> differences() {
        return List.of();
    }

    @Override
    public List<DescribeNodeReply> voters() {
        return List.of();
    }

    @Override
    public Optional<DescribeNodeReply> ask(String listener) {
        return Optional.empty();
    }

    @Override
    public Runnable announce(String listener, DescribeNodeReply candidate) {
        return () -> {};
    }

    @Override
    public List<DescribeNodeReply> leaseSilence() {
        return List.of();
    }
}
