package io.muster.controller.decide.copies;

import static io.muster.controller.decide.copies.DurableCluster.unclean;
import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.handover.ReportReleased;
import io.muster.controller.decide.membership.SetFence;
import io.muster.controller.decide.membership.StopBroker;
import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.decide.operation.SetCordon;
import io.muster.error.MusterException;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.Released;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Invariants 15 to 17 over random sequences of decisions, with a model of the data: every ready replica has every write, and a complete copy
 * leaves the ready set last only with its disk or by a recorded unclean election. {@code -Dmuster.property.seeds} runs more seeds.
 */
@Tag("gate")
class LastCopyPropertyTest {
    private static final int BROKERS = 5;
    private static final int PARTITIONS = 4;
    private static final int STEPS = 300;

    @Test
    void noSequenceOfDecisionsLosesData() {
        int uncleanElections = 0;
        long writes = 0;
        for (int seed = 0; seed < Integer.getInteger("muster.property.seeds", 200); seed++) {
            Run run = new Run(seed, true);
            run.play();
            uncleanElections += run.uncleanElections;
            writes += run.writes;
        }
        assertThat(uncleanElections).isPositive();
        assertThat(writes).isPositive();
    }

    @Test
    void reportsWithoutTheirLeaderEpochAreCaught() {
        assertThatThrownBy(() -> IntStream.range(0, 300).forEach(seed -> new Run(seed, false).play()))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("is ready and lacks writes");
    }

    private static final class Run {
        private static final long UNPREPARED = -1;

        private final int seed;
        private final boolean sendsEpochs;
        private final Random random;
        private final DurableCluster c;
        /** By partition, the last write; by partition and broker, the last write in that copy. */
        private final long[] newest = new long[PARTITIONS];

        private final long[][] copies = new long[PARTITIONS][BROKERS + 1];
        private final long[][] preparedAt = new long[PARTITIONS][BROKERS + 1];
        private final boolean[] hadCompleteCopy = new boolean[PARTITIONS];
        private final List<String> history = new ArrayList<>();
        private MetadataImage backup;
        private MetadataImage noted = MetadataImage.EMPTY;
        private int lostDisk = NONE;
        private boolean isRestored;
        private long writes;
        private int uncleanElections;

        Run(int seed, boolean sendsEpochs) {
            this.seed = seed;
            this.sendsEpochs = sendsEpochs;
            random = new Random(seed);
            c = new DurableCluster(BROKERS, PARTITIONS, 1 + seed % 3);
            if (seed % 5 == 0) {
                c.allowUncleanElections();
            }
            backup = c.decider.image();
            Arrays.stream(preparedAt).forEach(row -> Arrays.fill(row, UNPREPARED));
        }

        void play() {
            for (int step = 0; step < STEPS; step++) {
                int id = 1 + random.nextInt(BROKERS);
                int p = random.nextInt(PARTITIONS);
                if (c.decider.image().broker(id).isPresent()) {
                    checked(() -> step(id, p));
                }
            }
            repair();
        }

        private void step(int id, int p) {
            Decider decider = c.decider;
            switch (random.nextInt(32)) {
                case 0, 1 -> c.kill(id);
                case 2, 3, 4 -> c.unfence(id);
                case 5, 6 -> restart(id, random.nextInt(4) == 0);
                case 7 -> decider.run(new SetFence(fence(id, random.nextInt(3) == 0)));
                case 8 -> decider.run(new StopBroker(id, decider.epoch(id)));
                case 9 -> c.prepareFails(id, p);
                case 10 -> reassign(p);
                case 11 ->
                    c.elect(random.nextBoolean() ? unclean(p) : unclean(p).setTo(id));
                case 12 -> c.pause(isRestored || random.nextInt(3) == 0);
                case 13 -> c.alter(AlterResourceRequest.newBuilder().setReplicas(1 + random.nextInt(3)));
                case 14 -> operation(id);
                case 15 -> backUpOrRestore();
                case 16, 17 -> {
                    decider.limits(3, Integer.MAX_VALUE);
                    decider.run(new AdvanceOperations());
                    decider.limits(100, Integer.MAX_VALUE);
                }
                case 18, 19, 20 -> {
                    decider.advance(Decider.DELAY_MS / 2);
                    decider.run(new Balance(3, Decider.DELAY_MS));
                }
                case 21, 22, 23 -> release(c.at(p));
                case 24, 25, 26, 27 -> IntStream.rangeClosed(1, BROKERS).forEach(b -> prepare(b, p));
                default -> report(c.at(p).replica(random.nextInt(c.at(p).replicaCount())), p);
            }
        }

