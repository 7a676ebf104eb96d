package io.muster.bench.breadth;

import io.muster.Candidacy;
import io.muster.Muster;
import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import io.muster.config.ports.ClusterLayout;
import io.muster.config.ports.FreePorts;
import io.muster.metadata.storage.FileTree;
import io.muster.routes.Routes;
import io.muster.rpc.v1.DescribeBalanceReply;
import io.muster.rpc.v1.DescribeBalanceRequest;
import io.muster.rpc.v1.ListBrokersRequest;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/** Three voters and one further broker in this JVM, with the work of one shape. Member 1 stays to the end. Not thread-safe. */
final class LocalMembers implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(1);
    static final String HOST = "127.0.0.1";

    private static final int VOTERS = 3;
    private static final int POLL_MS = 3;

    /** The members are idle when all threads together work for less than a quarter of this time. */
    private static final int IDLE_MS = 40;

    final Shape shape;
    final int size;
    final List<String> names;
    final Path directory = Files.createTempDirectory("muster-breadth");

    private final String clusterId = UUID.randomUUID().toString();
    private final FreePorts ports = new FreePorts(new Random());
    private final ClusterLayout layout = new ClusterLayout(directory, VOTERS, VOTERS + 1, id -> HOST, ports::next);
    private final ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(2);
    private final Map<Integer, Member> members = new TreeMap<>();

    record Member(Muster muster, int httpPort, Set<Ownership> owned, List<Candidacy> candidacies) {}

    private record Recording(Set<Ownership> owned) implements Workload {
        @Override
        public void lead(Ownership ownership) {
            owned.add(ownership);
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {
            owned.remove(ownership);
        }
    }

    LocalMembers(Shape shape, int size) throws IOException {
        this.shape = shape;
        this.size = size;
        this.names = shape.names(size);
    }

    ResourceSpec spec() {
        return shape == Shape.PARTITIONS ? ResourceSpec.of(size, 2) : ResourceSpec.of(1, 1);
    }

    void start(int id) {
        int httpPort = ports.next();
        Map<String, String> settings = layout.fileSettings(id, httpPort);
        settings.put("broker.session.timeout.ms", "9000"); // the members share their garbage collector's pauses
        Muster.Builder builder = Muster.builder(ClusterLayout.write(config(id), settings))
                .formatIfBlank(clusterId)
                .onFailure(exit -> {}) // a decommissioned broker would halt this JVM
                .shutdownHook(false);
        Recording workload = new Recording(ConcurrentHashMap.newKeySet());
        List<Candidacy> candidacies = new ArrayList<>();
        Muster muster = switch (shape) {
            case RESOURCES, PARTITIONS -> {
                names.forEach(name -> builder.resource(name, spec()));
                yield builder.handlesAll().join(workload);
            }
            case JOBS -> {
                names.forEach(name ->
                        builder.singleton(name, Workloads.periodic(scheduler, Duration.ofHours(1), ownership -> {})));
                yield builder.join();
            }
            case ELECTIONS -> {
                Muster joined = builder.join();
                names.forEach(name -> candidacies.add(joined.enter(name, workload)));
                yield joined;
            }
        };
        members.put(id, new Member(muster, httpPort, workload.owned(), candidacies));
    }

    void stop(int id) {
        member(id).muster().close();
        members.remove(id);
    }

    Member member(int id) {
        return Objects.requireNonNull(members.get(id));
    }

    List<Member> members() {
        return List.copyOf(members.values());
    }

    MusterAdmin admin() {
        return member(1).muster().admin();
    }

    Path config(int id) {
        return layout.configFile(id);
    }

    String bootstrap() {
        return layout.bootstrap(VOTERS);
    }

    /** The partitions that the member serves. A job's workload is Muster's own, so the member's routes stand for it. */
    int served(Member member) {
        if (shape != Shape.JOBS) {
            return member.owned().size();
        }
        Routes routes = member.muster().routes();
        return (int) names.stream()
                .flatMap(name -> routes.leaderOf(name, 0).stream())
                .filter(leader -> leader.nodeId() == member.muster().nodeId())
                .count();
    }

    void awaitServed(int total) throws InterruptedException {
        await(() -> members.values().stream().mapToInt(this::served).sum() == total);
    }

    /** Waits until the other members serve everything. */
    void awaitEmpty(int id) throws InterruptedException {
        await(() -> served(member(id)) == 0);
        awaitServed(size);
    }

    /** Elections are never balanced, so there it only waits until all members are ready. */
    void awaitEven() throws InterruptedException {
        await(() -> {
            var served = members.values().stream().mapToInt(this::served).summaryStatistics();
            return served.getSum() == size
                    && (shape == Shape.ELECTIONS || served.getMax() - served.getMin() <= 1)
                    && members.values().stream()
                            .allMatch(member -> member.muster().health().isReady());
        });
    }

    boolean hasReplicas(int id) {
        return Answers.await(admin().listBrokers(ListBrokersRequest.getDefaultInstance())).getBrokersList().stream()
                .anyMatch(broker -> broker.getId() == id && broker.getReplicas() > 0);
    }

    /** Waits for the work that outlasts an event, such as the drops after a deletion. It would be charged to the next row. */
    void awaitRest() {
        try {
            await(() -> isIdle() && isBalanced());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted between two rows", e);
        }
    }

    private static boolean isIdle() {
        long beforeNs = cpuNs();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(IDLE_MS));
        return Math.abs(cpuNs() - beforeNs) < TimeUnit.MILLISECONDS.toNanos(IDLE_MS) / 4; // falls if a thread ends
    }

    private static long cpuNs() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return LongStream.of(threads.getAllThreadIds())
                .map(threads::getThreadCpuTime)
                .sum();
    }

    private boolean isBalanced() {
        DescribeBalanceReply balance =
                Answers.await(admin().describeBalance(DescribeBalanceRequest.getDefaultInstance()));
        return balance.getMoving() == 0 && balance.getNextChanges() == 0;
    }

    void await(BooleanSupplier condition) throws InterruptedException {
        long beganNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - beganNs > TIMEOUT.toNanos()) {
                throw new IllegalStateException("Timed out with " + size + " " + shape.label + "; the members serve "
                        + members.values().stream().map(this::served).toList());
            }
            Thread.sleep(POLL_MS);
        }
    }

    @Override
    public void close() throws IOException {
        members.values().forEach(member -> member.muster().kill());
        scheduler.shutdownNow();
        FileTree.delete(directory);
    }
}
