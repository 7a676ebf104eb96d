package io.muster.it.matrix;

import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/** One row of the matrix: a resource, and its program on all nodes of one cluster. */
abstract class Application {
    final String name;
    final ResourceSpec spec;
    final Ledger ledger = new Ledger();

    Application(String name, ResourceSpec spec) {
        this.name = name;
        this.spec = spec;
    }

    /** Its {@code lead} must call {@link Ledger#led}. */
    abstract Workload startOn(Node node);

    /** @param workloads by resource, those with which the member joins */
    void declareOn(Muster.Builder member, Node node, Map<String, Workload> workloads) {
        member.resource(name, spec);
        workloads.put(name, startOn(node));
    }

    /** Every partition that has files on this node, for {@code DataDirectory.storedExactly}. */
    List<Partition> stored(int node) {
        return List.of();
    }

    /** True if a stop or a drain has the time to wait for each of its actions before it calls {@code release}. */
    boolean hasOnlyShortActions() {
        return false;
    }

    /** True if its first entry creates the resource, and it stays with a healthy owner. */
    boolean isElection() {
        return false;
    }

    /** The resource of an election or a singleton cannot, while members have its code. */
    boolean canBeDeleted() {
        return !isElection();
    }

    boolean isServed() {
        return ledger.owners().size() >= spec.partitions();
    }

    /** Always true for an application that does not write regularly. */
    boolean hasWrittenMoreThan(long writes) {
        return acknowledgedWrites() > writes;
    }

    /** Checks what an operator sees of it after the event. */
    void assertShown(MusterAdmin admin) {}

    /** Its last check, which may disturb it. */
    void finish(MusterAdmin admin) {}

    long acknowledgedWrites() {
        return ledger.acknowledged().cardinality();
    }

    long lostWrites() {
        BitSet lost = ledger.acknowledged();
        lost.andNot(readable());
        return lost.cardinality();
    }

    BitSet readable() {
        return ledger.readable();
    }

    interface Lead {
        /** Starts the work of a partition, and returns what {@code release} does. */
        Node.Step start(Ownership ownership) throws Exception;
    }

    static Application stateless(String name, ResourceSpec spec, BiFunction<Node, Ledger, Lead> program) {
        return new Application(name, spec) {
            @Override
            Workload startOn(Node node) {
                Lead lead = program.apply(node, ledger);
                return workload(ownership -> {
                    ledger.led(ownership);
                    return lead.start(ownership);
                });
            }
        };
    }

    static Workload workload(Lead program) {
        return new Stateless(program, new ConcurrentHashMap<>());
    }

    /** Leaves the partitions to {@code jobs}, and tells the ledger. */
    Workload recorded(Workload jobs) {
        return workload(ownership -> {
            ledger.led(ownership);
            jobs.lead(ownership);
            return () -> jobs.release(ownership, Duration.ZERO);
        });
    }

    private record Stateless(Lead program, Map<Ownership, Node.Step> releases) implements Workload {
        @Override
        public void lead(Ownership ownership) throws Exception {
            releases.put(ownership, program.start(ownership));
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) throws Exception {
            Objects.requireNonNull(releases.remove(ownership)).run();
        }
    }
}
