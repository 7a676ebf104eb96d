package io.muster.testkit.sim.node;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.agent.core.AgentCore;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.ElectionEntries;
import io.muster.agent.core.port.ElectionEntry;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Singleton;
import io.muster.metadata.image.resource.Resource;
import io.muster.testkit.sim.work.BrokerWork;
import io.muster.testkit.sim.work.WorkHost;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The elections that the application of one process enters, and the part of invariant 28 that this application can see: it leads only by an
 * open entry. Its ordinary work gets the calls. Not thread-safe.
 */
public final class SimCandidate {
    private static final Workload UNUSED = new Workload() {
        @Override
        public void lead(Ownership ownership) {}

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    };

    private final Shared shared;
    private final WorkHost host;
    private final AgentCore core;
    private final BrokerWork work;
    private final ElectionEntries entries;
    private final LongSupplier clock;
    private final List<String> names;
    private final Map<String, ElectionEntry> open = new HashMap<>();
    /** The entry by which each ownership began. */
    private final Map<Ownership, ElectionEntry> owned = new LinkedHashMap<>();

    /** @param names the elections that it may enter */
    SimCandidate(
            Shared shared,
            WorkHost host,
            AgentCore core,
            BrokerWork work,
            ElectionEntries entries,
            LongSupplier clock,
            List<String> names) {
        this.shared = shared;
        this.host = host;
        this.core = core;
        this.work = work;
        this.entries = entries;
        this.clock = clock;
        this.names = names;
    }

    /** Does nothing if it has entered, or declares the name as a singleton. */
    public void enter(String name) {
        host.input(() -> {
            if (mayEnter(name) && !open.containsKey(name)) {
                ElectionEntry entry = entries.open(name, UNUSED, clock.getAsLong());
                trace("enters", entry);
                open.put(name, entry);
                core.enterElection(entry, clock.getAsLong());
            }
        });
    }

    /** Does nothing if it has not entered. */
    public void leave(String name) {
        host.input(() -> {
            ElectionEntry entry = open.remove(name);
            if (entry != null) {
                trace("leaves", entry);
                work.journal().forgetFailures(this::hasLeft);
                close(entry);
            }
        });
    }

    private void close(ElectionEntry entry) {
        List<Partition> led = core.ownerships().stream()
                .map(Ownership::partition)
                .filter(partition -> partition.resource().equals(entry.name()))
                .toList();
        if (shared.bugs().leavesByFailing()) {
            led.forEach(partition -> core.failReplica(partition, false, "planted: it leaves", clock.getAsLong()));
            core.tick(clock.getAsLong());
        }
        Runnable leave = () -> core.leaveElection(entry, clock.getAsLong());
        if (shared.bugs().leavesLate(!led.isEmpty())) {
            entries.close(entry);
            host.process().after(host.leaseNs(), () -> host.input(leave));
        } else {
            leave.run();
        }
    }

    private void trace(String verb, ElectionEntry entry) {
        shared.world()
                .trace(() -> "broker " + host.brokerId() + " " + verb + " " + entry.name() + ", entry "
                        + entry.ref().getId());
    }

    /** Its open entry. */
    public Optional<ElectionEntry> entry(String name) {
        return Optional.ofNullable(open.get(name));
    }

    /** True if the entry that had the partition's calls is closed. */
    boolean hasLeft(Partition partition) {
        ElectionEntry entry = entries.of(partition);
        return entry != null && !isOpen(entry);
    }

    private boolean isOpen(ElectionEntry entry) {
        return entry.workload() == UNUSED
                ? entry.equals(open.get(entry.name()))
                : !entry.left().isDone();
    }

    /** True if the name is an election of this run, and the process lacks its code. */
    public boolean mayEnter(String name) {
        return names.contains(name);
    }

    private boolean needsEntry(Resource resource) {
        return mayEnter(resource.name()) && Singleton.is(resource);
    }

    /** True if only an entry would let this process run the partition, and it has none that the log has recorded. */
    public boolean lacksEntry(PartitionState state) {
        ElectionEntry entry = open.get(state.resource().name());
        return needsEntry(state.resource()) && (entry == null || entry.recordedOffset() < 0);
    }

    /** The agent makes a call. */
    void called(Callback call) {
        Partition partition = call.partition();
        if ((call.kind() != CallbackKind.PREPARE && call.kind() != CallbackKind.LEAD)
                || core.image()
                        .resource(partition.resourceId())
                        .filter(this::needsEntry)
                        .isEmpty()) {
            return;
        }
        ElectionEntry entry = entries.of(partition);
        shared.checks()
                .invariants()
                .judge(
                        28,
                        entry != null && isOpen(entry),
                        () -> "a call " + (entry == null ? "without an entry: " : "for a closed entry: ") + call.kind()
                                + " of " + partition + " on broker " + host.brokerId());
    }

    void granted(Ownership ownership) {
        ElectionEntry entry = entries.of(ownership.partition());
        if (entry != null && entry.workload() == UNUSED) {
            owned.put(ownership, entry);
        }
    }

    void released(Ownership ownership) {
        owned.remove(ownership);
    }

    /** Only {@code beforeRelease} keeps a guard open after the close, until {@code release} begins at the latest. */
    void checkGuards() {
        owned.forEach((ownership, entry) -> {
            boolean mayFinish = work.isImplemented(CallbackKind.BEFORE_RELEASE, ownership.partition())
                    && work.journal().of(ownership.partition()).led() == ownership;
            shared.checks()
                    .invariants()
                    .judge(
                            28,
                            isOpen(entry) || mayFinish || !ownership.isValid(),
                            () -> "a guard is open after the close: " + ownership + " on broker " + host.brokerId());
        });
    }
}
