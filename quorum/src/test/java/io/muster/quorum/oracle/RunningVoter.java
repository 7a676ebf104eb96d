package io.muster.quorum.oracle;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.LogListener;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.engine.RatisMetadataLog;
import io.muster.quorum.oracle.Trace.Rule;
import io.muster.rpc.v1.VoterHalt;
import java.nio.file.Path;
import org.apache.ratis.server.RaftServer;
import org.junit.platform.commons.support.ReflectionSupport;

/** One voter from its start to its close. Whatever it reports as wrong through its listener fails the round here. Thread-safe. */
final class RunningVoter implements LogListener, AutoCloseable {
    final int nodeId;
    final RatisMetadataLog log;
    final RaftServer.Division division;

    private final StorageDirectory storage;
    private final QuorumSettings settings;
    private final RaftRules rules;
    private final Trace trace;
    private volatile long leadingEpoch;
    private volatile boolean hasLeft;

    RunningVoter(int nodeId, Path directory, QuorumSettings settings, RaftRules rules, Trace trace) {
        this.nodeId = nodeId;
        this.settings = settings;
        this.rules = rules;
        this.trace = trace;
        this.storage = StorageDirectory.open(directory, nodeId);
        try {
            this.log = new RatisMetadataLog(settings, storage);
            log.start(this);
        } catch (RuntimeException e) {
            storage.close();
            throw e;
        }
        this.division = (RaftServer.Division) requireNonNull(ReflectionSupport.invokeMethod(
                ReflectionSupport.findMethod(RatisMetadataLog.class, "division").orElseThrow(), log));
    }

    String raftId() {
        return log.raftId();
    }

    VoterSeat seat() {
        return new VoterSeat(raftId(), nodeId, settings.bindHost() + ":" + settings.bindPort());
    }

    /** 0 unless it believes that it leads. */
    long leadingEpoch() {
        return leadingEpoch;
    }

    /** The index after the end of its log; -1 if that is closed. */
    long nextIndex() {
        try {
            return division.getRaftLog().getNextIndex();
        } catch (IllegalStateException closed) {
            return -1;
        }
    }

    /** Whether it has stopped because it was removed. */
    boolean hasLeft() {
        return hasLeft;
    }

    @Override
    public void onApplied(Applied applied, long term) {
        // The probes report each applied entry, including configurations.
    }

    @Override
    public void onImageReplaced(MetadataImage image) {
        trace.add(raftId() + " loads the image of offset " + image.nextOffset());
    }

    @Override
    public void onLeading(long epoch, MetadataImage image) {
        trace.add(raftId() + " is ready to lead term " + epoch);
        rules.leads(raftId(), epoch);
        leadingEpoch = epoch;
    }

    @Override
    public void onNotLeading(String why) {
        trace.add(raftId() + " does not lead: " + why);
        leadingEpoch = 0;
    }

    @Override
    public void onHalted(VoterHalt halt) {
        trace.fail(Rule.NO_FAILURE, halt.getReason());
    }

    @Override
    public void onFailure(String reason, Throwable cause) {
        if (rules.isRemoved(raftId())) {
            trace.add(raftId() + " leaves: " + reason);
            hasLeft = true;
        } else {
            trace.fail(
                    Rule.NO_FAILURE, raftId() + " fails: " + reason + "\n" + Throwables.getStackTraceAsString(cause));
        }
    }

    @Override
    public void close() {
        log.close();
        storage.close();
    }

    @Override
    public String toString() {
        return division + ", applied " + division.getInfo().getLastAppliedIndex();
    }
}