        private static SetBrokerFenceRequest fence(int id, boolean fenced) {
            return SetBrokerFenceRequest.newBuilder()
                    .setId(id)
                    .setFenced(fenced)
                    .build();
        }

        private void restart(int id, boolean isBlank) {
            c.kill(id);
            c.decider.run(new LeaseOver(c.decider.expiredLease(id), "it has ended"));
            if (c.decider.broker(id).isFencedByOperator()) {
                return;
            }
            note();
            for (int p = 0; p < PARTITIONS; p++) {
                preparedAt[p][id] = UNPREPARED;
            }
            if (isBlank && !isRestored) {
                Arrays.stream(copies).forEach(copy -> copy[id] = 0);
                history.add("the disk of " + id + " is replaced");
                lostDisk = id;
                c.startBlank(id);
            } else {
                c.restart(id);
            }
        }

        private void reassign(int p) {
            List<Integer> brokers =
                    new ArrayList<>(IntStream.rangeClosed(1, BROKERS).boxed().toList());
            Collections.shuffle(brokers, random);
            c.reassign(
                    p,
                    brokers.subList(0, c.at(p).resource().replicationFactor()).toArray(Integer[]::new));
        }

        /** Only broker 1 is taken away, so that enough are left. */
        private void operation(int id) {
            List<OperationKind> kinds = List.of(OperationKind.DRAIN, OperationKind.DECOMMISSION, OperationKind.REMOVE);
            OperationKind kind = id == 1 ? kinds.get(random.nextInt(3)) : OperationKind.REPLACE_NOW;
            c.start(kind, id, kind == OperationKind.REMOVE && !isRestored && random.nextBoolean());
        }

        private void backUpOrRestore() {
            if (isRestored) {
                followRunbook();
            } else if (random.nextInt(3) > 0) {
                backup = c.decider.image();
            } else if (backup.brokerCount() == c.decider.image().brokerCount()
                    && backup.operations().open().stream().noneMatch(OperationRecord::getAcceptsLoss)) {
                c.decider.partitions().forEach(s -> hadCompleteCopy[s.partition()] = s.readyCount() > 0);
                c.restore(backup);
                history.add("restored");
                isRestored = true;
                noted = c.decider.image();
                Arrays.stream(preparedAt).forEach(row -> Arrays.fill(row, UNPREPARED));
            }
        }

        private void followRunbook() {
            c.decider.cancelOperations();
            bringAllBack();
            for (int p = 0; p < PARTITIONS; p++) {
                long[] copy = copies[p];
                long wanted = newest[p];
                int best = IntStream.rangeClosed(1, BROKERS)
                        .filter(id -> c.decider.image().broker(id).isPresent())
                        .reduce((a, b) -> copy[b] == wanted ? b : a)
                        .orElseThrow();
                require(copy[best] == newest[p] || !hadCompleteCopy[p], c.at(p), "has lost data since the restore");
                newest[p] = copy[best];
                c.elect(unclean(p).setTo(best));
                note();
            }
            c.pause(false);
            isRestored = false;
        }

        private void release(PartitionState s) {
            if (s.isHandingOver()) {
                Released released = Released.newBuilder()
                        .setResourceId(s.resource().id())
                        .setPartition(s.partition())
                        .setLeaderEpoch(s.leaderEpoch())
                        .build();
                c.decider.run(new ReportReleased(s.releasing(), c.decider.epoch(s.releasing()), List.of(released)));
            }
        }

        /** Copies from a running ready replica. If no replica is ready, it returns without data, as an eager application does. */
        private void prepare(int id, int p) {
            PartitionState s = c.at(p);
            if (!s.hasReplica(id) || s.isReady(id) || isUnconfirmed(s) || random.nextBoolean()) {
                return;
            }
            boolean hasSource = Arrays.stream(s.readyBrokers()).anyMatch(source -> !isFenced(source));
            if (hasSource) {
                copies[p][id] = newest[p];
            }
            if (hasSource || s.readyCount() == 0) {
                preparedAt[p][id] = s.leaderEpoch();
            }
        }

        private void report(int id, int p) {
            if (preparedAt[p][id] != UNPREPARED) {
                c.ready(id, sendsEpochs ? c.refs(p).addLeaderEpochs(preparedAt[p][id]) : c.refs(p));
            }
        }

        private boolean isFenced(int id) {
            return c.decider.broker(id).isFenced();
        }

        private boolean isUnconfirmed(PartitionState s) {
            return Generation.isUnconfirmed(s, c.decider.image().nextOffset());
        }

