package io.muster.testkit.sim.node;

import io.muster.agent.core.base.UnfinishedLead;
import io.muster.config.Settings;
import io.muster.testkit.sim.world.SimMachine;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One node: a machine with the voter and the broker that currently run on it. Not thread-safe. */
public final class SimNode {
    private final SimMachine machine;
    /** Its broker id; that of another node if this one runs on a copy of that node's directory. */
    final int brokerId;

    /** Running calls of {@code lead}, as recorded on its disk; survives the process. */
    final Set<UnfinishedLead> leadsUnderWay = new LinkedHashSet<>();
    /** It stopped cleanly. */
    boolean left;
    /** It ran on a copy and was stopped for that reason. */
    boolean found;
    /** Its configuration, if that differs from the others'. */
    @Nullable
    Settings settings;

    @Nullable
    SimVoter voter;

    @Nullable
    SimBroker broker;

    /** What its last process has stored; empty before the first. */
    List<String> knownVoters = List.of();

    private int replicaLimit;
    private String version = "";

    SimNode(SimMachine machine, int brokerId) {
        this.machine = machine;
        this.brokerId = brokerId;
    }

    public int id() {
        return machine.id();
    }

    public SimMachine machine() {
        return machine;
    }

    /** The voter in its process; null if it is not a voter or is not running. */
    public @Nullable SimVoter voter() {
        return voter;
    }

    /** The broker in its process; null if it is not a broker or is not running. */
    public @Nullable SimBroker broker() {
        return broker;
    }

    /** True if it runs on a copy of another node's directory. */
    public boolean isCopy() {
        return brokerId != id();
    }

    /** The limit that its next process registers; 0 for none. */
    public int replicaLimit() {
        return replicaLimit;
    }

    public void setReplicaLimit(int limit) {
        replicaLimit = limit;
    }

    /** The application version that its next process states; empty for none. */
    public String version() {
        return version;
    }

    public void setVersion(String name) {
        version = name;
    }

    public boolean runs() {
        return machine.runs();
    }

    /** Its last process stopped cleanly. */
    public boolean hasLeft() {
        return left;
    }

    /** Its configuration differs from the others'. */
    public boolean differs() {
        return settings != null;
    }
}
