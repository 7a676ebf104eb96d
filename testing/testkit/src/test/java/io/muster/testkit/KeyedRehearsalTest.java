package io.muster.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Candidacy;
import io.muster.KeyedWorkload;
import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Work for each key, and an election, as a user rehearses them. */
@Tag("gate")
class KeyedRehearsalTest {
    private static final List<String> CUSTOMERS =
            IntStream.range(0, 20).mapToObj(i -> "customer-" + i).toList();

    /** It remembers the writes that it should have rejected. */
    private static final class Store {
        final Map<String, Long> epochs = new HashMap<>();
        final List<String> stale = new ArrayList<>();
        final Set<Integer> writers = new HashSet<>();

        void write(String key, Ownership ownership) {
            writers.add(ownership.nodeId());
            if (epochs.merge(key, ownership.epoch(), Math::max) > ownership.epoch()) {
                stale.add(key + " by " + ownership);
            }
        }
    }

    @Test
    void eachKeyIsServedByItsOwnerThroughFaults() {
        RehearsalResult result = Rehearsal.of(Store::new, (_, store) -> {
                    KeyedWorkload billing = Workloads.perKey(Duration.ofSeconds(1), store::write);
                    billing.setKeys(CUSTOMERS);
                    return billing;
                })
                .partitions(6)
                .seeds(1, 2)
                .duration(Duration.ofMinutes(3))
                .check((_, store) -> assertThat(store.stale).isEmpty())
                .checkWhenWhole((_, store) -> assertThat(store.epochs).containsOnlyKeys(CUSTOMERS))
                .run();

        assertThat(result.faults()).isPositive();
    }

    @Test
    void candidatesThatYieldAllGetTurns() {
        List<Store> stores = new ArrayList<>();
        Rehearsal.of(
                        () -> {
                            stores.add(new Store());
                            return stores.getLast();
                        },
                        (broker, store) -> {
                            new Yielding(broker, store).enter();
                            return Workloads.perKey(Duration.ofSeconds(1), store::write);
                        })
                .brokers(4)
                .seeds(1, 1)
                .duration(Duration.ofMinutes(3))
                .check((cluster, store) -> {
                    assertThat(store.stale).isEmpty();
                    assertThat(cluster.ownersOf("compactor", 0)).hasSizeLessThan(2);
                })
                .run();

        assertThat(stores.getFirst().writers).hasSizeGreaterThan(3);
    }

    private static final class Yielding implements Workload {
        private final RehearsedBroker broker;
        private final Store store;
        private @Nullable Candidacy candidacy;

        Yielding(RehearsedBroker broker, Store store) {
            this.broker = broker;
            this.store = store;
        }

        void enter() {
            candidacy = broker.enter("compactor", this);
        }

        @Override
        public void lead(Ownership ownership) {
            var _ = broker.scheduler().schedule(this::workAndYield, 2, TimeUnit.SECONDS);
        }

        private void workAndYield() {
            Candidacy entered = Objects.requireNonNull(candidacy);
            entered.ownership().ifPresent(ownership -> {
                store.write("compactor", ownership);
                entered.close();
                enter();
            });
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }
}
