package io.muster.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.net.AddressCache.Purpose;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A lookup hangs until the test answers it. */
@Timeout(30)
class AddressCacheTest {
    private static final String HOST = "voter.test";
    private static final int NOT_FOUND = 0;

    private final AtomicLong nowMs = new AtomicLong();
    private final BlockingDeque<Runnable> pending = new LinkedBlockingDeque<>();
    private int published;
    private final AddressCache cache =
            new AddressCache(host -> new InetAddress[] {address(published)}, pending::add, nowMs::get);

    private static InetAddress address(int last) throws UnknownHostException {
        if (last == NOT_FOUND) {
            throw new UnknownHostException("not found");
        }
        return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
    }

    private void answer(int last) throws InterruptedException {
        published = last;
        pending.takeLast().run();
    }

    @BeforeEach
    void prefetch() throws Exception {
        cache.lookUp(HOST, Purpose.PREFETCH);
        answer(1);
        nowMs.addAndGet(AddressCache.REUSE_MS);
    }

    @Test
    void aSlowLookupServesConnectionsButNoProof() throws Exception {
        Lookup lookup = cache.lookUp(HOST, Purpose.PROBE);
        nowMs.addAndGet(5_000);

        assertThat(cache.lookUp(HOST, Purpose.CONNECT).awaitKnown()).containsExactly(address(1));
        assertThat(pending).hasSize(1);
        assertThatThrownBy(lookup::awaitCurrent).isInstanceOf(UnknownHostException.class);
        answer(2);
        assertThatThrownBy(lookup::awaitCurrent).isInstanceOf(UnknownHostException.class);
        assertThat(cache.lookUp(HOST, Purpose.CONNECT).known()).containsExactly(address(2));
    }

    @Test
    void aFailedLookupServesConnectionsButNoProof() throws Exception {
        assertThat(cache.isStale(HOST)).isFalse();
        Lookup lookup = cache.lookUp(HOST, Purpose.PROBE);
        answer(NOT_FOUND);

        assertThat(lookup.awaitKnown()).containsExactly(address(1));
        assertThatThrownBy(lookup::awaitCurrent).hasMessage("cannot resolve voter.test: not found");
        assertThat(cache.isStale(HOST)).isTrue();
        assertThat(cache.slowNames()).isEmpty();
    }

    @Test
    void aChangedNameIsStaleUntilCallsToItsOldAddressHaveEnded() throws Exception {
        cache.lookUp(HOST, Purpose.CONNECT);
        answer(2);

        assertThat(cache.isStale(HOST)).isTrue();
        nowMs.addAndGet(AddressCache.STALE_MS);
        assertThat(cache.isStale(HOST)).isFalse();
    }

    @Test
    void aSlowNameIsReportedUntilALookupIsFast() throws Exception {
        cache.lookUp(HOST, Purpose.CONNECT);
        nowMs.addAndGet(AddressCache.RETRY_MS);
        assertThat(cache.slowNames()).containsExactly(HOST);
        answer(1);

        cache.lookUp(HOST, Purpose.PREFETCH);
        assertThat(cache.slowNames()).containsExactly(HOST);
        answer(1);
        assertThat(cache.slowNames()).isEmpty();
    }

    @Test
    void aSlowNameThatIsNoLongerUsedIsNotReported() throws Exception {
        cache.lookUp(HOST, Purpose.CONNECT);
        nowMs.addAndGet(Lookup.SLOW_MS);
        answer(1);
        nowMs.addAndGet(AddressCache.REPORT_MS);

        assertThat(cache.slowNames()).isEmpty();
    }

    @Test
    void hungProbesLeaveThreadsForConnections() throws Exception {
        for (int i = 0; i < 1_000; i++) {
            cache.lookUp("broker-" + i, Purpose.PROBE);
        }
        assertThat(pending).hasSize(Purpose.PROBE.runningMax);
        assertThat(cache.lookUp(HOST, Purpose.PROBE).awaitKnown()).containsExactly(address(1));
        assertThat(cache.isStale(HOST)).isTrue();

        Lookup lookup = cache.lookUp(HOST, Purpose.CONNECT);
        answer(2);
        assertThat(lookup.awaitCurrent()).containsExactly(address(2));
    }

    @Test
    void aFullCacheKeepsThePrefetchedNames() throws Exception {
        for (int i = 0; i < AddressCache.NAMES_MAX; i++) {
            cache.lookUp(HOST, Purpose.PREFETCH);
            cache.lookUp("broker-" + i, Purpose.PROBE);
            answer(2);
        }

        assertThat(pending).isEmpty();
        assertThat(cache.lookUp(HOST, Purpose.CONNECT).known()).containsExactly(address(1));
        assertThat(cache.lookUp("broker-0", Purpose.CONNECT).known()).isEmpty();
    }

    @Test
    void aChannelFollowsANameThatDisappearsAndReturnsWithAnotherAddress() throws Exception {
        BlockingDeque<Object> reports = new LinkedBlockingDeque<>();
        var channel = new AddressRefresh(9090, () -> cache.lookUp(HOST, Purpose.CONNECT), 0);
        try {
            channel.refresh(reports::add, reports::add);
            assertThat(reports.take()).isEqualTo(List.of(new InetSocketAddress(address(1), 9090)));
            nowMs.addAndGet(AddressCache.REUSE_MS);
            answer(NOT_FOUND);
            answer(2);

            assertThat(reports.take()).isEqualTo(List.of(new InetSocketAddress(address(2), 9090)));
        } finally {
            channel.stop();
        }
    }
}
