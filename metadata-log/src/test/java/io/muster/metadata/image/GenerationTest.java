package io.muster.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.image.broker.Broker;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GenerationTest {
    private static final long NEXT = 5;
    private static final Instant TODAY = Instant.parse("2027-01-01T00:00:00Z");

    @Test
    void nobodyLeadsAndEveryEpochToComeIsHigherThanAllBefore() {
        ImageFixture fixture = ImageFixture.cluster(3);
        fixture.apply(fixture.resource("orders", new int[] {1, 2}, new int[] {2, 3}, new int[] {3, 1}));
        fixture.apply(fixture.change(1, edit -> edit.leader(PartitionState.NONE).releasing(2)));

        MetadataImage begun = Generation.begin(NEXT, fixture.image(), "copy");

        assertThat(begun.clusterId()).isEqualTo("copy");
        assertThat(begun.brokers()).hasSize(3).allMatch(Broker::isFenced);
        for (int slot = 0; slot < 3; slot++) {
            PartitionState state = begun.partitionAt(slot);
            assertThat(state.leader()).isEqualTo(PartitionState.NONE);
            assertThat(state.isHandingOver()).isFalse();
            assertThat(state.readyBrokers()).as("it has no state of its own").isEmpty();
            assertThat(state.replicas())
                    .isEqualTo(fixture.image().partitionAt(slot).replicas());
        }
        assertThat(begun.work(1).leaders()).isZero();
        assertThat(Generation.isUnwritten(begun)).isTrue();
        assertThat(Generation.of(begun.nextOffset())).isEqualTo(NEXT);
        MetadataImage first =
                begun.apply(ImageFixture.batchAt(begun.nextOffset(), 1)).after();
        assertThat(Generation.isUnwritten(first)).isFalse();
        assertThat(Generation.of(first.nextOffset())).isEqualTo(NEXT);
    }

    @Test
    void offsetsTellTheirGenerationAndFitIntoADouble() {
        assertThat(Generation.of(-1)).isEqualTo(Generation.FIRST);
        assertThat(Generation.of(0)).isEqualTo(Generation.FIRST);
        assertThat(Generation.isUnwritten(MetadataImage.EMPTY)).isFalse();
        Random random = new Random(1);
        long generation = Generation.FIRST;
        for (int recovery = 0; recovery < 1000; recovery++) {
            long next = Generation.after(generation, TODAY, random);
            assertThat(next).isGreaterThan(generation);
            generation = next;
            assertThat(Generation.of(Generation.firstOffset(generation))).isEqualTo(generation);
        }
        assertThat(Generation.isValid(generation)).isTrue();
        assertThat(Generation.firstOffset(generation)).isLessThan(1L << 53);
        assertThat(Generation.isValid(-1)).isFalse();
        assertThat(Generation.isValid(1L << 21)).isFalse();
    }

    @Test
    void theDateOrdersTwoRestoresThatKnowNothingOfEachOther() {
        Random random = new Random(1);
        for (int i = 0; i < 1000; i++) {
            long first = Generation.after(Generation.FIRST, TODAY, random);
            assertThat(first)
                    .as("above 30 recoveries by a version without the date")
                    .isGreaterThan(30 * 1000);
            assertThat(Generation.after(Generation.FIRST, TODAY.plus(Duration.ofDays(10)), random))
                    .isGreaterThan(first);
        }
    }

    @Test
    void recoveriesAtOneMomentDiffer() {
        Random random = new Random(1);
        assertThat(Stream.generate(() -> Generation.after(7, TODAY, random))
                        .limit(10_000)
                        .distinct())
                .hasSize(1000);
    }

    @Test
    void aWrongClockNeitherLowersNorUsesUpTheGenerations() {
        Random random = new Random(1);
        assertThat(Generation.after(7, Instant.EPOCH, random)).isBetween(8L, 1007L);
        assertThat(Generation.after(7, Instant.parse("2099-01-01T00:00:00Z"), random))
                .isBetween(8L, 1007L);
    }
}
