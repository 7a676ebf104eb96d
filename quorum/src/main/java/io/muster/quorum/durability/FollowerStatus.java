package io.muster.quorum.durability;

import org.apache.ratis.util.Timestamp;

/**
 * What Ratis knows of a follower's contact with other voters.
 *
 * @param lastContact when it became a follower, heard from a leader, or granted a vote or a pre-vote
 * @param isWriting an append or a snapshot is waiting for its disk
 * @param hasRejectedCandidate the last contact was a candidate that did not get its vote, because its own log is longer
 */
public record FollowerStatus(Timestamp lastContact, boolean isWriting, boolean hasRejectedCandidate) {}