        private void checked(Runnable step) {
            noted = c.decider.image();
            try {
                step.run();
            } catch (MusterException refused) {
                history.add("refused: " + refused.getMessage());
            }
            note();
            lostDisk = NONE;
            for (PartitionState s : c.decider.partitions()) {
                write(s);
            }
        }

        /** Checks what has changed since the last call, and drops the copies that are no longer assigned. */
        private void note() {
            MetadataImage image = c.decider.image();
            List<String> sentences = image == noted ? List.of() : c.decider.sentencesSince(noted.nextOffset());
            history.addAll(sentences);
            for (PartitionState s : c.decider.partitions()) {
                boolean isUnclean = sentences.stream()
                        .anyMatch(each -> each.contains("unclean election") && each.contains(s.name()));
                uncleanElections += isUnclean ? 1 : 0;
                check(noted.partitionAt(s.slot()), s, isUnclean);
            }
            noted = image;
        }

        private void check(PartitionState before, PartitionState s, boolean isUnclean) {
            int p = s.partition();
            if (isUnclean && !isRestored) {
                newest[p] = copies[p][s.readyBrokers()[0]];
                Arrays.fill(preparedAt[p], UNPREPARED);
            }
            if (isRestored) {
                require(s.leader() == NONE, s, "is led while paused");
                require(
                        isUnclean || s.equals(before) || c.decider.sentence().contains("nothing was copied"),
                        s,
                        "was changed by restored metadata, from " + before);
                return;
            }
            for (int id : s.readyBrokers()) {
                require(copies[p][id] == newest[p], s, "has a replica that is ready and lacks writes: " + id);
            }
            boolean gaveUpForPolicy = s.resource().policy().failures().getUncleanElection();
            require(
                    s.readyCount() > 0 || before.readyCount() == 0 || before.dependsOn(lostDisk) || gaveUpForPolicy,
                    s,
                    "has forgotten its last copy, from " + before);
            for (int id : before.replicas()) {
                if (!s.hasReplica(id) && !isUnconfirmed(before)) {
                    require(
                            s.readyCount() > 0 || id == lostDisk || gaveUpForPolicy,
                            s,
                            "has dropped a copy that may be the best: " + id);
                    copies[p][id] = 0;
                    preparedAt[p][id] = UNPREPARED;
                }
            }
        }

        /** The leader writes to the ready replicas and to those that were prepared under it. */
        private void write(PartitionState s) {
            int p = s.partition();
            if (s.leader() != NONE) {
                long last = newest[p];
                newest[p] = ++writes;
                for (int id : s.replicas()) {
                    if (s.isReady(id) || (preparedAt[p][id] == s.leaderEpoch() && copies[p][id] == last)) {
                        copies[p][id] = newest[p];
                    }
                }
            }
        }

        private void bringAllBack() {
            for (Broker broker : c.decider.image().brokers()) {
                int id = broker.id();
                c.decider.run(new SetFence(fence(id, false)));
                c.decider.run(new SetCordon(
                        SetBrokerCordonRequest.newBuilder().setId(id).build()));
                restart(id, false);
                note();
            }
        }

        /** What can be repaired is repaired: only a partition whose last disk was replaced needs an operator. */
        private void repair() {
            c.decider.cancelOperations();
            noted = c.decider.image();
            if (isRestored) {
                followRunbook();
            }
            bringAllBack();
            for (PartitionState s : c.decider.partitions()) {
                if (isUnconfirmed(s) && s.readyCount() == 0) {
                    // The chosen copy was lost before it led, so a resume is rejected until another one is named.
                    c.elect(unclean(s.partition()).setTo(s.replica(0)));
                }
            }
            c.pause(false);
            c.decider.settle();
            for (PartitionState s : c.decider.partitions()) {
                if (s.leader() == NONE) {
                    require(s.readyCount() == 0, s, "has no leader although its data is there");
                    c.elect(unclean(s.partition()));
                }
            }
            c.decider.settle();
            for (PartitionState s : c.decider.partitions()) {
                int wanted = s.resource().replicationFactor();
                require(
                        s.leader() != NONE && !s.isMoving() && s.readyCount() == wanted && s.replicaCount() == wanted,
                        s,
                        "is not repaired");
            }
        }

        private void require(boolean holds, PartitionState s, String otherwise) {
            if (!holds) {
                throw new AssertionError("Seed " + seed + ": " + s + " " + otherwise + ", after\n"
                        + String.join("\n", history.subList(Math.max(0, history.size() - 10), history.size())));
            }
        }
    }
}
