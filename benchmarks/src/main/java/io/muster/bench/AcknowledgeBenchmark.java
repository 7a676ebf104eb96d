package io.muster.bench;

import io.muster.agent.Ownership;
import io.muster.agent.ReadySet;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import io.muster.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** What the leader of a replicated partition pays before it acknowledges a write; three real members in this JVM. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 8, time = 1)
@Measurement(iterations = 6, time = 1)
@Fork(1)
public class AcknowledgeBenchmark {
    /** The leader of one partition with three ready replicas. */
    @State(Scope.Benchmark)
    public static class Leading implements Workload {
        /** If so, the check reads no clock. */
        @Param({"false", "true"})
        public boolean servedWithoutQuorum;

        final Set<Integer> haveIt = Set.of(1, 2, 3);
        volatile @Nullable ReadySet readySet;
        private @Nullable TestCluster cluster;

        @Setup(Level.Trial)
        public void start() {
            Quiet.logs();
            cluster = TestCluster.start(3, node -> this);
            ResourceSpec spec = ResourceSpec.of(1, 3).replicated(2);
            cluster.create("log", servedWithoutQuorum ? spec.servedWithoutQuorum() : spec);
            cluster.await(() -> readySet != null && readySet.mayAcknowledge(haveIt));
        }

        @TearDown(Level.Trial)
        public void stop() {
            Objects.requireNonNull(cluster).close();
        }

        @Override
        public void lead(Ownership ownership) {
            readySet = ownership.readySet();
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }

    @Benchmark
    public boolean mayAcknowledge(Leading leading) {
        return Objects.requireNonNull(leading.readySet).mayAcknowledge(leading.haveIt);
    }
}
