package io.muster.voter;

import io.muster.config.Voter;
import io.muster.controller.liveness.VoterSigns;
import io.muster.metadata.log.VoterSeat;
import io.muster.net.HostPort;
import io.muster.quorum.engine.RatisMetadataLog;
import io.muster.voter.peers.LeaderWatch;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
