package io.muster.agent.core.port;

/** The methods of {@link io.muster.agent.Workload} that the core requests. */
public enum CallbackKind {
    /** {@link io.muster.agent.Workload#prepare}. */
    PREPARE,
    /** {@link io.muster.agent.Workload#lead}. */
    LEAD,
    /** {@link io.muster.agent.Workload#release}. */
    RELEASE,
    /** {@link io.muster.agent.Workload#drop}. */
    DROP,
    /** {@link io.muster.agent.Workload#replicasChanged}, and {@link io.muster.agent.Workload#position} with it. */
    REPLICAS_CHANGED,
    /** {@link io.muster.agent.Workload#beforeRelease}. */
    BEFORE_RELEASE,
    /** {@link io.muster.agent.Workload#propertiesChanged}. */
    PROPERTIES_CHANGED
}
