package io.muster.testkit.sim.world;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The environment of the programs in one run: time, machines and the network. Not thread-safe. */
public final class SimWorld {
    private final EventQueue queue = new EventQueue();
    private final AddressBook addresses = new AddressBook();
    private final Map<Integer, SimMachine> machines = new HashMap<>();
    private final SimNetwork network;
    private final Trace trace;

    /** @param lines receives a description of everything that happens; may be null */
    public SimWorld(SplittableRandom random, @Nullable Consumer<String> lines) {
        this.network = new SimNetwork(queue, random);
        this.trace = new Trace(queue, lines);
    }

    /**
     * Adds a machine.
     *
     * @param startNs what its monotonic clock shows when the run starts
     * @param driftPpm how much faster than true time its clocks run, in millionths
     */
    public SimMachine add(int id, long startNs, long driftPpm) {
        return add(id, new NodeClock(queue, startNs, driftPpm), new SimDisk("dir-" + id));
    }

    /** Adds a machine with a copy of another one's disk, for a process that is about to start. */
    public SimMachine addCopy(SimMachine original, long startNs) {
        return add(
                machines.size() + 1,
                new NodeClock(queue, startNs, 0),
                original.disk().copyAndStart());
    }

    private SimMachine add(int id, NodeClock clock, SimDisk disk) {
        SimMachine machine = new SimMachine(queue, id, clock, disk);
        machines.put(id, machine);
        return machine;
    }

    /** The ids of all machines, ascending. */
    public Stream<Integer> machineIds() {
        return machines.keySet().stream().sorted();
    }

    public SimMachine machine(int id) {
        return Objects.requireNonNull(machines.get(id));
    }

    public EventQueue queue() {
        return queue;
    }

    public SimNetwork network() {
        return network;
    }

    public AddressBook addresses() {
        return addresses;
    }

    /** Records an event. Its text is created only when somebody reads it. */
    public void trace(Supplier<String> line) {
        trace.add(line);
    }

    /** The latest events, oldest first. */
    public List<String> trace() {
        return trace.lines();
    }
}
