package io.muster.controller.liveness;

import io.muster.controller.liveness.Dialled.Answer;
import io.muster.controller.liveness.Dialled.Kind;
import io.muster.rpc.v1.AddressState;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Where one process start of a broker was found listening by this controller. A refusal means something only at an address at
 * which this very process answered before, on a direct connection. Guarded by its {@link BrokerTrack}.
 */
final class ListenerAddress {
    private final String incarnation;
    private final Set<String> verified = new TreeSet<>();
    /** Verified, and then seen to refuse or to be another's while the session was open: dropped if a heartbeat follows. */
    private final Set<String> doubted = new HashSet<>();

    private AddressState state = AddressState.ADDRESS_STATE_UNSPECIFIED;
    /** A check is under way. */
    boolean checking;

    long nextCheckNs;
    /** Checks in a row that did not find the broker. */
    int failures;
    /** The last check failed, and the broker has not been heard since. It may be frozen or gone, so a further check would show nothing. */
    boolean awaitsHeartbeat;
    /** This process start has answered at its advertised address. */
    boolean wasVerified;
    /** When the session was opened; people are told only a while after that. */
    long sinceNs;
    /** What people are told: {@link #state()} once it is certain enough. */
    AddressState told = AddressState.ADDRESS_STATE_UNSPECIFIED;

    ListenerAddress(String incarnation) {
        this.incarnation = incarnation;
    }

    /** What a check of the address found, while the session was open. */
    void found(Dialled dialled) {
        boolean here = false;
        for (Map.Entry<String, Answer> met : dialled.answers().entrySet()) {
            Answer answer = met.getValue();
            if (answer.kind() == Kind.ANSWERED && answer.incarnation().equals(incarnation)) {
                if (answer.direct()) {
                    verified.add(met.getKey());
                } else {
                    verified.remove(met.getKey());
                }
                doubted.remove(met.getKey());
                here = true;
            } else if (answer.kind() == Kind.REFUSED || !answer.incarnation().isEmpty()) {
                doubted.add(met.getKey());
            }
        }
        state = here ? AddressState.ADDRESS_VERIFIED : problem(dialled);
        failures = here ? 0 : failures + 1;
        awaitsHeartbeat = !here;
        wasVerified |= here;
    }

    private static AddressState problem(Dialled dialled) {
        if (!dialled.resolved()) {
            return AddressState.ADDRESS_UNRESOLVED;
        }
        if (dialled.has(Kind.ANSWERED)) {
            return AddressState.ADDRESS_OF_ANOTHER;
        }
        return dialled.has(Kind.SILENT) ? AddressState.ADDRESS_SILENT : AddressState.ADDRESS_REFUSED;
    }

    /** The broker lives: what was refused meanwhile was refused for another reason than its death. */
    void heard() {
        if (!doubted.isEmpty()) {
            verified.removeAll(doubted);
            doubted.clear();
        }
    }

    /** Addresses at which this process start answered; not to be changed. */
    Set<String> verified() {
        return verified;
    }

    /** What the newest check found; unspecified before the first. */
    AddressState state() {
        return state;
    }

    /** True if the process answers, but only through a proxy or NAT. */
    boolean isIndirect() {
        return state == AddressState.ADDRESS_VERIFIED && verified.isEmpty();
    }
}
