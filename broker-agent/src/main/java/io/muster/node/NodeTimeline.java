package io.muster.node;

import io.muster.client.locate.KnownCluster;
import io.muster.client.locate.NodeSurvey;
import io.muster.client.transport.Channels;
import io.muster.node.metrics.NodeMeters;
import io.muster.node.status.TimelineBuffer;
import io.muster.node.voter.VoterRole;
import io.muster.rpc.v1.Timeline;
import io.muster.rpc.v1.TimelineSample;
import io.muster.task.Periodic;
import java.time.Duration;
import java.util.OptionalDouble;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Samples this node for the console's charts. Thread-safe. */
final class NodeTimeline implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final TimelineBuffer buffer = new TimelineBuffer();
    private final @Nullable VoterRole voter;
    private final Supplier<OptionalDouble> commitMs;
    private final Supplier<OptionalDouble> renewalMs;
    private final Periodic sampling = new Periodic("timeline sampling", this::sample, NodeTimeline::untilNextSampleMs);

    NodeTimeline(NodeMeters meters, @Nullable VoterRole voter) {
        this.voter = voter;
        this.commitMs = meters.intervalMeanMs("muster.commit");
        this.renewalMs = meters.intervalMeanMs("muster.agent.heartbeat.confirmation");
    }

    void start() {
        sampling.start(untilNextSampleMs());
    }

    /** Aligned with the wall clock, so that the intervals of all nodes match. */
    private static long untilNextSampleMs() {
        return TimelineBuffer.INTERVAL_MS - System.currentTimeMillis() % TimelineBuffer.INTERVAL_MS;
    }

    private void sample() {
        TimelineSample.Builder sample = voter == null ? TimelineSample.newBuilder() : voter.sample().toBuilder();
        commitMs.get().ifPresent(ms -> sample.setCommitMs((float) ms));
        renewalMs.get().ifPresent(ms -> sample.setRenewalMs((float) ms));
        long nowMs = System.currentTimeMillis();
        buffer.add(sample.setTimeMs(nowMs).build(), nowMs);
    }

    Timeline local() {
        return buffer.read();
    }

    /** Merged with the timelines of the voters that respond, so the charts survive a restart and need no quorum. Blocks. */
    Timeline merged(String voters, Channels channels) {
        TimelineBuffer merged = new TimelineBuffer();
        try (KnownCluster cluster = KnownCluster.of(voters, channels)) {
            Stream.concat(Stream.of(local()), new NodeSurvey(cluster, channels, TIMEOUT).timelines().stream())
                    .flatMap(timeline -> timeline.getSamplesList().stream())
                    .forEach(sample -> merged.add(sample, System.currentTimeMillis()));
        }
        return merged.read();
    }

    @Override
    public void close() {
        sampling.close();
    }
}
