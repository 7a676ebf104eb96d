package io.muster.voter;

import io.muster.controller.liveness.VoterSigns;
import io.muster.quorum.engine.RatisMetadataLog;
import io.muster.voter.peers.LeaderWatch;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The signs of life of the other voters that this one sees, for the controller. Thread-safe. */
final class QuorumSigns implements VoterSigns {
    private final RatisMetadataLog log;
    private final LogView view;
    private final @Nullable LeaderWatch watch;

    /** @param watch detects a dead leader process; without it {@link #isGone} is always false */
    QuorumSigns(RatisMetadataLog log, LogView view, @Nullable LeaderWatch watch) {
        this.log = log;
        this.view = view;
        this.watch = watch;
    }

    @Override
    public boolean isVoter(int node) {
        return log.isVoter(node);
    }

    @Override
    public OptionalLong lastHeardNs(int node) {
        return log.lastHeardNs(node);
    }

    @Override
    public Optional<RaftEndpoint> raftEndpoint(int node) {
        return view.raftOf(node).map(raft -> new RaftEndpoint(raft.host(), raft.port()));
    }

    @Override
    public boolean isGone(int node, String incarnation) {
        return watch != null && watch.isGone(node, incarnation);
    }
}
