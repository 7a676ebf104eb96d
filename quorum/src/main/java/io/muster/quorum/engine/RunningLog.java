package io.muster.quorum.engine;

import io.muster.quorum.durability.OwnProgress;
import io.muster.quorum.leadership.ElectionTimer;
import io.muster.quorum.leadership.PeerConnections;
import io.muster.quorum.leadership.ReplicationView;
import io.muster.quorum.leadership.StuckFollowers;
import io.muster.task.Surviving;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;

/**
 * The parts of a {@link RatisMetadataLog} that exist while its voter takes part in the quorum.
 *
 * @param diskTimer a separate thread, because it may hang with the disk
 */
record RunningLog(
        VoterServer server,
        RaftServer.Division division,
        MetadataStateMachine machine,
        VoterViews views,
        OwnProgress own,
        Appender appender,
        PeerConnections connections,
        ElectionTimer elections,
        ReplicationView view,
        StuckFollowers stuck,
        ScheduledExecutorService timer,
        ScheduledExecutorService diskTimer) {

    void repeat(String name, Runnable task, long pauseMs) {
        repeat(timer, name, task, pauseMs);
    }

    void repeatOnDiskTimer(String name, Runnable task, long pauseMs) {
        repeat(diskTimer, name, task, pauseMs);
    }

    private static void repeat(ScheduledExecutorService executor, String name, Runnable task, long pauseMs) {
        var _ = executor.scheduleWithFixedDelay(
                Surviving.failures(name, task), pauseMs, pauseMs, TimeUnit.MILLISECONDS);
    }

    void stop() {
        timer.shutdownNow();
        diskTimer.shutdownNow();
        appender.stop();
        own.note();
        server.close();
        own.close();
    }
}
