package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static io.muster.agent.core.AgentRig.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.core.port.AgentState;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.VoterSet;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules 5 to 7 of ADR 12. A voter is one letter, and a voter set is a word. */
class AgentMajorityLeaseTest {
    private final AgentRig rig = steady();
    private final Ownership ownership = rig.owned();
    private final long firstEndNs = rig.core.leaseUntilNs();
    private long sentNs;

    /** Its lease requests have fallen in step with its heartbeats again, after the report of the first {@code lead}. */
    private static AgentRig steady() {
        AgentRig leading = new AgentRig().leading(1, ME);
        leading.passWithLease(600);
        return leading;
    }

    @BeforeEach
    void nextRequest() {
        int before = rig.leaseRequests.size();
        for (int ms = 0; ms < 875 && rig.leaseRequests.size() == before; ms++) {
            rig.pass(1);
        }
        assertThat(rig.leaseRequests).hasSize(before + 1);
        sentNs = rig.nowNs;
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "single voter, a:a",
        "majority, a:abc b:abc",
        "duplicates, a:abc a:abc a:abc c:abc",
        "half is no majority, a:abcd b:abcd c:abcd",
        "outsider, d:abc a:abc b:abc",
        "joint: the old set alone, a:abc:cde b:abc:cde d:abc:cde e:abc:cde",
        "joint: the new set alone, c:abc:cde d:abc:cde a:abc:cde",
        "one answer names a later set, a:abc b:abc:bde d:bde",
        "a stale voter does not block, a:abc d:cde e:cde",
        "a stale voter does not count, c:abc d:cde e:cde",
        "dropping one answer drops another, a:abc b:bde d:dfg f:dfg"
    })
    void onlyTheLastAnswerCompletesAMajority(String name, String answers) {
        rig.pass(100);
        for (String answer : answers.split(" ", -1)) {
            assertThat(rig.core.leaseUntilNs())
                    .as("%s, before %s", name, answer)
                    .isEqualTo(firstEndNs);
            deliver(promise(answer));
        }
        assertThat(rig.core.leaseUntilNs()).isEqualTo(sentNs + 2_000 * MS);
    }

    @Test
    void anIoThreadDoesNotWaitForAnAgentThatIsStillSending() {
        rig.whileSendingLeaseRequest = () -> assertThat(CompletableFuture.runAsync(() -> {
                    rig.core.promised(promise("a:a").build(), rig.nowNs);
                }))
                .succeedsWithin(Duration.ofSeconds(10));

        nextRequest();

        assertThat(rig.core.leaseUntilNs()).isEqualTo(sentNs + 2_000 * MS);
    }

    @Test
    void renewalsDoNotWaitForAnAgentThatIsStoppedInsideItsSession() {
        rig.whileSendingToController = () -> assertThat(CompletableFuture.runAsync(() -> {
                    for (int i = 0; i < 20; i++) {
                        rig.freeze(500);
                        rig.core.requestLeaseIfDue(rig.nowNs);
                        rig.core.promised(promise("a:a").build(), rig.nowNs);
                    }
                }))
                .succeedsWithin(Duration.ofSeconds(10));

        rig.core.applicationReady(false, rig.nowNs);
        rig.freeze(10);
        rig.core.tick(rig.nowNs);

        assertThat(rig.core.leaseUntilNs()).isGreaterThan(firstEndNs + 10_000 * MS);
        assertThat(ownership.isValid()).isTrue();
    }

    @Test
    void alignedRenewalsAreNeverLateAndDoNotDrift() {
        deliver(promise("a:a"));
        long offsetNs = 37 * MS;
        long firstNs = rig.core.alignedRenewalNs(offsetNs);
        assertThat(firstNs - sentNs).isBetween(400 * MS, 500 * MS);
        assertThat((firstNs + offsetNs) % (100 * MS)).isZero();
        rig.leaseRequests.clear();

        rig.core.renewEarly(firstNs + 3 * MS);

        assertThat(rig.leaseRequests).hasSize(1);
        rig.core.promised(promise("a:a").build(), firstNs + 4 * MS);
        assertThat(rig.core.alignedRenewalNs(offsetNs)).isEqualTo(firstNs + 500 * MS);
    }

    @Test
    void ignoresRefusalsAndOtherLogsAndGenerations() {
        for (String voter : List.of("b:abc", "c:abc")) {
            deliver(
                    promise("a:abc"),
                    promise(voter).setLeaseMs(0),
                    promise(voter).clearVoterSets(),
                    promise(voter).setLogId(7),
                    promise(voter).setAppliedOffset(Generation.firstOffset(3)));
        }
        assertThat(rig.core.leaseUntilNs()).isEqualTo(firstEndNs);
        deliver(promise("b:abc"));
        assertThat(rig.core.leaseUntilNs()).isEqualTo(sentNs + 2_000 * MS);
    }

    @Test
    void countsEachRequestSeparatelyAndFromItsOwnSendTime() {
        var first = promise("a:abc");
        var late = promise("c:abc");
        long firstSentNs = sentNs;
        nextRequest();
        deliver(first, promise("b:abc"));
        assertThat(rig.core.leaseUntilNs()).isEqualTo(firstEndNs);
        deliver(late);
        assertThat(rig.core.leaseUntilNs()).isEqualTo(firstSentNs + 2_000 * MS);
    }

    @ParameterizedTest
    @CsvSource({"1800, 9000", "9000, 1800"})
    void takesTheShortestLength(long firstMs, long secondMs) {
        deliver(promise("a:abc").setLeaseMs(firstMs), promise("b:abc").setLeaseMs(secondMs));
        assertThat(rig.core.leaseUntilNs()).isEqualTo(sentNs + 1_800 * MS);
    }

    @Test
    void anUnbrokenLeaseNeedsNeitherASessionNorACurrentImage() {
        rig.log.register(2, "other");
        for (int i = 0; i < 20; i++) {
            grant();
            nextRequest();
        }
        assertThat(rig.core.controller()).isEmpty();
        assertThat(ownership.isValid()).isTrue();
    }

    @Test
    void aLeaseAfterAGapWaitsForTheHighestOffset() {
        rig.pass(3_000);
        rig.finishCalls();
        nextRequest();
        var behind = promise("b:abc");
        Applied missed = rig.log.register(2, "other");

        deliver(promise("a:abc"));
        assertThat(rig.core.promised(behind.build(), rig.nowNs))
                .as("a tick is due")
                .isTrue();
        rig.tick();
        assertThat(rig.core.state()).isEqualTo(AgentState.LAPSED);

        rig.apply(missed);
        assertThat(rig.core.state()).isEqualTo(AgentState.ACTIVE);
        assertThat(ownership.isValid()).isFalse();
    }

    @Test
    void answersThatArriveAfterTheirLeaseGrantNothing() {
        rig.freeze(2_000);
        grant();
        assertThat(rig.core.hasLease()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyANewEpochDiscardsPendingRequests(boolean isNewEpoch) {
        deliver(promise("a:abc"));
        var late = promise("b:abc");
        long epoch = rig.core.brokerEpoch() + (isNewEpoch ? 100 : 0);
        rig.core.disconnected(rig.stream, "reset", rig.nowNs);
        rig.connect();
        rig.registered(epoch);

        deliver(late);
        rig.freeze(1_900);

        assertThat(rig.core.hasLease()).isEqualTo(!isNewEpoch);
        assertThat(request().getBrokerEpoch()).isEqualTo(epoch);
    }

    @Test
    void afterQuitRequestsContinueButExtendNothing() {
        LeaseRequest last = request();
        rig.core.quit(rig.nowNs);
        grant();
        rig.pass(1_000);
        rig.core.requestLeaseIfDue(rig.nowNs);
        assertThat(request()).isNotEqualTo(last);
        assertThat(rig.core.leaseUntilNs()).isEqualTo(firstEndNs);
    }

    @Test
    void otherThreadsKeepTheLeaseWhileTheCoreIsBusy() {
        int before = rig.leaseRequests.size();
        for (int i = 0; i < 40; i++) {
            rig.freeze(250);
            rig.core.requestLeaseIfDue(rig.nowNs);
            grant();
        }
        assertThat(ownership.isValid()).isTrue();
        assertThat(rig.leaseRequests).hasSize(before + 20);
    }

    private LeaseRequest request() {
        return rig.leaseRequests.get(rig.leaseRequests.size() - 1);
    }

    /** An answer to the newest request, from "voter:set:set". */
    private LeasePromise.Builder promise(String text) {
        String[] parts = text.split(":", -1);
        LeasePromise.Builder promise = LeasePromise.newBuilder()
                .setSequence(request().getSequence())
                .setRaftId(parts[0])
                .setLeaseMs(2_000)
                .setAppliedOffset(rig.log.image().nextOffset());
        for (int i = 1; i < parts.length; i++) {
            promise.addVoterSets(VoterSet.newBuilder()
                    .addAllRaftIds(
                            parts[i].chars().mapToObj(Character::toString).toList()));
        }
        return promise;
    }

    private void grant() {
        deliver(promise("a:abc"), promise("b:abc"));
    }

    private void deliver(LeasePromise.Builder... answers) {
        for (LeasePromise.Builder answer : answers) {
            rig.core.promised(answer.build(), rig.nowNs);
        }
    }
}
