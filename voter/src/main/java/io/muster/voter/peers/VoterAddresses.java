package io.muster.voter.peers;

import io.muster.logging.SafeLogger;
import io.muster.metadata.log.VoterSeat;
import io.muster.net.ConnectProbe;
import io.muster.net.HostLookup;
import io.muster.net.HostPort;
import io.muster.task.Alarm;
import io.muster.task.SharedThreads;
import io.muster.task.Surviving;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Follows voters to new Raft addresses. The log has the address that a voter reported when it was added. If the same voter now reports
 * another one through a bootstrap server, and that address accepts connections, it replaces the one in the log. Thread-safe.
 */
public final class VoterAddresses implements AutoCloseable {
    /** The time from a report to its check, and between checks while a report differs from the log. */
    private static final long CHECK_MS = 500;

    private static final String NAME = "the check of the voters' addresses";
    private static final SafeLogger LOG = SafeLogger.of(VoterAddresses.class);

    private final Supplier<List<VoterSeat>> voters;
    private final Predicate<HostPort> accepts;
    private final BiConsumer<String, HostPort> relocate;
    private final Map<HostPort, VoterSeat> reports = new ConcurrentHashMap<>();
    private final Alarm alarm = SharedThreads.alarm(NAME, this::checkLater);
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private volatile boolean isStarted;

    /**
     * Takes the parts of the log that it needs.
     *
     * @param voters the voters at the addresses in use
     * @param accepts whether an address accepts connections
     * @param relocate gets the Raft id and the new address of a voter
     */
    public VoterAddresses(
            Supplier<List<VoterSeat>> voters, Predicate<HostPort> accepts, BiConsumer<String, HostPort> relocate) {
        this.voters = voters;
        this.accepts = accepts;
        this.relocate = relocate;
    }

    /** Whether any address of the endpoint accepts a connection. Blocks. */
    public static boolean accepts(HostPort endpoint) {
        return HostLookup.addressesOf(endpoint.host()).stream()
                .anyMatch(address -> ConnectProbe.at(address, endpoint.port(), ConnectProbe.TIMEOUT_MS_MAX)
                        == ConnectProbe.ACCEPTED);
    }

    /** Records how the voter at the gRPC listener {@code server} describes itself; empty if no voter of this quorum answered. */
    public void report(HostPort server, Optional<VoterSeat> self) {
        self.ifPresentOrElse(seat -> reports.put(server, seat), () -> reports.remove(server));
        if (isStarted) {
            alarm.within(CHECK_MS);
        }
    }

    /** Checks now, and from now on after each report. */
    public void start() {
        isStarted = true;
        alarm.within(0);
    }

    private void checkLater() {
        if (isChecking.getAndSet(true)) {
            alarm.within(CHECK_MS);
            return;
        }
        var unused = SharedThreads.after(0, Surviving.failures(NAME, () -> {
            try {
                check();
            } finally {
                isChecking.set(false);
            }
            if (!voters.get().containsAll(reports.values())) {
                alarm.within(CHECK_MS);
            }
        }));
    }

    @Override
    public void close() {
        alarm.close();
    }

    /** Relocates the voters that have moved. Blocks only if there are any. */
    void check() {
        for (VoterSeat voter : voters.get()) {
            List<String> reported = reports.values().stream()
                    .filter(seat -> seat.raftId().equals(voter.raftId()) && seat.nodeId() == voter.nodeId())
                    .map(VoterSeat::endpoint)
                    .distinct()
                    .toList();
            // Two addresses mean that a copy of its directory is running.
            if (reported.size() == 1 && !reported.contains(voter.endpoint())) {
                follow(voter, HostPort.parse(reported.get(0)));
            }
        }
    }

    private void follow(VoterSeat voter, HostPort endpoint) {
        if (accepts.test(endpoint)) {
            LOG.info("Voter {} has moved from {} to {}", voter.nodeId(), voter.endpoint(), endpoint);
            relocate.accept(voter.raftId(), endpoint);
        }
    }
}
