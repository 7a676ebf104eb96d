package io.muster.camel;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.muster.client.Answers;
import io.muster.testkit.cluster.MusterTest;
import io.muster.testkit.cluster.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.camel.CamelContext;
import org.apache.camel.Consumer;
import org.apache.camel.Endpoint;
import org.apache.camel.Exchange;
import org.apache.camel.Processor;
import org.apache.camel.Producer;
import org.apache.camel.Route;
import org.apache.camel.builder.LambdaRouteBuilder;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.cluster.CamelClusterMember;
import org.apache.camel.cluster.CamelClusterView;
import org.apache.camel.impl.DefaultCamelContext;
import org.apache.camel.impl.cluster.ClusteredRoutePolicy;
import org.apache.camel.model.RouteDefinition;
import org.apache.camel.support.DefaultComponent;
import org.apache.camel.support.DefaultConsumer;
import org.apache.camel.support.DefaultEndpoint;
import org.apache.camel.support.service.ServiceHelper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Camel without Spring, on real members. Node 1 is the only voter. */
@Tag("gate")
@Timeout(120)
class MusterClusterServiceTest {
    private static final String NAMESPACE = "ticks";

    @TempDir
    Path inbox;

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final CountDownLatch unblocked = new CountDownLatch(1);

    private interface Source {
        RouteDefinition from(RouteBuilder routes) throws Exception;
    }

    private static CamelContext start(TestCluster cluster, int node, LambdaRouteBuilder routes) throws Exception {
        CamelContext camel = new DefaultCamelContext();
        camel.addService(new MusterClusterService(cluster.member(node)));
        RouteBuilder.addRoutes(camel, routes);
        camel.start();
        return camel;
    }

    private static CamelClusterView viewOf(CamelContext camel) throws Exception {
        return Objects.requireNonNull(camel.hasService(MusterClusterService.class))
                .getView(NAMESPACE);
    }

    private static RouteDefinition master(RouteBuilder routes) {
        return routes.from("master:" + NAMESPACE + ":timer:tick?period=10&delay=0");
    }

    private static RouteDefinition withPolicy(RouteBuilder routes, String uri) throws Exception {
        return routes.from(uri).routePolicy(ClusteredRoutePolicy.forNamespace(NAMESPACE));
    }

    private Processor blocking(int node) {
        return _ -> {
            events.add(node + " begins");
            Uninterruptibles.awaitUninterruptibly(unblocked);
            events.add(node + " ends");
        };
    }

    private static void awaitCandidates(TestCluster cluster, int count) {
        cluster.await(() -> Answers.await(cluster.admin().describeResource(NAMESPACE))
                        .getResource()
                        .getCandidatesCount()
                == count);
    }

    @MusterTest(nodes = 2)
    void theNextMasterWaitsForTheExchangeInProgress(TestCluster cluster) throws Exception {
        assertHandOverWaits(cluster, MusterClusterServiceTest::master);
    }

    @MusterTest(nodes = 2)
    void soDoesTheNextLeaderOfAPolicy(TestCluster cluster) throws Exception {
        assertHandOverWaits(cluster, routes -> withPolicy(routes, "timer:tick?period=10&delay=0"));
    }

    private void assertHandOverWaits(TestCluster cluster, Source source) throws Exception {
        cluster.joinAll();
        try (CamelContext _ = start(cluster, 2, routes -> source.from(routes).process(blocking(2)))) {
            assertThat(events.take()).isEqualTo("2 begins");
            try (CamelContext second =
                    start(cluster, 1, routes -> source.from(routes).process(blocking(1)))) {
                try {
                    awaitCandidates(cluster, 2);
                    CamelClusterView view = viewOf(second);
                    cluster.await(() -> view.getLeader().isPresent());
                    assertThat(view.getLeader().orElseThrow().getId()).isEqualTo("2");
                    assertThat(view.getMembers()).map(CamelClusterMember::getId).containsExactly("1", "2");

                    Answers.await(cluster.admin().drainBroker(2));
                    assertThat(events.poll(3, TimeUnit.SECONDS)).isNull();
                } finally {
                    unblocked.countDown();
                }

                cluster.await(() -> events.contains("1 ends"));
                List<String> seen = new ArrayList<>(events);
                assertThat(seen.subList(seen.indexOf("1 begins"), seen.size())).noneMatch(each -> each.startsWith("2"));
            }
        }
    }

    @MusterTest(nodes = 2)
    void aHandOverNeitherInterruptsNorFailsTheExchangesOfAMaster(TestCluster cluster) throws Exception {
        for (String name : List.of("a", "b")) {
            Files.writeString(inbox.resolve(name), name);
        }
        cluster.joinAll();
        Function<Integer, LambdaRouteBuilder> routesOf = node -> routes -> routes.from("master:" + NAMESPACE + ":file:"
                        + inbox + "?initialDelay=0&delay=10&sortBy=file:name&moveFailed=.error")
                .process(exchange -> {
                    events.add(node + " reads " + exchange.getIn().getHeader("CamelFileName"));
                    unblocked.await();
                });
        try (CamelContext _ = start(cluster, 2, routesOf.apply(2))) {
            assertThat(events.take()).isEqualTo("2 reads a");
            try (CamelContext _ = start(cluster, 1, routesOf.apply(1))) {
                awaitCandidates(cluster, 2);
                Answers.await(cluster.admin().drainBroker(2));
                assertThat(events.poll(3, TimeUnit.SECONDS)).isNull();
                unblocked.countDown();

                assertThat(events.take()).isEqualTo("1 reads b");
                assertThat(inbox.resolve(".error")).doesNotExist();
            }
        }
    }

