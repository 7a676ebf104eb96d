package io.muster.quorum.admission;

import io.muster.error.MusterException;
import io.muster.metadata.storage.StorageDirectory;

/**
 * Evidence that the quorum was restored or recovered without this voter.
 *
 * @param source the node that reported it, such as "broker 4"
 */
public record NewerGeneration(long generation, String source) {
    /** Records the generation, so that no later start uses the old log. Returns the message with which the voter stops. */
    public String recordIn(StorageDirectory storage) {
        int nodeId = storage.identity().nodeId();
        String found = "The quorum was recovered without voter " + nodeId + ": " + source + " reports generation "
                + generation + ", and this voter belongs to generation " + storage.generation() + ". ";
        try {
            storage.noteGeneration(generation);
        } catch (MusterException e) {
            return found + "This could not be recorded, so keep the node stopped until its disk is repaired. "
                    + e.getMessage();
        }
        return found + "Restart this node: it then continues as a broker, if it has that role, and votes after "
                + "'muster quorum add-voter " + nodeId + "'. Its old log stays in " + storage.path()
                + ". See docs/lost-majority.md.";
    }
}
