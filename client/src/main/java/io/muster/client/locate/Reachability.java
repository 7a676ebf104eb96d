package io.muster.client.locate;

import io.muster.rpc.v1.AddressState;
import io.muster.rpc.v1.ConnectionPath;

/** Describes whether a broker can be reached at its advertised address. Stateless. */
public final class Reachability {
    private Reachability() {}

    /** True if the controller checked the address and did not find the broker there. */
    public static boolean isBad(AddressState state) {
        return switch (state) {
            case ADDRESS_STATE_UNSPECIFIED, ADDRESS_VERIFIED, UNRECOGNIZED -> false;
            case ADDRESS_REFUSED, ADDRESS_SILENT, ADDRESS_UNRESOLVED, ADDRESS_OF_ANOTHER -> true;
        };
    }

    /**
     * The problem and its solution, for an operator; empty if no problem is known.
     *
     * @param broker node id
     * @param endpoint the advertised address, "host:port"
     * @param wasVerified this process of the broker has answered there earlier, so its config is not at fault
     */
    public static String problem(int broker, String endpoint, AddressState state, boolean wasVerified) {
        if (!isBad(state)) {
            return "";
        }
        String met = switch (state) {
            case ADDRESS_REFUSED -> "connection refused";
            case ADDRESS_SILENT -> "no response";
            case ADDRESS_UNRESOLVED -> "its host name cannot be resolved";
            default -> "the responding process is a different one, or does not identify itself";
        };
        return "The controller cannot reach broker " + broker + " at its advertised address " + endpoint + ": " + met
                + ". If the broker dies, failover takes the session timeout. "
                + (wasVerified
                        ? "It has answered there earlier; check its load, DNS, and the network between the two hosts."
                        : "Correct its advertised.listener, or the network between the two hosts.");
    }

    /** The path to report for a broker that has connections of both kinds. */
    public static ConnectionPath worse(ConnectionPath one, ConnectionPath other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
