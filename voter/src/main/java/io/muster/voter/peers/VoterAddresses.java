package io.muster.voter.peers;

import io.muster.logging.SafeLogger;
import io.muster.metadata.log.VoterSeat;
import io.muster.net.ConnectProbe;
import io.muster.net.HostLookup;
import io.muster.net.HostPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Follows voters to new Raft addresses. The log has the address that a voter reported when it was added. If the same voter now reports
 * another one through a bootstrap server, and that address accepts connections, it replaces the one in the log. Thread-safe.
 */
public final class VoterAddresses {
    /** Interval at which {@link #check} should be called. */
    public static final long CHECK_MS = 500;

    private static final SafeLogger LOG = SafeLogger.of(VoterAddresses.class);

    private final Supplier<List<VoterSeat>> voters;
    private final Predicate<HostPort> accepts;
    private final BiConsumer<String, HostPort> relocate;
    private final Map<HostPort, VoterSeat> reports = new ConcurrentHashMap<>();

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
    }

    /** Relocates the voters that have moved. Blocks only if there are any. */
    public void check() {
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
