package io.muster.quorum.engine;

import static io.muster.quorum.wire.RatisReflection.part;

import io.muster.quorum.engine.QuorumHarness.Node;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/** Ratis's private state of a leader. */
final class LeaderParts {
    private LeaderParts() {}

    static LeaderState state(Node leader) {
        var current = (AtomicReference<?>) part(part(leader.log.division(), "role"), "leaderState");
        return (LeaderState) Objects.requireNonNull(current.get(), "The node does not lead");
    }

    /** Ratis's own list, which can be changed. */
    @SuppressWarnings("unchecked")
    static List<LogAppender> appenders(Node leader) {
        return (List<LogAppender>) part(part(state(leader), "senders"), "senders");
    }
}
