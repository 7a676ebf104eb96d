package io.muster.controller.liveness;

import io.muster.rpc.v1.AddressState;
import java.util.OptionalLong;

/**
 * What this controller knows of one broker's life, at one moment.
 *
 * @param lastContactMs milliseconds since its last heartbeat; -1 when this controller has heard none
 * @param leaseLeftMs milliseconds that its newest lease holds at most; 0 for none
 * @param isLeaseConfirmed it has told a voter of a renewal that has not expired, so it may serve even without a session
 * @param hasSession its stream is open
 * @param address whether it is reachable at its advertised address; unspecified while that is not known
 * @param wasAddressVerified this process has answered at that address at some time
 * @param version the version of its software; empty without a session
 * @param skippedNs when it last skipped a heartbeat, because that would have repeated its report
 */
public record BrokerLiveness(
        long lastContactMs,
        long leaseLeftMs,
        boolean isLeaseConfirmed,
        boolean hasSession,
        AddressState address,
        boolean wasAddressVerified,
        String version,
        OptionalLong skippedNs) {
    public static final BrokerLiveness UNKNOWN = new BrokerLiveness(
            -1, 0, false, false, AddressState.ADDRESS_STATE_UNSPECIFIED, false, "", OptionalLong.empty());
}
