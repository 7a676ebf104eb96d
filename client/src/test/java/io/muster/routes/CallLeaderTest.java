package io.muster.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CallLeaderTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final int NOBODY = -1;
    private static final int PARTITION = new View(0, 12, NOBODY).partitionOf("orders", "key");

    private final List<Integer> called = new ArrayList<>();

    private record View(long offset, int partitions, int leader) implements Routes {
        @Override
        public List<String> resources() {
            return List.of("orders");
        }

        @Override
        public int partitionsOf(String resource) {
            return partitions;
        }

        @Override
        public Optional<Leader> leaderOf(String resource, int partition) {
            return leader == NOBODY ? Optional.empty() : Optional.of(new Leader(leader, leader, Map.of(), "host", 1));
        }

        @Override
        public List<Member> members() {
            return List.of();
        }

        @Override
        public Optional<Member> member(int nodeId) {
            return Optional.empty();
        }
    }

    /** Each wait advances to the next view. After the last one it does not wait, like a closed source. */
    private static RouteSource source(View... views) {
        return new RouteSource() {
            private int current;

            @Override
            public Routes routes() {
                return views[current];
            }

            @Override
            public boolean awaitOffset(long offset, Duration timeout) {
                current = Math.min(current + 1, views.length - 1);
                return routes().offset() > offset;
            }

            @Override
            public RoutesWatch watch(RoutesListener listener) {
                throw new UnsupportedOperationException();
            }
        };
    }

    private String refuseOnBrokerOne(Leader leader, int partition) {
        called.add(leader.nodeId());
        if (leader.nodeId() == 1) {
            throw new NotExecutedException("connection refused");
        }
        return partition + " on " + leader.nodeId();
    }

    @Test
    void itWaitsForTheResourceAndItsLeaderAndFollowsAHandOver() throws InterruptedException {
        RouteSource source = source(
                new View(0, 0, NOBODY),
                new View(1, 12, NOBODY),
                new View(2, 12, 1),
                new View(3, 12, NOBODY),
                new View(4, 12, 2));

        assertThat(source.callLeader("orders", "key", LONG, this::refuseOnBrokerOne))
                .isEqualTo(PARTITION + " on 2");
        assertThat(called).startsWith(1).endsWith(2).containsOnlyOnce(2);
    }

    @Test
    void itRetriesALeaderThatDoesNotServeYet() throws InterruptedException {
        int attempts = source(new View(1, 12, 1)).callLeader("orders", "key", LONG, (leader, partition) -> {
            called.add(leader.nodeId());
            if (called.size() < 3) {
                throw new NotExecutedException("lead has not returned");
            }
            return called.size();
        });

        assertThat(attempts).isEqualTo(3);
    }

    @Test
    void aRequestWithAnUnknownOutcomeIsNotRepeated() {
        RouteSource source = source(new View(1, 12, 1), new View(2, 12, 2));
        IOException timeout = new IOException("timed out");

        assertThatThrownBy(() -> source.callLeader("orders", "key", LONG, (leader, partition) -> {
                    called.add(leader.nodeId());
                    throw timeout;
                }))
                .isSameAs(timeout);
        assertThat(called).containsExactly(1);
    }

    @Test
    void theTimeoutNamesTheLastProblem() {
        Map.of(
                        new View(0, 0, NOBODY), "the resource is unknown",
                        new View(1, 12, NOBODY), "partition " + PARTITION + " has no leader",
                        new View(1, 12, 1), "broker 1 leads partition " + PARTITION + ": connection refused")
                .forEach((view, problem) -> assertThatThrownBy(
                                () -> source(view).callLeader("orders", "key", Duration.ZERO, this::refuseOnBrokerOne))
                        .hasMessageContaining(problem)
                        .isInstanceOfSatisfying(
                                MusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE)));
        assertThat(called).containsExactly(1);
    }

    @Test
    void neitherOtherChangesNorAClosedSourceShortenTheBackoff() {
        View[] views = new View[100];
        Arrays.setAll(views, offset -> new View(offset, 12, 1));

        assertThatThrownBy(
                        () -> source(views).callLeader("orders", "key", Duration.ofMillis(70), this::refuseOnBrokerOne))
                .isInstanceOf(MusterException.class);
        assertThat(called).hasSizeBetween(1, 4);
    }
}
