package io.muster.agent.core;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.base.ApplicationText;
import io.muster.agent.core.base.LogBinding;
import io.muster.agent.core.base.Nanos;
import io.muster.agent.core.lease.Lease;
import io.muster.agent.core.lease.LeaseClock;
import io.muster.agent.core.lease.LeaseKeeper;
import io.muster.agent.core.lease.Standing;
import io.muster.agent.core.port.AgentListener;
import io.muster.agent.core.port.AgentListeners;
import io.muster.agent.core.port.AgentOutputs;
import io.muster.agent.core.port.AgentState;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.ElectionEntry;
import io.muster.agent.core.port.JobUpdate;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.session.ControllerLink;
import io.muster.agent.core.session.FeedIntake;
import io.muster.agent.core.session.FeedWatch;
import io.muster.agent.core.session.LeaseRequests;
import io.muster.agent.core.session.SlowAnswers;
import io.muster.client.status.BrokerHealth;
import io.muster.client.status.RenewalGap;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.EndpointList;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.Registered;
import io.muster.rpc.v1.RolloutStatus;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.StatusUpdate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Passes what the application does with an ownership to the parts of the agent that report it. Any thread may call it. */
final class OwnershipHost implements OwnershipHandle.Host {
    private final int me;
    private final FeedIntake feed;
    private final AgentOutputs outputs;
    private final LoadMeter loads;
    private final LongActions longActions;
    private final JobReports jobs;
    private final FailingJobs failingJobs;

    OwnershipHost(int me, FeedIntake feed, AgentOutputs outputs, LoadMeter loads, LongActions longActions, JobReports jobs, FailingJobs failingJobs) {
        this.me = me;
        this.feed = feed;
        this.outputs = outputs;
        this.loads = loads;
        this.longActions = longActions;
        this.jobs = jobs;
        this.failingJobs = failingJobs;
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
    public void jobEnded(OwnershipHandle ownership, @Nullable String failure) {
        failingJobs.runEnded(ownership, failure);
    }

    @Override
    public void jobChanged(OwnershipHandle ownership, JobUpdate job) {
        jobs.changed(ownership, job);
    }
}
