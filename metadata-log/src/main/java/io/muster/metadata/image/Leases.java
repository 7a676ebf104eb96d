package io.muster.metadata.image;

import static io.muster.metadata.image.InvariantViolation.check;

import io.muster.log.v1.LeaseSnapshot;
import io.muster.log.v1.LeaseTermsRecord;
import io.muster.metadata.image.broker.Broker;
import java.util.OptionalLong;
import org.organicdesign.fp.collections.PersistentTreeMap;

/** Which leases the voters may renew, and for how long. Fencing a broker withdraws its lease too. Immutable. */
public final class Leases {
    static final Leases NONE = new Leases(LeaseTermsRecord.getDefaultInstance(), 0, PersistentTreeMap.empty());

    private final LeaseTermsRecord terms;
    private final long termsOffset;
    private final PersistentTreeMap<Integer, Long> withdrawals;

    private Leases(LeaseTermsRecord terms, long termsOffset, PersistentTreeMap<Integer, Long> withdrawals) {
        this.terms = terms;
        this.termsOffset = termsOffset;
        this.withdrawals = withdrawals;
    }

    static Leases restored(LeaseSnapshot saved) {
        return new Leases(
                saved.getTerms(),
                saved.getTermsOffset(),
                PersistentTreeMap.of(saved.getWithdrawalsMap().entrySet()));
    }

    LeaseSnapshot toSnapshot() {
        return LeaseSnapshot.newBuilder()
                .setTerms(terms)
                .setTermsOffset(termsOffset)
                .putAllWithdrawals(withdrawals)
                .build();
    }

    /** True once the log has lease terms. In a stored log of an early release, the controller renewed leases until then. */
    public boolean areRenewedByMajority() {
        return terms.getLeaseMs() > 0;
    }

    public LeaseTermsRecord terms() {
        return terms;
    }

    /** The offset of the batch that set the {@link #terms}. */
    public long termsOffset() {
        return termsOffset;
    }

    /**
     * The offset that identifies the current withdrawal of a broker's lease. Empty if the voters renew it.
     *
     * @param broker from the same image
     */
    public OptionalLong withdrawal(Broker broker) {
        Long offset = withdrawals.get(broker.id());
        if (offset != null) {
            return OptionalLong.of(offset);
        }
        return broker.isLive() ? OptionalLong.empty() : OptionalLong.of(broker.epoch());
    }

    Leases withTerms(LeaseTermsRecord next, long offset) {
        check(
                next.getLeaseMs() > 0 && next.getPromiseMs() >= next.getLeaseMs(),
                "a promise of %d ms cannot cover a lease of %d ms",
                next.getPromiseMs(),
                next.getLeaseMs());
        return new Leases(next, offset, withdrawals);
    }

    Leases withWithdrawal(Broker broker, boolean isWithdrawn, long offset) {
        check(areRenewedByMajority() && broker.isLive(), "the voters do not renew the lease of broker %d", broker.id());
        return isWithdrawn ? withdraw(broker.id(), offset) : clear(broker.id());
    }

    /** Follows the registration, removal or change of state of a broker. */
    Leases follow(ImageDelta.BrokerChange change, long offset) {
        Broker before = change.before();
        Broker after = change.after();
        if (before == null || !areRenewedByMajority()) {
            return this;
        }
        if (after == null || after.epoch() != before.epoch() || (after.isLive() && !before.isLive())) {
            return clear(before.id());
        }
        return before.isLive() && !after.isLive() ? withdraw(after.id(), offset) : this;
    }

    private Leases withdraw(int broker, long offset) {
        return withdrawals.containsKey(broker)
                ? this
                : new Leases(terms, termsOffset, withdrawals.assoc(broker, offset));
    }

    private Leases clear(int broker) {
        return withdrawals.containsKey(broker) ? new Leases(terms, termsOffset, withdrawals.without(broker)) : this;
    }
}
