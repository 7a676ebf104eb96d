package io.muster.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks whether connections are refused, that is, whether the host is up and the port is closed. This is one
 * sign of a dead process, but never proof by itself, because a firewall can send the same reply. A timeout, an
 * unreachable host and a name that cannot be resolved are not refusals. Blocks. Stateless.
 */
public final class ConnectionRefused {
    private ConnectionRefused() {}

    /** All addresses to which the name resolves now, IPv4 and IPv6; empty if it cannot be resolved. */
    public static Set<InetAddress> resolve(String host) {
        try {
            return new LinkedHashSet<>(List.of(HostLookup.resolve(host)));
        } catch (UnknownHostException | SecurityException e) {
            return Set.of();
        }
    }

    /**
     * Whether connections to the port are refused at every address: the currently resolved ones and the verified ones.
     *
     * @param verified addresses at which the process has responded; may be empty if unknown
     * @param timeoutMs the timeout per address; at most {@link ConnectProbe#TIMEOUT_MS_MAX}
     * @return false if the name cannot be resolved now
     */
    public static boolean isEverywhere(String host, int port, Collection<InetAddress> verified, int timeoutMs) {
        Set<InetAddress> addresses = new LinkedHashSet<>(resolve(host));
        if (addresses.isEmpty()) {
            return false;
        }
        addresses.addAll(verified);
        return addresses.stream().allMatch(address -> isAt(address, port, timeoutMs));
    }

    /** Whether a connection to this address is refused. */
    public static boolean isAt(InetAddress address, int port, int timeoutMs) {
        return ConnectProbe.at(address, port, timeoutMs) == ConnectProbe.REFUSED;
    }
}
