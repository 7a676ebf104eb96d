package io.muster.controller.rpc.admin;

import io.muster.controller.placement.election.DormantSlots;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.BrokerChange;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.log.Leadership;
import io.muster.metadata.log.LogListener;
import io.muster.rpc.v1.PartitionTrouble.Kind;
import io.muster.rpc.v1.TimelineSample;

/** Collects peaks and events between two samples of the timeline, so that a short outage is not missed. Thread-safe. */
public final class ClusterSampler implements LogListener {
    private final long startMs;
    private final TimelineSample.Builder interval = TimelineSample.newBuilder();
    private final DormantSlots dormant = new DormantSlots(MetadataImage.EMPTY);
    private long epoch;

    /** @param startMs batches from before this time are being replayed, and are not events */
    public ClusterSampler(long startMs) {
        this.startMs = startMs;
    }

    @Override
    public synchronized void onApplied(Applied applied, long term) {
        if (applied.batch().getTimestampMs() < startMs) {
            return;
        }
        dormant.follow(applied);
        addPeaks(dormant);
        for (BrokerChange change : applied.delta().brokers()) {
            Broker before = change.before();
            Broker after = change.after();
            if (before != null && after != null && !before.isFenced() && after.isFenced()) {
                interval.setFencings(interval.getFencings() + 1);
            }
        }
    }

    @Override
    public void onImageReplaced(MetadataImage image) {}

    @Override
    public synchronized void onLeaderKnown(Leadership leadership) {
        if (leadership.leaderId() >= 0 && leadership.epoch() > epoch) {
            if (epoch > 0) {
                interval.setElections(interval.getElections() + 1);
            }
            epoch = leadership.epoch();
        }
    }

    /** Returns the current interval and starts the next. Without a leader the image may be stale, so nothing is counted in it. */
    public synchronized TimelineSample take(ControllerRuntime controller, boolean hasLeader) {
        int unserved = controller.unservedTime().takePeak();
        if (hasLeader) {
            addPeaks(new DormantSlots(controller.image()));
            interval.setUnserved(Math.max(interval.getUnserved(), unserved));
            // A follower's count is an upper bound, which keeps the chart when the controller's samples are lost with
            // it.
            interval.setBrokersUp(
                    controller.isActive()
                            ? controller.observe(controller.image()).brokersUp()
                            : (int) controller
                                    .image()
                                    .brokerStream()
                                    .filter(Broker::isUnfenced)
                                    .count());
        }
        TimelineSample sample = interval.build();
        interval.clear();
        return sample;
    }

    private void addPeaks(DormantSlots slots) {
        int unserved = PartitionProblems.count(slots, Kind.LEADERLESS) + PartitionProblems.count(slots, Kind.PARKED);
        interval.setUnserved(Math.max(interval.getUnserved(), unserved))
                .setMoving(Math.max(interval.getMoving(), PartitionProblems.count(slots, Kind.UNSETTLED)));
    }
}
