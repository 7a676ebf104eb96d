package io.muster.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.log.v1.BrokerState;
import io.muster.log.v1.LeaseTermsRecord;
import io.muster.log.v1.LeaseWithdrawalRecord;
import io.muster.log.v1.Record;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LeasesTest {
    private final ImageFixture cluster = ImageFixture.cluster(4);

    private static Record terms(long leaseMs, long promiseMs) {
        return Record.newBuilder()
                .setLeaseTerms(LeaseTermsRecord.newBuilder().setLeaseMs(leaseMs).setPromiseMs(promiseMs))
                .build();
    }

    private long begin() {
        return cluster.apply(terms(2_000, 2_100)).offset();
    }

    private long epoch(int id) {
        return cluster.image().broker(id).orElseThrow().epoch();
    }

    private long withdraw(int id, long epoch, boolean isWithdrawn) {
        var record = LeaseWithdrawalRecord.newBuilder()
                .setBrokerId(id)
                .setBrokerEpoch(epoch)
                .setWithdrawn(isWithdrawn);
        return cluster.apply(Record.newBuilder().setLeaseWithdrawal(record).build())
                .offset();
    }

    private long withdraw(int id) {
        return withdraw(id, epoch(id), true);
    }

    private long enter(int id, BrokerState state) {
        return cluster.apply(cluster.state(id, state)).offset();
    }

    private OptionalLong withdrawal(int id) {
        return withdrawal(cluster.image(), id);
    }

    private static OptionalLong withdrawal(MetadataImage image, int id) {
        return image.leases().withdrawal(image.broker(id).orElseThrow());
    }

    @Test
    void withdrawalsBeginWithTheFirstTerms() {
        enter(1, BrokerState.FENCED);
        assertThat(ImageFixture.reloaded(cluster.image()).leases().areRenewedByMajority())
                .isFalse();
        assertThatThrownBy(() -> withdraw(2)).isInstanceOf(InvariantViolation.class);

        begin();

        assertThat(withdrawal(1)).hasValue(epoch(1));
        assertThat(withdrawal(2)).isEmpty();
    }

    @Test
    void aWithdrawalKeepsItsOffsetUntilRenewalsResume() {
        begin();
        long first = withdraw(1);
        withdraw(1);
        cluster.apply(terms(4_000, 4_100));
        enter(1, BrokerState.STOPPING);
        enter(1, BrokerState.FENCING);
        enter(1, BrokerState.FENCED);
        assertThat(withdrawal(1)).hasValue(first);

        enter(1, BrokerState.UNFENCED);
        assertThat(withdrawal(1)).isEmpty();
        long second = withdraw(1);
        assertThat(withdrawal(1)).hasValue(second);
        withdraw(1, epoch(1), false);
        assertThat(withdrawal(1)).isEmpty();
    }

    @Test
    void theFirstPieceOfAFenceWithdrawsTheLease() {
        begin();
        long first = enter(1, BrokerState.FENCING);
        enter(1, BrokerState.FENCED);

        assertThat(withdrawal(1)).hasValue(first);
    }

    @Test
    void aReplacedOrRemovedBrokerLeavesNoEntry() {
        begin();
        enter(1, BrokerState.FENCED);
        cluster.apply(ImageFixture.removed(1, epoch(1)));
        withdraw(2);
        cluster.apply(cluster.state(2, BrokerState.FENCED), ImageFixture.broker(2, "next"));

        assertThat(cluster.image().leases().toSnapshot().getWithdrawalsMap()).isEmpty();
        assertThat(withdrawal(2)).hasValue(epoch(2));
    }

    @Test
    void invalidRecordsAreRejected() {
        begin();
        enter(1, BrokerState.FENCED);

        assertThatThrownBy(() -> withdraw(1, epoch(1), false)).hasMessageContaining("do not renew");
        assertThatThrownBy(() -> withdraw(2, epoch(2) + 1, true)).isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> cluster.apply(terms(0, 0))).hasMessageContaining("cannot cover");
        assertThatThrownBy(() -> cluster.apply(terms(2_000, 1_999))).hasMessageContaining("cannot cover");
    }

    @Test
    void aSnapshotKeepsTheTermsAndTheOffsets() {
        long begun = begin();
        long withdrawn = withdraw(3);
        long fenced = enter(1, BrokerState.FENCED);

        MetadataImage loaded = ImageFixture.reloaded(cluster.image());

        assertThat(loaded.leases().terms()).isEqualTo(terms(2_000, 2_100).getLeaseTerms());
        assertThat(loaded.leases().termsOffset()).isEqualTo(begun);
        assertThat(withdrawal(loaded, 1)).hasValue(fenced);
        assertThat(withdrawal(loaded, 2)).isEmpty();
        assertThat(withdrawal(loaded, 3)).hasValue(withdrawn);
        assertThat(ImageFixture.bytes(loaded)).isEqualTo(ImageFixture.bytes(cluster.image()));
    }

    @Test
    void aNewGenerationRenewsNoOldLease() {
        begin();
        withdraw(1);

        MetadataImage restored = ImageFixture.reloaded(Generation.begin(7, cluster.image(), "copy"));

        assertThat(withdrawal(restored, 1)).isPresent();
        assertThat(withdrawal(restored, 2)).isPresent();
    }
}
