package io.muster.quorum.admission;

import io.muster.config.Voter;
import io.muster.metadata.log.VoterSeat;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a voter knows without asking anybody: its config and its disk.
 *
 * @param clusterName empty if its config has none
 * @param listed its {@code controller.quorum.voters}
 * @param voters the newest voters that it knows of; the listed ones if it knows of none
 * @param log the Raft log on its disk
 */
public record StartingVoter(
        VoterClaim claim,
        String clusterName,
        List<Voter> listed,
        List<Voter> voters,
        PeerLog.Log log,
        Directory directory) {
    /** How far the admission of a directory has come. */
    public enum Stage {
        NEW,
        /** Admitted, but the others may not have recorded that. It has not voted. */
        ANNOUNCING,
        /** It may have voted. */
        JOINED
    }

    /**
     * The storage directory, apart from the Raft log.
     *
     * @param memberSince the highest index of a configuration after which this voter can have been removed; -1 for none
     * @param logHolders if it is blank: the directories on which it has seen a log of this cluster, by node id
     * @param wasMoved true if its files are not where its last process left them
     * @param wasFormattedByNode false if an operator formatted it
     * @param hasServed true if the node's broker has joined a log with it
     * @param placeFile the file that an operator deletes to confirm that the directory is the newest
     */
    public record Directory(
            Stage stage,
            long memberSince,
            Map<Integer, String> logHolders,
            boolean wasMoved,
            boolean wasFormattedByNode,
            boolean hasServed,
            String placeFile) {}

    int nodeId() {
        return claim.nodeId();
    }

    Set<Integer> listedIds() {
        return listed.stream().map(Voter::id).collect(Collectors.toSet());
    }

    /** Its Raft id and address, if its config or its log has the address. */
    Optional<VoterSeat> seat() {
        return Stream.concat(listed.stream(), StartDecision.addresses(log.voters()).stream())
                .filter(voter -> voter.id() == nodeId())
                .findFirst()
                .map(voter ->
                        new VoterSeat(claim.raftId(), nodeId(), voter.endpoint().toString()));
    }

    boolean hasInitialId() {
        return VoterSeat.isInitial(claim.raftId());
    }

    /** Whether it may have voted under its Raft id, as far as its disk shows. */
    boolean isReturning() {
        return directory.stage() == Stage.JOINED || (hasInitialId() && !log.isBlank());
    }

    /** Its answer to other voters, with the flags of its process. */
    public PeerLog describe(Set<PeerLog.Flag> ofProcess) {
        Set<PeerLog.Flag> flags = new HashSet<>(ofProcess);
        if (directory.stage() != Stage.NEW) {
            flags.add(PeerLog.Flag.DIRECTORY_ADMITTED);
        }
        if (!directory.logHolders().isEmpty()) {
            flags.add(PeerLog.Flag.KNOWS_LOG);
        }
        var state = new PeerLog.State(clusterName, claim.raftId(), listedIds(), flags);
        return new PeerLog(nodeId(), claim.clusterId(), claim.directoryId(), log, state, Optional.empty());
    }
}
