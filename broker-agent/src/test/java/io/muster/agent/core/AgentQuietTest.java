package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.agent.core.AgentRig.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.rpc.v1.LeasePromise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The heartbeats that an idle agent skips, and the lease requests that it holds back. */
class AgentQuietTest {
    private static final long LOST = -1;

    private final AgentRig rig = new AgentRig().leading(1, ME);

    /** Answers each message once, until the agent has been allowed to skip three heartbeats. */
    private void rest() {
        rig.passWithLease(15_000);
        untilHeartbeat();
        rig.renew(rig.renewal(rig.heartbeat().getSequence()).setMaySkip(3));
        assertThat(rig.heartbeat().getIdle()).isTrue();
    }

    /** Returns the milliseconds until the next one, while the voter renews the lease. */
    private int untilHeartbeat() {
        int before = rig.heartbeats().size();
        int ms = 0;
        for (; rig.heartbeats().size() == before; ms++) {
            int requests = rig.leaseRequests.size();
            rig.pass(1);
            if (rig.leaseRequests.size() > requests) {
                rig.grant(rig.promise());
            }
        }
        return ms;
    }

    @Test
    void itSkipsAsManyAsItMay() {
        rest();
        assertThat(untilHeartbeat()).isEqualTo(2_000);
        rig.renew();
        assertThat(untilHeartbeat()).isEqualTo(500);
    }

    @Test
    void aChangeIsReportedAsSoonAsEver() {
        rest();
        rig.log.register(2, "other");
        rig.feedAll();
        assertThat(untilHeartbeat()).isLessThanOrEqualTo(500);
        assertThat(rig.heartbeat().getAppliedOffset()).isEqualTo(rig.log.image().nextOffset());
    }

    @Test
    void aChangedAnswerCountsAndEndsTheSkipping() {
        rest();
        rig.answer(rig.renewal(rig.heartbeat().getSequence())
                .setReleaseTimeoutMs(1234)
                .setMaySkip(3));
        assertThat(rig.core.releaseTime()).hasMillis(1234);
        assertThat(untilHeartbeat()).isEqualTo(500);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSilentControllerIsLeftAtTheSameTime(boolean skips) {
        rest();
        if (!skips) {
            rig.answer(rig.renewal(rig.heartbeat().getSequence()));
        }
        int ms = 0;
        for (; !rig.core.controller().isEmpty(); ms += 10) {
            rig.pass(10);
        }
        assertThat(ms).isBetween(2_500, 3_000);
    }

    @Test
    void aRequestWaitsBehindAnUnansweredOneUntilTheAnswer() {
        rest();
        rig.pass(500);
        int requests = rig.leaseRequests.size();
        rig.pass(800);
        assertThat(rig.leaseRequests).hasSize(requests);

        assertThat(rig.core.holdsLeaseRequest(rig.nowNs)).isTrue();
        rig.grant(rig.promise());
        assertThat(rig.leaseRequests).hasSize(requests + 1);
    }

    @Test
    void theLongestRoundTripCostsNoLeaseEvenIfItBeginsAtOnce() {
        rest();
        renewWith(() -> 1_000);
    }

    @Test
    void oneLostRequestCostsNoLeaseAtASteadyLongRoundTrip() {
        rest();
        AtomicInteger requests = new AtomicInteger();
        renewWith(() -> requests.incrementAndGet() % 10 == 0 ? LOST : 950);
    }

    /** TCP resends a lost segment after 200 ms. Here that happens at most twice for a request and its answer. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aFifthOfThePacketsMayBeLost(long seed) {
        rest();
        SplittableRandom random = new SplittableRandom(seed);
        renewWith(() -> random.nextInt(100) >= 36 ? 1 : random.nextInt(5) > 0 ? 200 : 600);
    }

    /** Answers the requests of a minute in order, each after a round trip. The ownership must stay valid. */
    private void renewWith(LongSupplier roundTripMs) {
        Deque<Map.Entry<Long, LeasePromise>> answers = new ArrayDeque<>();
        rig.whileSendingLeaseRequest = () -> {
            long ms = roundTripMs.getAsLong();
            if (ms != LOST) {
                answers.add(Map.entry(rig.nowNs + ms * MS, rig.promise().build()));
            }
        };
        var ownership = rig.owned();
        for (int ms = 0; ms < 60_000; ms += 5) {
            rig.pass(5);
            while (!answers.isEmpty() && answers.peek().getKey() <= rig.nowNs) {
                rig.grant(answers.poll().getValue().toBuilder());
            }
            assertThat(ownership.isValid()).as("after %d ms", ms).isTrue();
        }
    }
}
