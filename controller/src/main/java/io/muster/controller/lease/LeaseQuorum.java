package io.muster.controller.lease;

import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * How the controller reaches the voters that renew leases.
 *
 * @param own this voter's promises
 * @param transferTo starts a transfer of the leadership to the voter with that node id
 * @param resign starts a transfer to any other voter
 * @param nanoClock for the arrival of a report
 */
public record LeaseQuorum(
        Promises own, ReportSource others, IntConsumer transferTo, Runnable resign, LongSupplier nanoClock) {}
