package io.muster.quorum.engine;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.VoterView;
import io.muster.quorum.durability.MembershipRules;
import io.muster.quorum.wire.RatisIds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the image and the voter set of one log position together, and derives the {@link VoterView} from them (ADR 12). Thread-safe. No
 * lock that {@link #current} takes is ever held during I/O.
 */
final class VoterViews {
    private final String raftId;
    private final int nodeId;
    private final MembershipRules rules;
    private final LongSupplier durableIndex;

    private MetadataImage image = MetadataImage.EMPTY;

    /** The last entry that is applied completely. */
    private TermIndex applied = TermIndex.INITIAL_VALUE;

    /** The last entry that has affected the view. Its remaining batches may still be unapplied. */
    private long visibleIndex = -1;

    private long snapshotIndex = -1;

    /** Empty while the set that belongs to the image is unknown. */
    private List<String> voters = List.of();

    private long votersIndex = -1;
    private long transitions;
    private @Nullable TermIndex replayEnd;

    /** The view before a snapshot whose voter set is unknown. Meanwhile this voter answers like one that lags, as a majority may need it. */
    private Optional<VoterView> previous = Optional.empty();

    private long previousIndex;

    private boolean isFrozen;
    private Optional<VoterView> frozen = Optional.empty();

    VoterViews(String raftId, MembershipRules rules, LongSupplier durableIndex) {
        this.raftId = raftId;
        this.nodeId = RatisIds.nodeId(raftId);
        this.rules = rules;
        this.durableIndex = durableIndex;
    }

    /** @param last the end of the log at the start; null if the log is empty */
    synchronized void started(@Nullable TermIndex last) {
        replayEnd = last == null ? TermIndex.INITIAL_VALUE : last;
    }

    /**
     * @param configuration the last one that was applied at some time after the snapshot was taken. If it is newer than the snapshot, the
     *     voter set is unknown until a configuration is applied from the log
     */
    synchronized void loaded(TermIndex at, MetadataImage snapshot, @Nullable LogEntryProto configuration) {
        if (!voters.isEmpty()) {
            previous = current();
            previousIndex = applied.getIndex();
        }
        image = snapshot;
        snapshotIndex = at.getIndex();
        voters = List.of();
        transitions++;
        if (configuration != null && configuration.getIndex() <= snapshotIndex) {
            voters = idsOf(configuration.getConfigurationEntry());
            votersIndex = configuration.getIndex();
        }
        entryApplied(at);
    }

    synchronized void configurationApplied(TermIndex at, RaftConfigurationProto configuration) {
        List<String> next = idsOf(configuration);
        if (!next.equals(voters)) {
            voters = next;
            transitions++;
        }
        votersIndex = at.getIndex();
        entryApplied(at);
    }

    /** A batch of the next entry was applied. */
    synchronized void batchApplied(MetadataImage after) {
        image = after;
        visibleIndex = applied.getIndex() + 1;
    }

    synchronized void entryApplied(TermIndex at) {
        applied = at;
        visibleIndex = at.getIndex();
        if (!voters.isEmpty()) {
            previous = Optional.empty();
        }
    }

    /**
     * This voter has left the quorum.
     *
     * @param keepsPromising whether it answers like a voter that lags forever. Its reports then prove the end of no lease
     */
    synchronized void freeze(boolean keepsPromising) {
        frozen = current()
                .filter(_ -> keepsPromising)
                .map(view -> new VoterView(
                        nodeId,
                        raftId,
                        view.image(),
                        view.voterSets(),
                        view.votersVersion(),
                        view.transitions(),
                        false));
        isFrozen = true;
    }

    synchronized Optional<VoterView> current() {
        if (isFrozen) {
            return frozen;
        }
        if (voters.isEmpty() || !hasReplayed()) {
            return previous.map(old -> new VoterView(
                    nodeId,
                    raftId,
                    old.image(),
                    withLaterSets(old.voters(), previousIndex),
                    old.votersVersion(),
                    old.transitions(),
                    false));
        }
        boolean isDurable = visibleIndex <= Math.max(snapshotIndex, durableIndex.getAsLong());
        return Optional.of(new VoterView(
                nodeId, raftId, image, withLaterSets(voters, applied.getIndex()), votersIndex, transitions, isDurable));
    }

    /** The last applied entry; -1 while there is no view of it. */
    synchronized long viewIndex() {
        return voters.isEmpty() || !hasReplayed() ? -1 : applied.getIndex();
    }

    private List<List<String>> withLaterSets(List<String> first, long index) {
        List<List<String>> sets = new ArrayList<>(List.of(first));
        for (RaftConfiguration later : rules.configurationsAfter(index)) {
            List<String> ids = idsOf(later.getCurrentPeers());
            if (!sets.contains(ids)) {
                sets.add(ids);
            }
        }
        return List.copyOf(sets);
    }

    /** Terms never decrease in a log, so after an entry of a later term, the rest of the initial log can never be committed. */
    private boolean hasReplayed() {
        return replayEnd != null
                && (applied.getIndex() >= replayEnd.getIndex() || applied.getTerm() > replayEnd.getTerm());
    }

    private static List<String> idsOf(RaftConfigurationProto configuration) {
        return idsOf(ProtoUtils.toRaftPeers(configuration.getPeersList()));
    }

    private static List<String> idsOf(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> peer.getId().toString()).sorted().toList();
    }
}
