package io.muster.metadata.log;

import java.util.List;

/**
 * The replication position of every voter.
 *
 * @param leadership who leads
 * @param logEndIndex last index of the local Raft log
 * @param commitIndex last committed index of the local Raft log
 * @param appliedIndex last applied index of the local Raft log
 * @param voters all voters
 */
public record ReplicationStatus(
        Leadership leadership, long logEndIndex, long commitIndex, long appliedIndex, List<VoterStatus> voters) {
    /**
     * One voter.
     *
     * @param nodeId its node id
     * @param directoryId id of its storage directory; empty if unknown
     * @param endpoint address of its Raft listener
     * @param logEndIndex last known log index; -1 if unknown
     * @param lastContactMs milliseconds since its last reply; 0 for the local node, -1 if unknown
     * @param isExiting true if its process has announced its exit; it may still answer
     */
    public record VoterStatus(
            int nodeId, String directoryId, String endpoint, long logEndIndex, long lastContactMs, boolean isExiting) {
        public static final long SILENT_MS = 5_000;

        /** A voter that has not announced its exit. */
        public VoterStatus(int nodeId, String directoryId, String endpoint, long logEndIndex, long lastContactMs) {
            this(nodeId, directoryId, endpoint, logEndIndex, lastContactMs, false);
        }

        /** True if it has answered in the last five seconds and has not announced its exit. */
        public boolean isRunning() {
            return !isExiting && lastContactMs >= 0 && lastContactMs < SILENT_MS;
        }
    }
}
