package io.muster.agent.core.copies;

import io.muster.agent.core.base.AgentSettings;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.metadata.image.broker.StoredLists;
import io.muster.metadata.image.resource.Resource;
import org.jspecify.annotations.Nullable;

/** Keeps an application that does not list its stored partitions away from the replicas that need the list. Not thread-safe. */
public final class StoredListCheck {
    private final AgentSettings settings;
    private boolean hasCheckedStart;
    private @Nullable MusterException failure;

    public StoredListCheck(AgentSettings settings) {
        this.settings = settings;
    }

    /** True if the application must not prepare a replica of the resource. */
    public boolean refuses(@Nullable Resource resource) {
        return settings.lacksStoredList()
                && resource != null
                && StoredLists.isRequiredBy(resource)
                && !settings.workload().excludes(resource.name())
                && !CodeTags.lacksAny(settings.tags(), resource.requiredTags());
    }

    /** False if the process holds such a replica, and must end without using its data. The first image that shows the process decides. */
    public boolean allowsStart(MetadataImage image) {
        if (!hasCheckedStart && settings.lacksStoredList()) {
            hasCheckedStart = true;
            image.work(settings.nodeId())
                    .replicaSlots()
                    .mapToObj(image::partitionAt)
                    .filter(state -> refuses(state.resource()) && mayHaveData(state))
                    .findFirst()
                    .ifPresent(this::endStart);
        }
        return failure == null;
    }

    /** Why the start is not allowed; otherwise null. */
    public @Nullable MusterException failure() {
        return failure;
    }

    /** A replica that is still being added has nothing that is needed, unless no replica is ready. */
    private boolean mayHaveData(PartitionState state) {
        int me = settings.nodeId();
        return state.leaderEpoch() > 0
                && (!state.isAdding(me) || state.expectsFiles(me) || state.isMissing(me) || state.readyCount() == 0);
    }

    private void endStart(PartitionState held) {
        MusterException refusal = new MusterException(
                ErrorCode.FAILED_PRECONDITION,
                "Broker " + settings.nodeId() + " holds a replica of the durable partition " + held.name()
                        + ", and its application does not list its stored partitions. Its data is untouched. "
                        + StoredLists.remedy(held.resource().name())
                        + " If the quorum needs this node, run 'muster node' on its config file for that command.");
        failure = refusal;
        try {
            settings.data().leaveUnused().run();
        } catch (MusterException e) {
            refusal.addSuppressed(e);
        }
    }
}
