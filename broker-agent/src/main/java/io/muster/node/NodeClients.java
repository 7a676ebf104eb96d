package io.muster.node;

import io.grpc.ClientInterceptors;
import io.muster.agent.Workload;
import io.muster.agent.core.port.AgentListener;
import io.muster.agent.core.port.AgentListeners;
import io.muster.agent.metrics.AgentMetrics;
import io.muster.agent.rpc.OwnVoter;
import io.muster.agent.shell.Agent;
import io.muster.agent.shell.FeedChoice;
import io.muster.agent.work.LeadMarks;
import io.muster.client.feed.Feed;
import io.muster.client.feed.FeedClient;
import io.muster.client.feed.FeedListener;
import io.muster.client.locate.VoterView;
import io.muster.client.transport.DirectChannel;
import io.muster.client.transport.EventLoops;
import io.muster.client.transport.SeverableChannels;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.node.config.NodeConfig;
import io.muster.node.metrics.NodeMeters;
import io.muster.node.voter.VoterRole;
import io.muster.rpc.v1.ExcerptScope;
import io.muster.rpc.v1.WatchRequest;
import org.jspecify.annotations.Nullable;

/** Creates the components of a node that are clients of the voters. */
record NodeClients(
        NodeConfig config,
        StorageDirectory storage,
        VoterView voters,
        StoredVoters storedVoters,
        SeverableChannels channels,
        EventLoops loops,
        NodeResources resources) {
    Agent agent(Workload workload, String incarnation, Host host, NodeMeters meters, @Nullable VoterRole voter) {
        AgentMetrics agentMetrics = new AgentMetrics(meters.registry());
        LeadMarks marks = resources.add(LeadMarks.in(storage.leadMarks()));
        AgentListener memory = new AgentListener() {
            @Override
            public void quorumRecovered(long generation) {
                storage.noteGeneration(generation);
                storedVoters.changed();
            }
        };
        Agent made = new Agent(
                NodeSettings.agent(
                        config,
                        storage,
                        voters,
                        incarnation,
                        marks.found(),
                        host.data().apply(storage),
                        host.declared(),
                        workload),
                workload,
                new AgentListeners(agentMetrics, new AgentListeners(memory, host.listener())),
                agentMetrics,
                marks,
                channels,
                voter == null ? null : ownVoter(voter),
                voter == null ? FeedChoice.OTHERS : voter::feed);
        agentMetrics.bind(made::status, made::failingJobs, made::oldestActionSeconds);
        return made;
    }

    private OwnVoter ownVoter(VoterRole voter) {
        return new OwnVoter(ClientInterceptors.intercept(
                new DirectChannel(voter.leases().bindService(), loops.leaseLoop()), channels));
    }

    /** Follows the whole log from the other voters, or from this node itself if there is no other. */
    Feed remoteFeed(FeedListener listener) {
        return feed(WatchRequest.newBuilder(), "routes", listener);
    }

    /** Follows all brokers, and no partitions. */
    Feed membersFeed(FeedListener listener) {
        return feed(
                WatchRequest.newBuilder().setExcerptFor(config.nodeId()).setScope(ExcerptScope.EXCERPT_SCOPE_BROKERS),
                "members",
                listener);
    }

    private Feed feed(WatchRequest.Builder request, String purpose, FeedListener listener) {
        return new FeedClient(
                request.setClusterId(storage.identity().clusterId())
                        .setWatcher("node " + config.nodeId() + " for its " + purpose)
                        .build(),
                config.nodeId(),
                () -> FeedClient.othersThan(config.advertisedListener().toString(), voters.endpoints()),
                channels,
                listener);
    }
}
