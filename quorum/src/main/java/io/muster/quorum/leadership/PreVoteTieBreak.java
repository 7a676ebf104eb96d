package io.muster.quorum.leadership;

import java.util.HashMap;
import java.util.Map;

/**
 * Keeps two voters from both counting each other's pre-vote. Both would become candidates and split the vote, and the next election
 * would end after the brokers' leases. The voter that receives a grant first wins; if the grants cross, the lower node id wins.
 *
 * <p>A pre-vote changes no term and no vote, so this affects only who starts an election. A decision expires, so a winner that finds no
 * majority does not block the other voter. Thread-safe.
 */
final class PreVoteTieBreak {
    private final int self;
    private final long lifetimeNs;
    private final Map<Integer, Exchange> exchanges = new HashMap<>();

    /** The grants between this voter and one peer. */
    private static final class Exchange {
        private final long term;
        private final long startNs;
        private boolean granted;
        private boolean counted;

        Exchange(long term, long startNs) {
            this.term = term;
            this.startNs = startNs;
        }
    }

    /** @param lifetimeNs longer than a round trip, and shorter than the election timeout */
    PreVoteTieBreak(int self, long lifetimeNs) {
        this.self = self;
        this.lifetimeNs = lifetimeNs;
    }

    /**
     * Whether to grant the pre-vote of a peer whose log is up to date. A grant is repeated: {@link EarlyElection} and Ratis's timer may
     * both ask, and Ratis refuses the second request because it treats its own grant as a heartbeat of the leader.
     */
    synchronized boolean grants(int peer, long term, boolean ratisGrants, long nowNs) {
        Exchange exchange = exchange(peer, term, nowNs);
        if (exchange.counted) {
            return false;
        }
        exchange.granted |= ratisGrants;
        return exchange.granted;
    }

    /** Whether to count a pre-vote that the peer has granted. */
    synchronized boolean counts(int peer, long term, long nowNs) {
        Exchange exchange = exchange(peer, term, nowNs);
        exchange.counted = !exchange.granted || self < peer;
        return exchange.counted;
    }

    private Exchange exchange(int peer, long term, long nowNs) {
        exchanges
                .values()
                .removeIf(old -> !(old.granted || old.counted) || old.term < term || nowNs - old.startNs >= lifetimeNs);
        return exchanges.computeIfAbsent(peer, unused -> new Exchange(term, nowNs));
    }
}
