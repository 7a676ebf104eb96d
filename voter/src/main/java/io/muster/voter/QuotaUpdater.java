package io.muster.voter;

import io.muster.config.Voter;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.rpc.v1.VoterHeap;
import io.muster.task.Surviving;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Updates the controller's metadata quota when the voters or their heaps change. Thread-safe. */
final class QuotaUpdater {
    private static final long INTERVAL_MS = 1_000;

    private final String clusterId;
    private final VoterHeaps heaps;
    private final Supplier<List<Voter>> voters;
    private final ControllerRuntime controller;

    QuotaUpdater(int nodeId, StorageDirectory storage, Supplier<List<Voter>> voters, ControllerRuntime controller) {
        this.clusterId = storage.identity().clusterId();
        this.heaps =
                new VoterHeaps(nodeId, Runtime.getRuntime().maxMemory(), storage.startNumber(), storage.votersHeaps());
        this.voters = voters;
        this.controller = controller;
        update();
    }

    /** Updates the quota and stores the known heaps, now and until the executor shuts down. */
    void start(ScheduledExecutorService executor) {
        updateAndSave();
        var unused = executor.scheduleWithFixedDelay(
                Surviving.failures("the update of the metadata quota", this::updateAndSave),
                INTERVAL_MS,
                INTERVAL_MS,
                TimeUnit.MILLISECONDS);
    }

    Map<Integer, VoterHeap> heaps() {
        return heaps.all();
    }

    /** Ignores a report from another cluster. */
    void learn(String reporterClusterId, int reporter, Map<Integer, VoterHeap> reported) {
        if (reporterClusterId.equals(clusterId)) {
            heaps.learn(reporter, reported);
            update();
        }
    }

    private void updateAndSave() {
        update();
        heaps.save();
    }

    private void update() {
        controller.setQuota(heaps.quota(voters.get().stream().map(Voter::id).toList()));
    }
}
