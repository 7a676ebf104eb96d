package io.muster.controller.observed;

import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.BrokerVitals;
import io.muster.rpc.v1.ReplicaStatus.State;

/**
 * One broker at one instant.
 *
 * @param report its last report to this controller, which is outdated unless it {@code isHeard}
 * @param isHeard it has sent a heartbeat within the lease duration, and has not been fenced without a session since
 * @param isSilent it has sent none for that long; a new controller finds a broker neither heard nor silent
 * @param mayHaveLease false if its lease has ended by the controller's clock, or if it is silent and no voter knows of a renewal
 */
record ObservedBroker(
        int id,
        BrokerReport report,
        boolean isFenced,
        boolean isHeard,
        boolean isSilent,
        boolean hasSession,
        boolean mayHaveLease,
        ConditionsCursor cursor) {
    /** True if replicas without a condition are steady, as of the report's offset. */
    boolean hasFullReport() {
        return isHeard && report.offset() > 0;
    }

    boolean lacksLease() {
        return !mayHaveLease || (isHeard && report.leaseLostNs().isPresent());
    }

    BrokerConditions conditions() {
        return isHeard ? report.conditions() : BrokerConditions.NONE;
    }

    private ReplicaConditions conditionsOf(PartitionState partition) {
        return cursor.find(conditions(), partition.resource().id());
    }

    ReplicaProgress progress() {
        return isHeard ? report.progress() : ReplicaProgress.NONE;
    }

    State state(PartitionState partition) {
        State reported = conditionsOf(partition).state(partition.partition());
        if (reported != null) {
            return reported;
        }
        boolean isLeader = partition.leader() == id;
        if (isLeader && lacksLease() && !partition.resource().servesWithoutQuorum()) {
            return State.SUSPENDED;
        }
        if (!hasFullReport()) {
            return State.UNKNOWN;
        }
        if (isLeader) {
            return partition.leaderEpoch() < report.offset() ? State.SERVING : State.STARTING;
        }
        if (partition.releasing() == id) {
            return State.RELEASING;
        }
        return partition.isReady(id) && partition.resource().id() < report.offset() ? State.STANDBY : State.PREPARING;
    }

    /** True if it reports that work of its ownership still runs. One that gives a reason waits for something else. */
    boolean isReleasing(PartitionState partition) {
        ReplicaConditions conditions = conditionsOf(partition);
        ReplicaConditions.Detail detail = conditions.detail(partition.partition());
        return conditions.state(partition.partition()) == State.RELEASING
                && (detail == null || detail.error().isEmpty());
    }

    boolean hasLostData() {
        BrokerVitals vitals = report.vitals();
        return vitals != null && !vitals.getDataProblem().isEmpty();
    }

    boolean deniesCopy(PartitionState partition) {
        return (hasLostData() && partition.resource().isDurable())
                || conditionsOf(partition).lacksCopy(partition.partition());
    }
}
