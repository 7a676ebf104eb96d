package io.muster.agent.core;

import io.muster.agent.core.port.AgentOutputs;
import io.muster.agent.core.port.JobUpdate;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.port.WorkerThreads;
import io.muster.agent.core.report.JobReports;
import io.muster.agent.core.report.LoadMeter;
import io.muster.agent.core.report.LongActions;
import io.muster.agent.core.session.FeedIntake;
import io.muster.metadata.image.MetadataImage;
import java.util.Optional;

/** Passes what the application does with an ownership to the parts of the agent that report it. Any thread may call it. */
final class OwnershipHost implements OwnershipHandle.Host {
    private final int me;
    private final FeedIntake feed;
    private final AgentOutputs outputs;
    private final LoadMeter loads;
    private final LongActions longActions;
    private final JobReports jobs;

    OwnershipHost(
            int me, FeedIntake feed, AgentOutputs outputs, LoadMeter loads, LongActions longActions, JobReports jobs) {
        this.me = me;
        this.feed = feed;
        this.outputs = outputs;
        this.loads = loads;
        this.longActions = longActions;
        this.jobs = jobs;
    }

    @Override
    public int nodeId() {
        return me;
    }

    @Override
    public MetadataImage image() {
        return feed.image();
    }

    @Override
    public void changed(OwnershipHandle ownership) {
        outputs.ownershipChanged(ownership);
    }

    @Override
    public void reportsLoad(OwnershipHandle ownership) {
        loads.add(ownership);
    }

    @Override
    public void acts(OwnershipHandle ownership) {
        longActions.add(ownership);
    }

    @Override
    public void jobChanged(OwnershipHandle ownership, JobUpdate job) {
        jobs.changed(ownership, job);
    }

    @Override
    public Optional<WorkerThreads> simulatedThreads() {
        return outputs.simulatedThreads();
    }
}
