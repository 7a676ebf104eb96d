package io.muster.testkit.sim.rounds;

import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.work.DataEvent;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The result of one run.
 *
 * @param seed its seed
 * @param simulatedNs its simulated time
 * @param events number of events
 * @param hash over all events and their times; the same for every run of the seed
 * @param offsets batches committed
 * @param answered answered requests of the operator
 * @param checks checks by number of the invariant
 * @param exemptions how often each one has applied
 * @param faults faults by kind
 * @param data what happened to the data of durable partitions
 * @param occurred the features, faults and operator commands that had an effect
 */
public record SimulationResult(
        long seed,
        long simulatedNs,
        long events,
        long hash,
        long offsets,
        long answered,
        Map<Integer, Long> checks,
        Map<Exemption, Long> exemptions,
        Map<FaultKind, Long> faults,
        Map<DataEvent, Long> data,
        Set<Enum<?>> occurred) {
    public SimulationResult {
        checks = Collections.unmodifiableMap(new TreeMap<>(checks));
        faults = Collections.unmodifiableMap(new TreeMap<>(faults));
        exemptions = Collections.unmodifiableMap(new TreeMap<>(exemptions));
        occurred = Set.copyOf(occurred);
        data = Collections.unmodifiableMap(new TreeMap<>(data));
    }
}
