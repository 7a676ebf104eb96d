package io.muster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.RetryLater;
import io.muster.agent.Workload;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.ElectionEntries;
import io.muster.agent.work.Application;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class WorkloadsTest {
    private static final Partition PARTITION = new Partition("orders", 1, 0);

    @AutoClose("shutdownNow")
    private final ExecutorService executor =
            Executors.newSingleThreadExecutor(task -> new Thread(task, "the application's own"));

    private final List<String> threads = new ArrayList<>();

    private class Orders implements Workload {
        @Override
        public void prepare(Partition partition) throws Exception {
            threads.add(Thread.currentThread().getName());
            throw new RetryLater(Duration.ofMillis(50));
        }

        @Override
        public void lead(Ownership ownership) {}

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}

        @Override
        public void drop(Partition partition) {
            throw new AssertionError("no memory for " + partition);
        }

        @Override
        public String unhealthyReason() {
            return "no disk";
        }
    }

    @Test
    void wrappersPassOnOptionalCallsAndShowWhoImplementsThem() throws Exception {
        Workload configured = new Orders() {
            @Override
            public void propertiesChanged(Partition partition, Map<String, String> properties) {
                threads.add(Thread.currentThread().getName() + properties);
            }
        };
        Workload all =
                Workloads.byResource(Map.of("orders", Workloads.on(executor, configured), "plain", new Orders()));

        all.propertiesChanged(PARTITION, Map.of("url", "a"));

        assertThat(threads).containsExactly("the application's own{url=a}");
        assertThat(Application.isImplemented(all, CallbackKind.PROPERTIES_CHANGED, PARTITION))
                .isTrue();
        assertThat(Application.isImplemented(all, CallbackKind.BEFORE_RELEASE, PARTITION))
                .isFalse();
        assertThat(Application.isImplemented(all, CallbackKind.PROPERTIES_CHANGED, new Partition("plain", 2, 0)))
                .isFalse();
    }

    @Test
    void namingItsResourcesKeepsAWorkloadsReasonAndSkipsItsDefaultMethods() {
        Application application = new Application(
                Workloads.only(Set.of(PARTITION.resource()), new Workload() {
                    @Override
                    public void lead(Ownership ownership) {}

                    @Override
                    public void release(Ownership ownership, Duration timeLeft) {}

                    @Override
                    public String unhealthyReason() {
                        return "its disk is full";
                    }
                }),
                new ElectionEntries());

        assertThat(application.unhealthyReason()).isEqualTo("its disk is full");
        assertThat(application.ignores(CallbackKind.PREPARE, PARTITION)).isTrue();
        assertThat(application.ignores(CallbackKind.PREPARE, new Partition("foreign", 2, 0)))
                .isFalse();
    }

    @Test
    void anInterruptedCallIsPassedOnAndAwaited() throws Exception {
        CountDownLatch began = new CountDownLatch(1);
        CountDownLatch interrupted = new CountDownLatch(1);
        Semaphore cleanedUp = new Semaphore(0);
        Workload workload = Workloads.on(executor, new Orders() {
            @Override
            public void prepare(Partition partition) throws InterruptedException {
                began.countDown();
                try {
                    new CountDownLatch(1).await();
                } finally {
                    interrupted.countDown();
                    cleanedUp.acquireUninterruptibly();
                }
            }
        });
        FutureTask<?> call = new FutureTask<>(() -> {
            workload.prepare(PARTITION);
            return null;
        });
        Thread caller = new Thread(call);
        caller.start();
        began.await();

        caller.interrupt();

        interrupted.await();
        assertThatThrownBy(() -> call.get(100, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        cleanedUp.release();
        assertThatThrownBy(call::get).hasCauseInstanceOf(InterruptedException.class);
    }

    @Test
    void everyWorkloadHearsOfASuspensionOnceThoughOneFails() {
        Workload failing = new Orders() {
            @Override
            public void leaseSuspended() {
                threads.add("told");
                throw new IllegalStateException("broken");
            }
        };
        Workload all = Workloads.byResource(Map.of("a", failing, "b", failing, "c", Workloads.on(executor, failing)));

        assertThatThrownBy(all::leaseSuspended).hasMessage("broken");

        assertThat(threads).hasSize(2);
    }

    @Test
    void callsRunOnTheGivenThreadsAndTheirFailuresComeBack() {
        Workload workload = Workloads.on(executor, new Orders());
        assertThatThrownBy(() -> workload.prepare(PARTITION)).isInstanceOf(RetryLater.class);
        assertThat(threads).containsExactly("the application's own");
        assertThatThrownBy(() -> workload.drop(PARTITION))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("memory");
        assertThat(workload.unhealthyReason()).isEqualTo("no disk");
    }
}
