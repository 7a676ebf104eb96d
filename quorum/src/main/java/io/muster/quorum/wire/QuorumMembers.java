package io.muster.quorum.wire;

import io.muster.config.Voter;
import io.muster.net.HostPort;
import io.muster.quorum.NewestVoters;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.MemoizedSupplier;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Who votes, as the configuration in the Raft log says now. Until that is read, those that the voter starts with. A voter that waits to be
 * added knows none. Thread-safe.
 */
public final class QuorumMembers {
    private volatile RaftPeerId self;
    private volatile List<RaftPeer> known;
    /** Voters at the addresses that they have reported themselves. Ratis cannot change the address in its log. */
    private volatile Map<RaftPeerId, RaftPeer> moved = Map.of();

    private volatile @Nullable Listing listing;
    private volatile RaftServer.@Nullable Division division;
    private volatile Settled settled = new Settled(-1, List.of());
    private volatile @Nullable LogEntryProto committed;
    private volatile Predicate<String> confirmation = raftId -> false;

    /**
     * Voters that are certain: their configuration is committed, and no change goes on.
     *
     * @param sinceIndex index of the log entry that names them; -1 if none is known
     * @param peers the voters
     */
    public record Settled(long sinceIndex, List<RaftPeer> peers) {}

    /** The voters that follow from a configuration and the reported addresses. Timers ask for them many times a second. */
    private record Listing(
            @Nullable RaftConfiguration configuration,
            Map<RaftPeerId, RaftPeer> moved,
            List<RaftPeer> known,
            List<RaftPeer> peers,
            Supplier<List<Voter>> voters) {}

    /**
     * @param initial the voters to start with if none are stored
     * @param stored the last applied configuration on this disk; an empty entry if there is none
     */
    public QuorumMembers(RaftPeerId self, Collection<RaftPeer> initial, LogEntryProto stored) {
        this.self = self;
        List<RaftPeer> onDisk =
                ProtoUtils.toRaftPeers(stored.getConfigurationEntry().getPeersList());
        this.known = List.copyOf(onDisk.isEmpty() ? initial : onDisk);
        if (!onDisk.isEmpty()) {
            applied(stored.getTerm(), stored.getIndex(), stored.getConfigurationEntry());
        }
    }

    /** Makes this a voter that waits to be added under that id. Only while its log does not run. */
    public void joinAs(RaftPeerId id) {
        division = null;
        self = id;
        known = List.of();
        committed = null;
        settled = new Settled(-1, List.of());
    }

    /** The last applied configuration, which may be a joint one. */
    public Optional<LogEntryProto> committed() {
        return Optional.ofNullable(committed);
    }

    /** Whether that configuration names this voter, as an old or a new one. */
    public boolean isCommittedVoter() {
        return committed()
                .filter(entry -> RatisIds.isNamed(self.toString(), entry))
                .isPresent();
    }

    /** A configuration is committed, and applied here. */
    public void applied(long term, long index, RaftConfigurationProto configuration) {
        committed = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build();
        if (configuration.getOldPeersCount() == 0) {
            settled = new Settled(index, ProtoUtils.toRaftPeers(configuration.getPeersList()));
        }
    }

    /** The voters that are certain. */
    public Settled settled() {
        return settled;
    }

    /** The newest configuration in the log, which may not be committed. */
    public NewestVoters newest() {
        RaftServer.Division running = division;
        if (running == null) {
            return NewestVoters.UNKNOWN;
        }
        RaftConfiguration now = running.getRaftConf();
        return new NewestVoters(
                now.getLogEntryIndex(),
                now.getCurrentPeers().stream()
                        .map(peer -> peer.getId().toString())
                        .toList());
    }

    /** Follows the configuration of this division from now on. */
    public void follow(RaftServer.Division running) {
        division = running;
    }

    /** Raft id of this voter. */
    public RaftPeerId self() {
        return self;
    }

    /** All voters, in order of node id; during a change, those that there will be. */
    public List<RaftPeer> all() {
        return listing().peers();
    }

