package io.muster.quorum.leadership;

import static io.muster.quorum.wire.RatisReflection.field;
import static io.muster.quorum.wire.RatisReflection.type;
import static io.muster.quorum.wire.RatisReflection.write;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.Timestamp;

/**
 * Delays a voter change until each new voter has applied the entries that were committed an election timeout ago. Ratis only waits until
 * most are stored, but a lease may need the new voter's promise as soon as the change is in a log (ADR 12).
 *
 * <p>A new voter reports its applied index as its commit index ({@code QuorumGuard}). Withholding acknowledgements would not be enough,
 * because Ratis counts a snapshot as acknowledged before it is loaded. Thread-safe.
 */
final class StagingGate {
    /** By how many entries a new voter may lag. */
    private final Field allowedLag = field(type("LeaderStateImpl"), "stagingCatchupGap");

    private final Map<LogAppender, Target> targets = new HashMap<>();

    /** The leader's commit index at a recent time. */
    private record Target(long index, Timestamp since) {
        static Target of(LogAppender appender) {
            return new Target(appender.getRaftLog().getLastCommittedIndex(), Timestamp.currentTime());
        }
    }

    /** Must be called before the appender of a new voter sends anything. */
    synchronized void add(LogAppender appender) {
        targets.put(appender, Target.of(appender));
        update(appender);
    }

    synchronized void remove(LogAppender appender) {
        targets.remove(appender);
    }

    /** Decides whether the next progress check of this appender's leader can pass. */
    synchronized void update(LogAppender appender) {
        long timeoutMs = appender.getServer().properties().maxRpcTimeoutMs();
        targets.replaceAll((one, target) -> target.since().elapsedTimeMs() > timeoutMs ? Target.of(one) : target);
        boolean isOpen = targets.entrySet().stream()
                .filter(entry -> entry.getKey().isRunning())
                .allMatch(entry -> entry.getKey().getFollower().getCommitIndex()
                        >= entry.getValue().index());
        write(
                allowedLag,
                appender.getLeaderState(),
                isOpen ? RaftServerConfigKeys.STAGING_CATCHUP_GAP_DEFAULT : Integer.MIN_VALUE);
    }
}
