package io.muster.agent.work;

import io.muster.agent.Workload;
import io.muster.metadata.image.broker.HandledResources;

/** A workload that knows which resources it handles. Any other one handles all. */
public interface Restricted extends Workload {
    HandledResources handled();

    static HandledResources of(Workload workload) {
        return workload instanceof Restricted restricted ? restricted.handled() : HandledResources.ALL;
    }
}
