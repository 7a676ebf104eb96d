package io.muster.it.matrix;

import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import io.muster.config.BrokerKeys;
import io.muster.config.ControllerKeys;
import io.muster.it.matrix.Incident.Plot;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** The incidents in which a broker fails for the first time when no deploy is in progress. It has been idle since it joined. */
final class LateFailures {
    /** After five minutes, a provisional gate is final. No setting shortens that. */
    private static final Duration CALM = Duration.ofSeconds(305);

    private static final Duration FAULT = Duration.ofSeconds(15);
    private static final String FAILURE = "the database is down";

    private LateFailures() {}

    static Plot run() {
        AtomicBoolean nextRunFails = new AtomicBoolean();
        Application job = Restarts.hourlyJob(ResourceSpec.of(1, 1), () -> () -> nextRunFails.getAndSet(false));
        return afterCalm(job, cluster -> {
            nextRunFails.set(true);
            cluster.stop(Muster::close, owner(job));
            Cluster.await("a run has failed", () -> !nextRunFails.get());
            Cluster.idle(FAULT);
        });
    }

    static Plot prepare() {
        Store store = new Store(ResourceSpec.of(1, 2).durable());
        return afterCalm(store, cluster -> {
            cluster.set(ControllerKeys.REPLACEMENT_DELAY_MS, 2_000);
            store.failsToPrepare = true;
            cluster.stop(Muster::kill, owner(store) == Event.SUBJECT ? Event.SUBJECT + 1 : Event.SUBJECT);
            store.awaitEndOfFault();
        });
    }

    static Plot outage() {
        Store store = new Store(ResourceSpec.of(1, 1));
        return afterCalm(store, cluster -> {
            int owner = owner(store);
            store.failsToLead = true;
            cluster.stop(Muster::kill, owner);
            cluster.start(owner);
            store.awaitEndOfFault();
        });
    }

    private static int owner(Application application) {
        return Objects.requireNonNull(application.ledger.owners().get(0)).nodeId();
    }

    /** The first brokers have all replicas. Two more join later, and get nothing. */
    private static Plot afterCalm(Application application, Consumer<Cluster> fault) {
        int brokers = application.spec.replicas();
        Consumer<Cluster> before = cluster -> {
            cluster.set(BrokerKeys.SESSION_TIMEOUT_MS, 10_000); // other experiments may overload the machine
            Cluster.idle(Cluster.SETTLING);
            cluster.start(Event.SUBJECT + brokers, Event.SUBJECT + brokers + 1);
            Cluster.await("all nodes pass the probe", cluster::passesProbes);
            Cluster.idle(CALM);
        };
        return new Plot(List.of(application), brokers, before, fault);
    }

    private static final class Store extends Application {
        private final AtomicInteger failures = new AtomicInteger();
        volatile boolean failsToPrepare;
        volatile boolean failsToLead;

        Store(ResourceSpec spec) {
            super("failing-store", spec);
        }

        void awaitEndOfFault() {
            Cluster.await("a call has failed", () -> failures.get() > 0);
            Cluster.idle(FAULT);
            failsToPrepare = false;
            failsToLead = false;
        }

        private void failIf(boolean fails) {
            if (fails) {
                failures.incrementAndGet();
                throw new IllegalStateException(FAILURE);
            }
        }

        @Override
        Workload startOn(Node node) {
            return new Workload() {
                @Override
                public void prepare(Partition partition) {
                    failIf(failsToPrepare);
                }

                @Override
                public void lead(Ownership ownership) {
                    failIf(failsToLead);
                    ledger.led(ownership);
                }

                @Override
                public void release(Ownership ownership, Duration timeLeft) {}
            };
        }
    }
}
