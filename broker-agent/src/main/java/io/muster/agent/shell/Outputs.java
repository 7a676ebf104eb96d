package io.muster.agent.shell;

import io.muster.agent.Partition;
import io.muster.agent.core.port.AgentOutputs;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.ElectionEntries;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.rpc.SessionClient;
import io.muster.agent.rpc.VoterConnections;
import io.muster.agent.work.Application;
import io.muster.agent.work.CallbackRunner;
import io.muster.client.feed.Feed;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.SessionUp;
import java.util.concurrent.Executor;

/** Passes the outputs of the core to the session, the voters, the feed and the callback threads. */
record Outputs(
        SessionClient session,
        VoterConnections voters,
        Feed feed,
        Application application,
        ElectionEntries entries,
        CallbackRunner runner,
        Executor stages,
        Inbox inbox)
        implements AgentOutputs {
    @Override
    public void connect(long stream, String endpoint) {
        session.connect(stream, endpoint);
    }

    @Override
    public void disconnect(long stream) {
        session.disconnect(stream);
    }

    @Override
    public void send(long stream, SessionUp message) {
        session.send(stream, message);
    }

    @Override
    public void requestLease(LeaseRequest request) {
        voters.requestLease(request);
    }

    @Override
    public boolean isImplemented(CallbackKind kind, Partition partition) {
        return Application.isImplemented(application.workloadOf(partition), kind, partition);
    }

    @Override
    public boolean skipPrepare(Partition partition) {
        return application.ignores(CallbackKind.PREPARE, partition);
    }

    @Override
    public void run(Callback callback) {
        if (application.ignores(callback.kind(), callback.partition())) {
            inbox.callbackReturned(callback, null);
        } else {
            runner.run(callback);
        }
    }

    @Override
    public boolean isQueued(Callback callback) {
        return runner.isQueued(callback);
    }

    @Override
    public boolean hasReturned(long callbackId) {
        return inbox.hasReturned(callbackId);
    }

    @Override
    public boolean canDelayActions() {
        return true;
    }

    @Override
    public void cancel(Callback.Prepare callback) {
        runner.cancel(callback);
    }

    @Override
    public void complete(Runnable decided) {
        stages.execute(decided);
    }

    @Override
    public void switchFeed(String endpoint) {
        feed.switchTo(endpoint);
    }

    @Override
    public void reloadFeed(String because) {
        feed.reload(because);
    }

    @Override
    public void reopenFeed(String because) {
        if (!inbox.hasFeedSteps()) { // otherwise the agent is behind, not the feed
            feed.reopen(because);
        }
    }

    @Override
    public void ownershipChanged(OwnershipHandle ownership) {
        inbox.ownershipChanged(ownership);
    }
}