    @MusterTest(nodes = 2)
    void aRefusedExchangeIsNotConsumed(TestCluster cluster) throws Exception {
        cluster.joinAll();
        try (CamelContext camel = start(cluster, 2, routes -> {
            routes.onException(Exception.class).handled(true).process(_ -> events.add("dead letter"));
            withPolicy(routes, "timer:tick?delay=3600000").routeId("late").process(_ -> events.add("step"));
        })) {
            CamelClusterView view = viewOf(camel);
            cluster.await(() -> view.getLocalMember().isLeader());
            Route route = Objects.requireNonNull(camel.getRoute("late"));
            cluster.await(() -> ServiceHelper.isStarted(route.getConsumer()));
            cluster.cut(2);
            cluster.await(() -> !view.getLocalMember().isLeader());
            Exchange late = route.getEndpoint().createExchange();

            Objects.requireNonNull(route.getProcessor()).process(late);

            assertThat(late.getException()).isInstanceOf(RejectedExecutionException.class);
            assertThat(late.getException()).hasMessageContaining("does not own");
            assertThat(events).isEmpty();
            cluster.heal(2);
        }
    }

    /** The consumer has listed all files before the lease ends, and would move each failed one aside. */
    @MusterTest(nodes = 2)
    void theRestOfABatchStaysForTheNextOwner(TestCluster cluster) throws Exception {
        for (String name : List.of("a", "b", "c")) {
            Files.writeString(inbox.resolve(name), name);
        }
        cluster.joinAll();
        Function<Integer, LambdaRouteBuilder> routesOf = node -> routes -> {
            routes.onException(Exception.class).handled(true).process(_ -> events.add("dead letter"));
            withPolicy(routes, "file:" + inbox + "?initialDelay=0&delay=10&sortBy=file:name&moveFailed=.error")
                    .process(exchange -> {
                        events.add(node + " reads " + exchange.getIn().getHeader("CamelFileName"));
                        Uninterruptibles.awaitUninterruptibly(unblocked);
                    });
        };
        try (CamelContext first = start(cluster, 2, routesOf.apply(2))) {
            assertThat(events.take()).isEqualTo("2 reads a");
            CamelClusterView view = viewOf(first);
            cluster.cut(2);
            try {
                cluster.await(() -> !view.getLocalMember().isLeader());
            } finally {
                unblocked.countDown();
            }
            cluster.await(() -> Files.exists(inbox.resolve(".camel/a")));

            try (CamelContext _ = start(cluster, 1, routesOf.apply(1))) {
                assertThat(List.of(events.take(), events.take())).containsExactly("1 reads b", "1 reads c");
            }
            cluster.heal(2);
        }
    }

    @MusterTest(nodes = 2)
    void aMasterThatFailsToStartGivesUp(TestCluster cluster) throws Exception {
        assertGivesUp(cluster, routes -> routes.from("master:" + NAMESPACE + ":broken:port"));
    }

    @MusterTest(nodes = 2)
    void soDoesARouteWithAPolicy(TestCluster cluster) throws Exception {
        assertGivesUp(cluster, routes -> withPolicy(routes, "broken:port"));
    }

    private void assertGivesUp(TestCluster cluster, Source broken) throws Exception {
        unblocked.countDown();
        cluster.joinAll();
        LambdaRouteBuilder failing = routes -> {
            routes.getContext().addComponent("broken", new DefaultComponent() {
                @Override
                protected Endpoint createEndpoint(String uri, String remaining, Map<String, Object> parameters) {
                    return new DefaultEndpoint(uri, this) {
                        @Override
                        public Producer createProducer() {
                            throw new UnsupportedOperationException();
                        }

                        @Override
                        public Consumer createConsumer(Processor processor) {
                            return new DefaultConsumer(this, processor) {
                                @Override
                                protected void doStart() {
                                    events.add("fails");
                                    throw new IllegalStateException("the port is in use");
                                }
                            };
                        }
                    };
                }
            });
            broken.from(routes).process(blocking(1));
        };
        try (CamelContext _ = start(cluster, 1, failing)) {
            assertThat(events.take()).isEqualTo("fails");
            try (CamelContext _ = start(cluster, 2, routes -> master(routes).process(blocking(2)))) {
                cluster.await(() -> events.contains("2 ends"));
                assertThat(cluster.leaderOf(NAMESPACE, 0)).isEqualTo(2);
            }
        }
    }
}
