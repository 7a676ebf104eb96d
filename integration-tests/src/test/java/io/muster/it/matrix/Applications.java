package io.muster.it.matrix;

import static io.muster.it.matrix.Application.stateless;
import static io.muster.it.matrix.Node.work;

import io.muster.Workloads;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import io.muster.it.matrix.Application.Lead;
import io.muster.task.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The rows of the matrix. All actions stay within the default action limit of 10 s. */
final class Applications {
    /** Longer than the release timeout and one lease together. */
    private static final long JOB_MS = 5_000;

    private Applications() {}

    static List<Application> of(Event event, Path dir) throws IOException {
        List<Application> rows = new ArrayList<>(List.of(
                stateless(
                        "short-guards",
                        ResourceSpec.of(12, 1).releaseTimeout(Duration.ofSeconds(2)),
                        Applications::shortGuards),
                stateless("slow-tail", ResourceSpec.of(4, 1), Applications::slowTail),
                stateless("event-loops", ResourceSpec.of(12, 2), Applications::eventLoops),
                stateless("fan-out", ResourceSpec.of(4, 2), Applications::fanOut),
                stateless("long-job", ResourceSpec.of(4, 2), Applications::longJob),
                stateless("long-holds", ResourceSpec.of(4, 1), Applications::longHolds),
                stateless("overlapping-jobs", ResourceSpec.of(4, 1), Applications::overlappingJobs),
                stateless("consumer", ResourceSpec.of(4, 1), Applications::consumer),
                stateless("cancels-job", ResourceSpec.of(4, 1), (node, ledger) -> cancelsJob(node, ledger, JOB_MS)),
                new DurableStore(dir.resolve("store")),
                new ReplicatedLog(event),
                new IdleOwner(),
                ClosingStore.forRequests(),
                ClosingStore.forJobs(),
                new RoutedService(),
                new TokenRow(),
                new FencedConsumer(),
                new LockedStore(),
                new SlotReader(),
                new DailyJob(),
                new RolePoller()));
        if (Api.HAS_CHECKPOINTS) {
            rows.addAll(List.of(new CheckpointedConsumer(), new HourlyJob(), new InvoiceJob()));
        }
        if (Api.HAS_SINGLETONS) {
            rows.add(new CalendarJob());
        }
        if (Api.HAS_ELECTIONS) {
            rows.add(new Election());
        }
        if (Api.HAS_KEYED_WORK) {
            rows.addAll(List.of(new KeyedWorkers(), new TurnTakers()));
        }
        if (event == Event.JOIN) { // in a drain or a stop, its calls time out: see docs/hand-overs.md
            rows.add(callsInGuards());
        }
        return rows;
    }

    static Application callsInGuards() {
        return stateless("calls-in-guards", ResourceSpec.of(12, 2), Applications::callsInGuards);
    }

    static Node.Step workers(Node node, int count, long staggerMs, Node.Step step) {
        IntStream.range(0, count).forEach(i -> node.repeat(i * staggerMs, 0, step));
        return () -> {};
    }

    private static Lead shortGuards(Node node, Ledger ledger) {
        return ownership -> workers(node, 1, 0, () -> {
            ledger.guarded(ownership, () -> {});
            work(20);
        });
    }

    private static Lead slowTail(Node node, Ledger ledger) {
        AtomicInteger requests = new AtomicInteger();
        return ownership -> workers(
                node,
                8,
                5,
                () -> ledger.guarded(ownership, () -> work(requests.incrementAndGet() % 50 == 0 ? 1_500 : 30)));
    }

    /** A request holds its ownership during 100 ms of asynchronous I/O, and ends on its loop. */
    private static Lead eventLoops(Node node, Ledger ledger) {
        List<ScheduledExecutorService> loops = Stream.generate(
                        () -> node.own(Executors.newSingleThreadScheduledExecutor()))
                .limit(4)
                .toList();
        Random random = new Random(node.id);
        return ownership -> workers(node, 1, 0, () -> {
            if (!ownership.isValid()) {
                ownership.hold(); // throws, and ends this client
            }
            ScheduledExecutorService loop = loops.get(random.nextInt(loops.size()));
            long arrivedNs = System.nanoTime();
            loop.execute(() -> loop.schedule(ledger.held(ownership, arrivedNs), 100, TimeUnit.MILLISECONDS));
            work(25);
        });
    }

    /** A guard waits for a guard of the same partition on another thread. */
    private static Lead fanOut(Node node, Ledger ledger) {
        return ownership -> workers(
                node,
                4,
                15,
                () -> ledger.guarded(ownership, () -> {
                    work(30);
                    node.threads
                            .submit(() -> {
                                ledger.guarded(ownership, () -> work(30));
                                return true;
                            })
                            .get();
                }));
    }

    private static Lead longJob(Node node, Ledger ledger) {
        Workload job = Workloads.periodic(
                node.own(Executors.newScheduledThreadPool(4)),
                Duration.ofMillis(1),
                ownership -> ledger.guarded(ownership, () -> work(JOB_MS)));
        return ownership -> {
            job.lead(ownership);
            return () -> {
                ledger.expectIdle(ownership);
                job.release(ownership, Duration.ZERO);
            };
        };
    }

    /** A dispatcher opens each hold as soon as another thread has closed the last one. */
    private static Lead longHolds(Node node, Ledger ledger) {
        ScheduledExecutorService io = node.own(Executors.newSingleThreadScheduledExecutor());
        return ownership -> {
            node.repeat(
                    0,
                    0,
                    () -> io.schedule(ledger.held(ownership, System.nanoTime()), JOB_MS, TimeUnit.MILLISECONDS)
                            .get());
            return () -> ledger.expectIdle(ownership);
        };
    }

    /** Jobs run back to back, until {@code release} interrupts their thread. */
    static Lead cancelsJob(Node node, Ledger ledger, long jobMs) {
        return ownership -> {
            Future<?> jobs = node.threads.submit(() -> {
                while (ownership.isValid()) {
                    ledger.guarded(ownership, () -> work(jobMs));
                }
                return true;
            });
            return () -> {
                ledger.expectIdle(ownership);
                jobs.cancel(true);
            };
        };
    }

    private static Lead overlappingJobs(Node node, Ledger ledger) {
        return ownership -> workers(node, 4, JOB_MS / 4, () -> ledger.guarded(ownership, () -> work(JOB_MS)));
    }

    /** It polls outside the guard, and {@code release} joins its thread. */
    private static Lead consumer(Node node, Ledger ledger) {
        return ownership -> node.repeat(0, 100, () -> ledger.guarded(ownership, () -> work(50)))::get;
    }

    /** Each request calls another partition from inside its guard, and waits for 5 s if that has no owner. */
    private static Lead callsInGuards(Node node, Ledger ledger) {
        AtomicInteger requests = new AtomicInteger();
        return ownership -> workers(
                node,
                11,
                10,
                () -> ledger.guarded(ownership, () -> {
                    int other = (ownership.partition().number() + 1 + requests.incrementAndGet() % 11) % 12;
                    work(200);
                    if (!Waits.until(() -> ledger.owners().containsKey(other), Duration.ofSeconds(5))) {
                        ledger.suffered(
                                Measure.FAILED_REQUESTS,
                                "a call from " + ownership + " to partition " + other + " timed out");
                    }
                }));
    }
}
