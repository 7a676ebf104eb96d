package io.muster.it.matrix;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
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

    /** Every partition that has files on this node, for {@code DataDirectory.storedExactly}. */
    List<Partition> stored(int node) {
        return List.of();
    }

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
                return new Stateless(ledger, program.apply(node, ledger), new ConcurrentHashMap<>());
            }
        };
    }

    private record Stateless(Ledger ledger, Lead program, Map<Ownership, Node.Step> releases) implements Workload {
        @Override
        public void lead(Ownership ownership) throws Exception {
            ledger.led(ownership);
            releases.put(ownership, program.start(ownership));
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) throws Exception {
            Objects.requireNonNull(releases.remove(ownership)).run();
        }
    }
}
