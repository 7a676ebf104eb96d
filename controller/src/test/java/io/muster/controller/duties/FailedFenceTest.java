package io.muster.controller.duties;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.membership.SetFence;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.loop.DecisionMaker;
import io.muster.controller.runtime.ControllerEvents;
import io.muster.controller.runtime.ControllerSettings;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.LogListener;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fences in pieces that fail in the real decision loop. */
class FailedFenceTest {
    private static final long MS = 1_000_000;
    private static final int PARTITIONS = 120;

    /** Broker 2 is the subject; broker 3 is always healthy. */
    private static final class Cluster implements LogListener, AutoCloseable {
        final Rig rig = new Rig(ControllerSettings.DEFAULTS.withBytesPerPieceMax(64), ControllerEvents.NONE).lead();
        final Rig.Client two = rig.client(2);
        final Rig.Client three = rig.client(3);
        final Map<Long, Long> sentNs = new HashMap<>();
        final List<String> overlaps = new ArrayList<>();
        int pieces;

        Cluster() {
            rig.submit(new CreateResource(CreateResourceRequest.newBuilder()
                    .setName("orders")
                    .setPartitions(PARTITIONS)
                    .setReplicas(2)
                    .build()));
            pass(8000, true);
            assertThat(rig.log.image().work(2).leaders()).isGreaterThan(PARTITIONS / 4);
            rig.extra = this;
        }

        void beat(Rig.Client client) {
            Heartbeat.Builder heartbeat = Heartbeat.newBuilder().setWantsUnfenced(true);
            rig.log
                    .image()
                    .resource("orders")
                    .ifPresent(orders -> heartbeat.addBecameReady(PartitionRefs.newBuilder()
                            .setResourceId(orders.id())
                            .addAllPartitions(
                                    IntStream.range(0, PARTITIONS).boxed().toList())));
            if (client == two) {
                sentNs.put(two.sequence + 1, rig.nowNs);
            }
            client.beat(heartbeat);
        }

        void beatIfDue(boolean isTwoHeard) {
            if (rig.nowNs / (10 * MS) % 25 == 0) {
                beat(three);
                if (isTwoHeard) {
                    beat(two);
                }
            }
        }

        void pass(long ms, boolean isTwoHeard) {
            rig.pass(ms, () -> beatIfDue(isTwoHeard));
        }

        long leaseLeftMs() {
            return two.promised.stream()
                    .filter(promise -> promise.getLeaseMs() > 0)
                    .mapToLong(promise ->
                            (sentNs.getOrDefault(promise.getSequence(), 0L) - rig.nowNs) / MS + promise.getLeaseMs())
                    .max()
                    .orElse(0);
        }

        /** Runs before each piece of a fence of broker 2 for its silence. */
        void beforeFence(Runnable action) {
            rig.maker = new DecisionMaker() {
                @Override
                public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                    if (command instanceof FenceBroker fence && fence.id() == 2 && fence.lease() != null) {
                        action.run();
                    }
                    return command.decide(image, context);
                }
            };
        }

        @Override
        public void onApplied(Applied applied, long term) {
            int granted =
                    applied.after().work(3).leaders() - applied.before().work(3).leaders();
            if (applied.batch().getCause().getKind() == CauseKind.SESSION_TIMEOUT
                    && applied.after().work(2).leaders()
                            < applied.before().work(2).leaders()) {
                pieces++;
                if (leaseLeftMs() > 0) {
                    overlaps.add("offset " + applied.offset() + " grants " + granted
                            + " partitions to broker 3, and the lease of broker 2 has " + leaseLeftMs() + " ms left");
                }
            }
        }

        @Override
        public void onImageReplaced(MetadataImage image) {}

