package io.muster.controller.liveness;

import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.AddressState;

/**
 * A confirmed heartbeat.
 *
 * @param sequence the heartbeat's number; all before it are confirmed too
 * @param state the broker's state in the committed image
 * @param committedOffset the next offset of the committed image
 * @param nothingLeft the broker leads nothing and has nothing to release
 * @param address whether the broker is reachable at its advertised address; unspecified while that is not known
 */
public record Renewal(
        long sequence, BrokerState state, long committedOffset, boolean nothingLeft, AddressState address) {}
