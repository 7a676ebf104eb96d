package io.muster.testkit.sim.run;

import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionUp;
import io.muster.testkit.sim.node.PlantedBugs;
import java.util.Set;
import java.util.TreeSet;

/** Owners agree to every hand-over, whatever runs. The controller ignores an agreement to another owner's request. For one run. */
class HastyOwners implements PlantedBugs {
    private final boolean isOnce;
    private final Set<Long> requests = new TreeSet<>();
    private boolean isOver;

    /** @param isOnce only until the first revoke, as if actions had begun just after an honest agreement */
    HastyOwners(boolean isOnce) {
        this.isOnce = isOnce;
    }

    @Override
    public SessionDown down(SessionDown message) {
        message.getHandOverRequests().getRequestsList().forEach(request -> requests.add(request.getId()));
        isOver |= isOnce && message.getRenewal().getOptionalReleases().getPartitionsCount() > 0;
        return message;
    }

    @Override
    public SessionUp up(SessionUp message) {
        return isOver || !message.hasHeartbeat()
                ? message
                : SessionUp.newBuilder()
                        .setHeartbeat(message.getHeartbeat().toBuilder().addAllAgreedHandOvers(requests))
                        .build();
    }
}
