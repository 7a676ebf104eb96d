package io.muster.agent.core.port;

import io.muster.agent.Partition;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.SessionUp;
import java.util.Optional;

/**
 * What the core asks its shell to do. Every method returns at once; the result is a later input of the core. All but {@link
 * #ownershipChanged} are called from inside the core's inputs; {@link #send} and {@link #requestLease} also from {@code AgentCore.keepAlive}.
 */
public interface AgentOutputs {
    /**
     * Open a session stream to {@code endpoint} ("host:port") and answer with {@code AgentCore.connected} or
     * {@code AgentCore.disconnected}. A stream number is never used twice. Two streams may be open at a time.
     */
    void connect(long stream, String endpoint);

    /** Close a stream, or release one that has ended. Its events are no longer needed. */
    void disconnect(long stream);

    /** Send a message up the stream. A message that cannot be sent ends in {@code AgentCore.disconnected}. */
    void send(long stream, SessionUp message);

    /** Send this request to every voter, and pass each answer to {@code AgentCore.promised}. Requests may be lost or reordered. */
    void requestLease(LeaseRequest request);

    /** False if the application leaves this method to its default for the partition. The core then skips the steps that only serve the call. */
    boolean isImplemented(CallbackKind kind, Partition partition);

    /** Asked before the first {@code prepare} of a stateless replica. If true, the call would do nothing, and it counts as made. */
    default boolean skipPrepare(Partition partition) {
        return false;
    }

    /** Make this call into the application and answer with {@code AgentCore.callbackReturned}. */
    void run(Callback callback);

    /** True while the call waits for a thread. */
    default boolean isQueued(Callback callback) {
        return false;
    }

    /** True if the call has returned, and the core has not been told yet. */
    default boolean hasReturned(long callbackId) {
        return false;
    }

    /** True if the application's threads are not the core's, so that a guard may block while a hand-over is agreed. */
    default boolean canDelayActions() {
        return false;
    }

    /** A call of {@code prepare} was cancelled: end it early if possible. It is still answered with {@code AgentCore.callbackReturned}. */
    void cancel(Callback.Prepare callback);

    /** Complete stages that the application holds: run this soon, in order, and not on the core's thread. Called from any thread. */
    void complete(Runnable stages);

    /** The feed has stopped although the controller is ahead: follow another voter. */
    void reopenFeed(String because);

    /** The image has batches that the log does not: deliver a whole one from another voter. */
    void reloadFeed(String because);

    /** Follow the voter at {@code endpoint}, which reaches both this broker and the controller. */
    void switchFeed(String endpoint);

    /**
     * The application has given an ownership up, or the last guarded action of a closed one has ended: pass it on as {@code
     * AgentCore.ownershipChanged}. Called from any thread.
     */
    void ownershipChanged(OwnershipHandle ownership);

    /** See {@link JobPort#simulatedThreads}. */
    default Optional<WorkerThreads> simulatedThreads() {
        return Optional.empty();
    }

    /** The application's entries in elections; always the same instance. */
    ElectionEntries entries();
}
