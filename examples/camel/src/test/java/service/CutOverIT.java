package service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.Candidacy;
import io.muster.Muster;
import io.muster.camel.MusterClusterService;
import io.muster.testkit.cluster.MusterTest;
import io.muster.testkit.cluster.TestCluster;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.camel.CamelContext;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.component.master.MasterComponent;
import org.apache.camel.component.zookeeper.cluster.ZooKeeperClusterService;
import org.apache.camel.impl.DefaultCamelContext;
import org.apache.camel.impl.cluster.ClusteredRoutePolicy;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** The releases of docs/cut-over.md against a ZooKeeper server, node by node, forwards and back. Release 1 is the members that are running. */
class CutOverIT {
    private static final List<Integer> NODES = List.of(1, 2, 3);

    private final Map<Integer, AutoCloseable> applications = new HashMap<>();
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicInteger runs = new AtomicInteger();
    private final AtomicInteger overlaps = new AtomicInteger();
    private TestingServer zooKeeper;

    private enum Lock {
        OLD,
        BOTH,
        NEW
    }

    private interface Release {
        AutoCloseable start(Muster muster, Lock lock) throws Exception;
    }

    @BeforeEach
    void startZooKeeper() throws Exception {
        String host = InetAddress.getLoopbackAddress().getHostAddress();
        zooKeeper = new TestingServer(
                new InstanceSpec(null, -1, -1, -1, true, -1, -1, -1, Map.of("clientPortAddress", host), host), true);
    }

    @AfterEach
    void stopAll() throws Exception {
        for (AutoCloseable application : applications.values()) {
            application.close();
        }
        zooKeeper.close();
    }

    @MusterTest
    void aLatchNeverHasASecondLeader(TestCluster cluster) throws Exception {
        deploy(cluster, this::withCurator, Lock.OLD, Lock.BOTH, Lock.NEW, Lock.BOTH, Lock.OLD);

        assertThat(overlaps).hasValue(0);
    }

    @MusterTest
    void norHasARoute(TestCluster cluster) throws Exception {
        deploy(cluster, this::withCamel, Lock.OLD, Lock.BOTH, Lock.NEW, Lock.BOTH, Lock.OLD);

        assertThat(overlaps).hasValue(0);
    }

    @MusterTest
    void withoutTheReleaseThatHoldsBothLocksThereAreTwo(TestCluster cluster) throws Exception {
        deploy(cluster, this::withCurator, Lock.OLD, Lock.NEW);

        assertThat(overlaps).hasPositiveValue();
    }

    private void deploy(TestCluster cluster, Release release, Lock... locks) throws Exception {
        cluster.joinAll();
        for (Lock lock : locks) {
            for (int node : NODES) {
                if (applications.containsKey(node)) {
                    applications.remove(node).close();
                }
                applications.put(node, release.start(cluster.member(node), lock));
                int before = runs.get();
                await("work with " + lock + " on node " + node)
                        .atMost(Duration.ofSeconds(30))
                        .until(() -> runs.get() > before + 2);
            }
        }
    }

    private void cleanUp() {
        if (running.incrementAndGet() > 1) {
            overlaps.incrementAndGet();
        }
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, 100, TimeUnit.MILLISECONDS)
                .join();
        running.decrementAndGet();
        runs.incrementAndGet();
    }

    private AutoCloseable withCurator(Muster muster, Lock lock) {
        CuratorFramework curator =
                CuratorFrameworkFactory.newClient(zooKeeper.getConnectString(), new RetryOneTime(100));
        curator.start();
        Duration pause = Duration.ofMillis(10);
        AtomicBoolean isStopped = new AtomicBoolean();
        Candidacy candidacy = lock == Lock.OLD ? null : muster.enter("cleanup");
        FutureTask<Boolean> work = new FutureTask<>(() -> {
            switch (lock) {
                case OLD -> leadByLatch(curator, isStopped);
                case BOTH -> {
                    candidacy.whileOwner(pause, ownership -> {
                        try (LeaderLatch latch = new LeaderLatch(curator, "/cleanup")) {
                            latch.start();
                            if (latch.await(1, TimeUnit.SECONDS) && ownership.isValid()) {
                                cleanUp();
                            }
                        }
                    });
                }
                case NEW -> candidacy.whileOwner(pause, _ -> cleanUp());
            }
            return true;
        });
        Thread.ofPlatform().daemon().start(work);
        return () -> {
            isStopped.set(true);
            if (candidacy != null) {
                candidacy.close();
            }
            work.get();
            curator.close();
        };
    }

    private void leadByLatch(CuratorFramework curator, AtomicBoolean isStopped) throws Exception {
        try (LeaderLatch latch = new LeaderLatch(curator, "/cleanup")) {
            latch.start();
            while (!isStopped.get()) {
                if (latch.await(100, TimeUnit.MILLISECONDS)) {
                    cleanUp();
                }
            }
        }
    }

    private AutoCloseable withCamel(Muster muster, Lock lock) throws Exception {
        CamelContext camel = new DefaultCamelContext();
        ZooKeeperClusterService old = new ZooKeeperClusterService();
        old.setId("node-" + muster.nodeId());
        old.setNodes(zooKeeper.getConnectString());
        old.setBasePath("/camel");
        MusterClusterService service = new MusterClusterService(muster);
        if (lock != Lock.NEW) {
            camel.addService(old);
        }
        if (lock != Lock.OLD) {
            camel.addService(service);
        }
        RouteBuilder.addRoutes(camel, routes -> {
            if (lock == Lock.BOTH) {
                camel.getComponent("master", MasterComponent.class).setService(old);
                routes.from("master:cleanup:timer:tick?period=10&delay=0")
                        .routePolicy(ClusteredRoutePolicy.forNamespace(service, "cleanup"))
                        .process(_ -> cleanUp());
            } else {
                routes.from("master:cleanup:timer:tick?period=10&delay=0").process(_ -> cleanUp());
            }
        });
        camel.start();
        return camel;
    }
}
