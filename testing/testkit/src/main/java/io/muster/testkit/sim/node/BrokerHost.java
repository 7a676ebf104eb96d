package io.muster.testkit.sim.node;

import io.muster.agent.core.base.UnfinishedLead;
import io.muster.testkit.sim.world.SimMachine;
import java.util.Set;

/** The node on which a broker runs. */
interface BrokerHost {
    SimMachine machine();

    /** Running calls of {@code lead}, as recorded on disk; survives the process. */
    Set<UnfinishedLead> leadsUnderWay();

    /** The agent has stopped cleanly, so its process ends. */
    void left(String because);

    /** The broker kills its process. */
    void die();
}
