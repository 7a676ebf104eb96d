package io.muster.controller.observed;

/** Caches the last lookup in one {@link BrokerConditions}, because consecutive slots mostly belong to one resource. Thread-safe. */
final class ConditionsCursor {
    private record Found(long resourceId, ReplicaConditions conditions) {}

    private volatile Found last = new Found(-1, ReplicaConditions.NONE);

    ReplicaConditions find(BrokerConditions all, long resourceId) {
        Found found = last;
        if (found.resourceId() != resourceId) {
            found = new Found(resourceId, all.of(resourceId));
            last = found;
        }
        return found.conditions();
    }
}
