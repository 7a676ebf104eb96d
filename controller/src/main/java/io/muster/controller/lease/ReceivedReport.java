package io.muster.controller.lease;

import io.muster.rpc.v1.BrokerPromise;
import io.muster.rpc.v1.PromiseReport;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/** One voter's report, with its durations converted to the controller's clock. The delay in transit only makes them later. */
public record ReceivedReport(PromiseReport report, long atNs, Map<Integer, BrokerPromise> rows) {
    private static final long MS = 1_000_000;

    public static ReceivedReport of(PromiseReport report, long nowNs) {
        Map<Integer, BrokerPromise> rows = new HashMap<>();
        report.getBrokersList().forEach(row -> rows.put(row.getBrokerId(), row));
        return new ReceivedReport(report, nowNs, rows);
    }

    private BrokerPromise row(int broker, long epoch) {
        BrokerPromise row = rows.get(broker);
        return row != null && row.getBrokerEpoch() == epoch ? row : BrokerPromise.getDefaultInstance();
    }

    /** When the broker's silence began, as far as this voter can tell. If it has never heard the broker, not before {@code knownSinceNs}. */
    long silentSinceNs(int broker, long epoch, long knownSinceNs) {
        BrokerPromise row = row(broker, epoch);
        long silenceNs = row.hasSilenceMs() ? row.getSilenceMs() * MS : atNs - knownSinceNs;
        return atNs - Math.min(silenceNs, report.getListeningMs() * MS);
    }

    boolean hears(int broker, long epoch, long withinNs) {
        return isHeard(row(broker, epoch), withinNs);
    }

    long countHeard(long withinNs) {
        return rows.values().stream().filter(row -> isHeard(row, withinNs)).count();
    }

    private static boolean isHeard(BrokerPromise row, long withinNs) {
        return row.hasSilenceMs() && row.getSilenceMs() * MS < withinNs;
    }

    /** When a majority last renewed the lease, according to the broker. */
    OptionalLong renewedNs(int broker, long epoch) {
        BrokerPromise row = row(broker, epoch);
        return row.hasLeaseAgeMs() ? OptionalLong.of(atNs - row.getLeaseAgeMs() * MS) : OptionalLong.empty();
    }

    /** When the voter's last promise ends; empty unless it has applied this withdrawal. */
    OptionalLong promiseEndNs(int broker, long epoch, long withdrawal) {
        BrokerPromise row = row(broker, epoch);
        return row.hasWithdrawalOffset() && row.getWithdrawalOffset() == withdrawal
                ? OptionalLong.of(atNs + row.getPromiseLeftMs() * MS)
                : OptionalLong.empty();
    }

    /** The withdrawal that the voter has applied. */
    OptionalLong withdrawal(int broker, long epoch) {
        BrokerPromise row = row(broker, epoch);
        return row.hasWithdrawalOffset() ? OptionalLong.of(row.getWithdrawalOffset()) : OptionalLong.empty();
    }
}
