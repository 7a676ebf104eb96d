package io.muster.metadata.log;

import io.muster.metadata.image.MetadataImage;
import java.util.List;

/**
 * What a voter needs to know in order to promise leases, all as of one position in its log.
 *
 * @param nodeId the voter's node id
 * @param raftId its Raft id
 * @param image its applied image
 * @param voterSets the sorted Raft ids of the voter set that it has applied together with {@code image}, then of each later set that its
 *     log contains, from before it acknowledges that entry. Of a joint configuration, only the new half counts. Never empty
 * @param votersVersion distinguishes the applied set from an earlier, equal one. It is the same on all voters that have applied the same
 *     entries, also after a restart or a snapshot. It may also change while the set stays the same: on Ratis it is the index of the last
 *     applied configuration entry, and each term begins with one
 * @param transitions changes whenever this process applies a different voter set or installs a snapshot
 * @param isDurable every entry that it has applied is on its own disk
 */
public record VoterView(
        int nodeId,
        String raftId,
        MetadataImage image,
        List<List<String>> voterSets,
        long votersVersion,
        long transitions,
        boolean isDurable) {
    /** The Raft ids of the applied voter set. */
    public List<String> voters() {
        return voterSets.get(0);
    }
}
