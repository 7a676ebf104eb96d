package io.muster.quorum.durability;

import io.muster.rpc.v1.VoterHalt;
import java.nio.file.Path;

/** The reasons for which a running voter leaves the quorum. Stateless. */
public final class Halt {
    private Halt() {}

    /** @param proof a sentence */
    public static VoterHalt diverged(int nodeId, String proof) {
        return VoterHalt.newBuilder()
                .setReason("Voter " + nodeId + " has committed other changes than its leader, and has left the quorum. "
                        + proof + " It keeps its log, and rejoins as a new voter when a majority without it agrees."
                        + " See docs/voter-refused.md.")
                .build();
    }

    static VoterHalt filesLost(int nodeId, Path file) {
        return VoterHalt.newBuilder()
                .setFilesLost(true)
                .setReason("The files of voter " + nodeId + " were deleted or replaced (" + file
                        + "). It still renews leases, but neither votes nor acknowledges changes. Its memory may be the"
                        + " last copy of the metadata: run 'muster backup create' before you restart it. See"
                        + " docs/voter-refused.md.")
                .build();
    }
}