    @SuppressWarnings("ReferenceEquality") // all are immutable, and peers are equal whatever their addresses are
    private Listing listing() {
        RaftServer.Division running = division;
        RaftConfiguration configuration = running == null ? null : running.getRaftConf();
        Map<RaftPeerId, RaftPeer> addresses = moved;
        List<RaftPeer> initial = known;
        Listing last = listing;
        if (last != null
                && last.configuration() == configuration
                && last.moved() == addresses
                && last.known() == initial) {
            return last;
        }
        Collection<RaftPeer> now = configuration == null ? List.of() : configuration.getCurrentPeers();
        List<RaftPeer> peers = (now.isEmpty() ? initial : now)
                .stream()
                        .map(peer -> addresses.getOrDefault(peer.getId(), peer))
                        .sorted(Comparator.comparingInt(peer -> RatisIds.nodeId(peer.getId())))
                        .toList();
        var next = new Listing(
                configuration,
                addresses,
                initial,
                peers,
                MemoizedSupplier.valueOf(() -> peers.stream()
                        .map(peer -> new Voter(RatisIds.nodeId(peer.getId()), HostPort.parse(peer.getAddress())))
                        .toList()));
        listing = next;
        return next;
    }

    /** Uses the address of {@code peer} instead of the one in the log. */
    public synchronized void relocate(RaftPeer peer) {
        Map<RaftPeerId, RaftPeer> next = new HashMap<>(moved);
        next.put(peer.getId(), peer);
        moved = Map.copyOf(next);
    }

    /** The peer with its current address. */
    public RaftPeer located(RaftPeer peer) {
        return moved.getOrDefault(peer.getId(), peer);
    }

    /** All voters by node id and Raft address. */
    public List<Voter> voters() {
        return listing().voters().get();
    }

    /** All voters but this one. */
    public List<RaftPeer> others() {
        return all().stream().filter(peer -> !peer.getId().equals(self)).toList();
    }

    /** How many voters are a majority. */
    public int majority() {
        return all().size() / 2 + 1;
    }

    /** Whether this voter is one of them. */
    public boolean hasSelf() {
        return all().stream().anyMatch(peer -> peer.getId().equals(self));
    }

    /** Sets who knows of voters that this log does not name yet. */
    public void confirmBy(Predicate<String> isVoter) {
        confirmation = isVoter;
    }

    /** Whether others say that this sender is a voter. May block for a second or two. */
    public boolean isConfirmed(ByteString sender) {
        return confirmation.test(sender.toStringUtf8());
    }

    /** Whether this log names the sender as a voter; during a change, as an old or a new one. */
    public boolean names(ByteString sender) {
        RaftServer.Division running = division;
        if (running != null) {
            RaftConfiguration now = running.getRaftConf();
            if (!now.getCurrentPeers().isEmpty()) {
                return has(now.getCurrentPeers(), sender) || has(now.getPreviousPeers(), sender);
            }
        }
        return has(known, sender);
    }

    /** Whether this voter leads, or follows somebody else than {@code sender}. A voter forgets a silent leader at its election timeout. */
    public boolean hasOtherLeaderThan(ByteString sender) {
        RaftServer.Division running = division;
        if (running == null || !names(self.toByteString())) {
            return false;
        }
        RaftPeerId leader = running.getInfo().getLeaderId();
        return running.getInfo().isLeader()
                || (leader != null
                        && !leader.equals(self)
                        && !leader.toByteString().equals(sender));
    }

    private static boolean has(Collection<RaftPeer> peers, ByteString id) {
        for (RaftPeer peer : peers) {
            if (peer.getId().toByteString().equals(id)) {
                return true;
            }
        }
        return false;
    }

    /** The Raft id of the voter on that node, if there is one. */
    public Optional<RaftPeerId> ofNode(int nodeId) {
        return all().stream()
                .map(RaftPeer::getId)
                .filter(id -> RatisIds.nodeId(id) == nodeId)
                .findFirst();
    }
}
