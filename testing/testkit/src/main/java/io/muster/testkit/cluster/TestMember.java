package io.muster.testkit.cluster;

import io.muster.InternalBuilder;
import io.muster.MemberState;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.exit.LeaveResult;
import io.muster.exit.NodeExit;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One run of a node, from its start until it is killed, stopped or fails. */
final class TestMember {
    private final WatchedWorkload workload;
    private final Muster muster;
    private volatile @Nullable NodeExit failure;
    private volatile @Nullable String ended;

    TestMember(Muster.Builder builder, Workload workload) {
        this.workload = new WatchedWorkload(workload);
        this.muster = builder.onFailure(exit -> failure = exit).handlesAll().join(this.workload);
    }

    boolean isRunning() {
        return ended == null && failure == null;
    }

    boolean isActive() {
        return muster.state() == MemberState.ACTIVE;
    }

    Muster muster() {
        return muster;
    }

    /** What it leads now, in order. */
    List<Partition> led() {
        return owned().sorted(Comparator.comparing(Partition::resource).thenComparingInt(Partition::number))
                .toList();
    }

    boolean leads(String resource, int partition) {
        return owned().anyMatch(
                        led -> led.number() == partition && led.resource().equals(resource));
    }

    private Stream<Partition> owned() {
        return Stream.concat(workload.led(), InternalBuilder.ownershipsOfEntries(muster).stream())
                .filter(Ownership::isValid)
                .map(Ownership::partition);
    }

    void kill() {
        end("killed", Muster::kill);
    }

    void stop() {
        end("stopped", Muster::close);
    }

    LeaveResult leave(Duration timeout) {
        LeaveResult result = muster.leave(timeout);
        ended = "stopped";
        return result;
    }

    private void end(String how, Consumer<Muster> way) {
        way.accept(muster);
        ended = how;
    }

    /** "ACTIVE, leads orders/0, orders/3". */
    @Override
    public String toString() {
        NodeExit exit = failure;
        if (exit != null) {
            return "failed: " + exit.reason();
        }
        String how = ended;
        if (how != null) {
            return how;
        }
        List<String> problems = muster.health().problems();
        return muster.state()
                + (problems.isEmpty() ? "" : " (" + String.join("; ", problems) + ")")
                + ", leads " + Names.of(led());
    }
}
