package io.muster.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.log.v1.BrokerState;
import io.muster.log.v1.Excerpt;
import io.muster.log.v1.Record;
import io.muster.log.v1.RevocationRecord;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.metadata.image.excerpt.ExcerptTracker;
import io.muster.metadata.image.excerpt.ExcerptWriter;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.ExcerptScope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker's excerpt agrees with the whole image at its offset, whatever it missed in between. */
class ExcerptTest {
    private final ImageFixture cluster = ImageFixture.cluster(RandomImageTest.BROKERS);
    private final ExcerptTracker board = new ExcerptTracker(cluster::image);

    /** A broker that reads now and then. */
    private final class Follower {
        final int broker;
        final ExcerptScope scope;
        MetadataImage image = MetadataImage.EMPTY;
        ExcerptTracker.Reader reader;
        private @Nullable ExcerptLoader loader;

        Follower(int broker) {
            this(broker, ExcerptScope.EXCERPT_SCOPE_UNSPECIFIED);
        }

        Follower(int broker, ExcerptScope scope) {
            this.scope = scope;
            this.broker = broker;
            this.reader = board.read(broker, scope, image.nextOffset());
        }

        /** Reads everything; returns the steps. */
        List<Applied> read() {
            List<Applied> steps = new ArrayList<>();
            while (reader.hasNext()) {
                readPiece().ifPresent(steps::add);
            }
            return steps;
        }

        Optional<Applied> readPiece() {
            Excerpt piece = reader.next();
            ExcerptLoader loading = loader == null ? new ExcerptLoader(image, piece) : loader;
            loading.add(piece);
            loader = piece.getLast() ? null : loading;
            if (!piece.getLast()) {
                return Optional.empty();
            }
            Applied applied = loading.finish();
            image = applied.after();
            return Optional.of(applied);
        }

        void connectAgain() {
            reader.close();
            reader = board.read(broker, scope, image.nextOffset());
            loader = null;
        }

        void check() {
            MetadataImage whole = cluster.image();
            assertThat(image.nextOffset()).isEqualTo(whole.nextOffset());
            assertThat(image.brokers()).containsExactlyElementsOf(whole.brokers());
            assertThat(image.revocations().all())
                    .containsExactlyElementsOf(whole.revocations().all());
            List<PartitionState> mine = new ArrayList<>();
            whole.table.partitions().forEach(state -> {
                if (state.concerns(broker)) {
                    mine.add(state);
                }
            });
            assertThat(image.table.partitions())
                    .usingElementComparator((told, state) -> told.isSameTo(broker, state) ? 0 : 1)
                    .containsExactlyElementsOf(mine);
            assertThat(image.partitionCount()).isEqualTo(mine.size());
            for (PartitionState state : mine) {
                assertThat(image.suspect(state.slot())).isEqualTo(whole.suspect(state.slot()));
                assertThat(image.partition(state.resource().id(), state.partition()))
                        .hasValueSatisfying(told -> {
                            assertThat(told.isSameTo(broker, state)).isTrue();
                            assertThat(told.resource().policy())
                                    .isEqualTo(state.resource().policy());
                        });
            }
            assertThat(image.work(broker).leaders())
                    .isEqualTo(whole.work(broker).leaders());
            assertThat(image.hasNothing(broker)).isEqualTo(whole.hasNothing(broker));
        }
    }