        @Override
        public void close() {
            rig.close();
        }
    }

    @Test
    void aRejectedSecondPieceRenewsNoLeaseWhileTheFirstIsInFlight() {
        failSecondPiece(rig -> rig.log.setBusy(true));
    }

    @Test
    void aDefectInTheSecondPieceRenewsNoLeaseWhileTheFirstIsInFlight() {
        failSecondPiece(rig -> {
            throw new IllegalStateException("planted");
        });
    }

    private static void failSecondPiece(Consumer<Rig> fault) {
        try (Cluster cluster = new Cluster()) {
            Rig rig = cluster.rig;
            int[] decided = {0};
            cluster.beforeFence(() -> {
                if (++decided[0] == 1) { // other threads take a late heartbeat and lease request
                    rig.nowNs += MS;
                    cluster.beat(cluster.two);
                    rig.controller.liveness().tick(rig.nowNs);
                } else if (decided[0] == 2) {
                    fault.accept(rig);
                }
            });
            cluster.pass(2700, false); // until the lease is withdrawn
            rig.loopStalled = true;
            cluster.pass(700, false);
            rig.loopStalled = false;

            rig.loop();
            cluster.rig.log.setBusy(false);
            assertThat(decided[0]).isGreaterThan(1);
            assertThat(rig.quorum.tailLength()).as("the first piece").isEqualTo(1);
            rig.quorum.commit(1);
            rig.quorum.deliver(1, 1);
            rig.controller.liveness().tick(rig.nowNs);
            rig.settle();

            assertThat(cluster.pieces).isPositive();
            assertThat(cluster.overlaps).isEmpty();
            cluster.pass(20_000, true);
            assertThat(cluster.leaseLeftMs()).isPositive();
        }
    }

    @Test
    @Tag("simulator-5")
    void aRecoveredBrokerGetsALeaseHoweverItsFencesEnded() {
        int pieces = 0;
        int[] failures = {0};
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            try (Cluster cluster = new Cluster()) {
                cluster.beforeFence(() -> {
                    int fault = random.nextInt(6);
                    if (fault == 0) {
                        failures[0]++;
                        throw new MusterException(ErrorCode.FAILED_PRECONDITION, "planted");
                    } else if (fault == 1) {
                        failures[0]++;
                        cluster.rig.log.setBusy(true);
                    }
                });
                for (int step = 0; step < 12; step++) {
                    disturb(cluster, random);
                }
                cluster.rig.maker = DecisionMaker.HONEST;
                cluster.rig.log.setBusy(false);
                cluster.pass(3000, true);
                cluster.rig.submit(operatorFence(false));
                cluster.pass(15_000, true);
                cluster.rig.submit(operatorFence(false)); // clears a backoff
                cluster.pass(3000, true);

                assertThat(cluster.overlaps).as("seed " + seed).isEmpty();
                assertThat(cluster.rig.brokerState(2).isUnfenced())
                        .as("seed " + seed)
                        .isTrue();
                assertThat(cluster.leaseLeftMs()).as("seed " + seed).isPositive();
                pieces += cluster.pieces;
            }
        }
        assertThat(failures[0]).isPositive();
        assertThat(pieces).isPositive();
    }

    private static void disturb(Cluster cluster, Random random) {
        Rig rig = cluster.rig;
        if (random.nextInt(3) == 0) {
            rig.submit(operatorFence(random.nextInt(3) == 0));
        }
        boolean isHeard = random.nextBoolean();
        int commitsEvery = 1 + random.nextInt(20);
        for (int tick = random.nextInt(450); tick > 0; tick--) {
            rig.nowNs += 10 * MS;
            cluster.beatIfDue(isHeard);
            rig.loop();
            cluster.rig.log.setBusy(false);
            if (tick % commitsEvery == 0) {
                rig.quorum.deliver(1, rig.quorum.commit(1 + random.nextInt(3)));
            }
            rig.controller.tick();
        }
    }

    private static SetFence operatorFence(boolean isFenced) {
        return new SetFence(
                SetBrokerFenceRequest.newBuilder().setId(2).setFenced(isFenced).build());
    }
}
