package io.muster.voter;

import io.muster.node.voter.VoterPlace;
import io.muster.node.voter.VoterRole;
import io.muster.node.voter.VoterRoles;
import io.muster.quorum.engine.RatisLogLevels;

/** Makes voters on Apache Ratis. */
public final class QuorumVoters implements VoterRoles {
    @Override
    public VoterRole create(VoterPlace place) {
        RatisLogLevels.setDefaults();
        return new QuorumVoter(place);
    }
}
