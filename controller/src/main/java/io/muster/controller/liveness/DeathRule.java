package io.muster.controller.liveness;

import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/**
 * The rule for proof of death, shared by the controller (for brokers) and by followers (for their leader). Pure.
 *
 * <p>Refused connections alone prove nothing, because a firewall can send the same reply (ADR 3).
 */
public final class DeathRule {
    private DeathRule() {}

    /**
     * True if all evidence agrees. The suppliers are evaluated only as far as needed.
     *
     * @param hasDisconnected the process's host closed its connections
     * @param verified the addresses at which this very process has responded
     * @param listener probes of its listener, at every address of its name and at every verified one
     * @param raftPorts probes of its Raft port; none if it is not a voter
     */
    public static boolean isProved(
            boolean hasDisconnected,
            Collection<String> verified,
            Supplier<Dialled> listener,
            Supplier<List<Dialled>> raftPorts) {
        if (!hasDisconnected || verified.isEmpty()) {
            return false;
        }
        Dialled probes = listener.get();
        return probes.isRefusedEverywhere()
                && probes.answers().keySet().containsAll(verified)
                && raftPorts.get().stream().allMatch(Dialled::isRefusedEverywhere);
    }
}