    private Applied apply(Record... records) {
        Applied applied = cluster.apply(records);
        board.applied(applied);
        return applied;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void agreesWithTheWholeImageWhateverItMissed(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Follower> followers = List.of(new Follower(1), new Follower(2), new Follower(3), new Follower(3));
        for (int step = 0; step < 400; step++) {
            Record[] records = RandomImageTest.step(cluster, random, step);
            if (records.length > 0) {
                apply(records);
            }
            Follower follower = followers.get(random.nextInt(followers.size()));
            if (random.nextInt(20) == 0) {
                follower.connectAgain();
            }
            follower.read();
            follower.check();
        }
    }

    /** Broker 2 follows a partition whose replica it is preparing. */
    private Follower preparing(StateKind kind) {
        Record.Builder orders = cluster.resource("orders", new int[] {1, 2}).toBuilder();
        orders.getResourceBuilder().setStateKind(kind);
        apply(orders.build());
        apply(cluster.change(0, edit -> edit.ready(2, false)));
        Follower follower = new Follower(2);
        follower.read();
        return follower;
    }

    @Test
    void isWholeIfItWouldHideThatADurableReplicaHasLeftTheReadySet() {
        Follower follower = preparing(StateKind.STATE_DURABLE);
        apply(cluster.change(0, edit -> edit.ready(2, true)));
        apply(cluster.change(0, edit -> edit.ready(2, false)));

        assertThat(follower.reader.next().getWhole()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"STATE_DURABLE", "STATE_NONE"})
    void isWholeIfItWouldHideThatADurableReplicaWasRemoved(StateKind kind) {
        Follower follower = preparing(kind);
        apply(cluster.change(0, edit -> edit.replicas(1, 3)));
        apply(cluster.change(0, edit -> edit.replicas(1, 2)));

        assertThat(follower.reader.next().getWhole()).isEqualTo(kind == StateKind.STATE_DURABLE);
    }

    @Test
    void staysPartialIfItShowsTheBrokerThatItsReplicaHasLeftTheReadySet() {
        Follower follower = preparing(StateKind.STATE_DURABLE);
        apply(cluster.change(0, edit -> edit.ready(2, true)));
        follower.read();
        apply(cluster.change(0, edit -> edit.replicas(2, 1)));
        apply(cluster.change(0, edit -> edit.ready(2, false)));

        assertThat(follower.reader.next().getWhole()).isFalse();
    }

    @Test
    void namesAResourceWhosePolicyHasChanged() {
        apply(cluster.resource("orders", new int[] {1, 2}));
        Follower follower = new Follower(1);
        follower.read();
        Resource orders = cluster.image().resource("orders").orElseThrow();

        Applied whole = apply(Record.newBuilder()
                .setResourcePolicy(
                        orders.policy().toRecord(orders.id()).toBuilder().setWeight(200))
                .build());

        assertThat(follower.read().get(0).delta().altered())
                .hasSize(1)
                .isEqualTo(whole.delta().altered());
    }

    @Test
    void comesInPiecesAndCountsWhenItIsWhole() {
        int[][] replicas = new int[2 * ExcerptWriter.PARTITIONS_PER_PIECE + 1][];
        Arrays.fill(replicas, new int[] {1, 2});
        Follower follower = new Follower(1);
        follower.read();
        apply(cluster.resource("large", replicas));

        assertThat(follower.readPiece()).isEmpty();
        apply(cluster.resourceRemoved("large")); // after it was begun
        assertThat(follower.readPiece()).isEmpty();
        assertThat(follower.readPiece()).isPresent();
        assertThat(follower.image.partitionCount()).isEqualTo(replicas.length);
        follower.read();
        follower.check();
        assertThat(follower.image.resource("large")).isEmpty();
    }

    @Test
    void tellsWhatChangedForTheBrokerAlone() {
        apply(cluster.resource("orders", new int[] {1, 2}, new int[] {2, 3}));
        Follower follower = new Follower(1);
        follower.read();
        apply(cluster.change(1, edit -> edit.leader(3)));
        assertThat(follower.reader.isUrgent()).isFalse();
        assertThat(follower.read())
                .singleElement()
                .satisfies(step -> assertThat(step.delta().partitions()).isEmpty());
        apply(cluster.change(0, edit -> edit.leader(2)));
        assertThat(follower.reader.isUrgent()).isTrue();
        assertThat(follower.read())
                .singleElement()
                .satisfies(step -> assertThat(step.delta().partitions())
                        .singleElement()
                        .satisfies(change -> assertThat(change.after()).isEqualTo(cluster.at("orders", 0))));
        apply(cluster.state(2, BrokerState.STOPPING));
        assertThat(follower.reader.isUrgent()).as("only another broker changed").isFalse();
        apply(cluster.state(1, BrokerState.STOPPING));
        assertThat(follower.reader.isUrgent()).isTrue();
    }

    @Test
    void anotherResourceInTheSamePlaceIsAnotherPartition() {
        apply(cluster.resource("old", new int[] {1}));
        Follower follower = new Follower(1);
        follower.read();
        apply(cluster.resourceRemoved("old"));
        apply(cluster.resource("new", new int[] {1}));

        assertThat(follower.read())
                .singleElement()
                .satisfies(step -> assertThat(step.delta().partitions())
                        .extracting(change -> change.after() == null)
                        .containsExactly(true, false));
        follower.check();
        assertThat(follower.image.resource("old")).isEmpty();
    }

    @Test
    void tellsWhatIsRevokedWhenThatHasChanged() {
        apply(revocation("operator/eve", true));
        Follower follower = new Follower(1);
        follower.read();
        follower.check();
        apply(cluster.state(2, BrokerState.STOPPING));
        assertThat(follower.reader.next().hasRevocations()).isFalse();
        follower.connectAgain();
        follower.read();
        apply(revocation("node/3", true), revocation("operator/eve", false));
        follower.read();
        follower.check();
        assertThat(follower.image.revocations().subjects()).containsExactly("node/3");
    }

    private static Record revocation(String subject, boolean revoked) {
        return Record.newBuilder()
                .setRevocation(RevocationRecord.newBuilder().setSubject(subject).setRevoked(revoked))
                .build();
    }

    @Test
    void anEmptyLogHasNoExcerpt() {
        ExcerptTracker empty = new ExcerptTracker(() -> MetadataImage.EMPTY);
        assertThat(empty.read(1, ExcerptScope.EXCERPT_SCOPE_WORK, 0).hasNext()).isFalse();
    }

    @Test
    void isNotMixedWithAWholeImage() {
        Follower follower = new Follower(1);
        follower.read();
        assertThatThrownBy(() -> follower.image.apply(cluster.batch()))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("excerpt");
        Excerpt changes = Excerpt.getDefaultInstance();
        assertThatThrownBy(() -> new ExcerptLoader(cluster.image(), changes)).isInstanceOf(InvariantViolation.class);
    }

    private static List<Integer> brokersOf(Follower follower) {
        follower.read();
        return follower.image.brokerStream().map(Broker::id).toList();
    }

    @Test
    void aBrokerGetsOnlyTheBrokersThatItsWorkNeeds() {
        Follower follower = new Follower(1, ExcerptScope.EXCERPT_SCOPE_WORK);
        apply(cluster.resource("stateless", new int[] {1, 2}));
        assertThat(brokersOf(follower)).containsExactly(1);

        Record.Builder log = cluster.resource("log", new int[] {3, 1}).toBuilder();
        log.getResourceBuilder()
                .setStateKind(StateKind.STATE_DURABLE)
                .getFailuresBuilder()
                .setReplicated(true)
                .setMinReady(1);
        apply(log.build());
        assertThat(brokersOf(follower)).containsExactly(1, 3);

        apply(ImageFixture.broker(77, "new"));
        assertThat(follower.reader.next().getChunksList()).isEmpty();
        follower.connectAgain();
        assertThat(brokersOf(follower)).containsExactly(1, 3);

        Record.Builder job = cluster.resource("job", new int[] {1}).toBuilder();
        job.getResourceBuilder().putAllRequiredTags(CodeTags.of("job"));
        apply(job.build());
        follower.read();
        apply(ImageFixture.broker(78, "newer"));
        follower.read();
        follower.check();
    }

    @Test
    void aWatcherOfTheMembersGetsEachBrokerAtOnceAndNoPartition() {
        apply(cluster.resource("orders", new int[] {1, 2}));
        Follower follower = new Follower(1, ExcerptScope.EXCERPT_SCOPE_BROKERS);
        follower.read();
        apply(ImageFixture.broker(77, "new"), cluster.resource("more", new int[] {1}));
        assertThat(follower.reader.isUrgent()).isTrue();
        follower.read();
        assertThat(follower.image.brokers())
                .containsExactlyElementsOf(cluster.image().brokers());
        assertThat(follower.image.partitionCount()).isZero();
    }
}
