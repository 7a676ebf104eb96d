package io.muster.bench;

import io.muster.config.BrokerKeys;
import io.muster.config.ControllerKeys;
import io.muster.config.Settings;
import io.muster.controller.decide.Command;
import io.muster.controller.liveness.DeathSigns;
import io.muster.controller.runtime.ControllerEvents;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.controller.runtime.ControllerSettings;
import io.muster.controller.runtime.ControllerThreads;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.MetadataLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** A quorum of three with the controller on top: what a caller of Muster waits for, without the network to it. */
final class ControllerCommitter implements Committer {
    private static final long START_TIMEOUT_MS = 30_000;
    private static final long POLL_NS = 1_000_000;
    /** Brokers of a measurement send no heartbeats and must neither be fenced nor count as late for it. */
    private static final long LONGEST_MS = 3_600_000;

    private final Voters voters;
    private final List<ControllerThreads> controllers = new ArrayList<>();
    private final ControllerThreads active;
    private final MetadataLog log;

    ControllerCommitter(Path directory) {
        voters = new Voters(directory);
        for (MetadataLog each : voters.logs()) {
            ControllerThreads controller = new ControllerThreads(
                    settings(), voters.clusterId(), each, DeathSigns.NONE, ControllerEvents.NONE, (reason, cause) -> {
                        throw new IllegalStateException(reason, cause);
                    });
            controller.start();
            controllers.add(controller);
        }
        for (ControllerThreads asking : controllers) {
            asking.runtime()
                    .collectReportsFrom(onReport -> controllers.stream()
                            .filter(other -> other != asking)
                            .forEach(other ->
                                    onReport.accept(other.runtime().promises().report())));
        }
        voters.start((i, each) -> controllers.get(i));
        int leader = awaitActive();
        active = controllers.get(leader);
        log = voters.logs().get(leader);
    }

    private static ControllerSettings settings() {
        return ControllerSettings.of(Settings.DEFAULTS
                .with(BrokerKeys.SESSION_TIMEOUT_MS, LONGEST_MS)
                .with(BrokerKeys.LEASE_MS, LONGEST_MS / 2)
                .with(BrokerKeys.HEARTBEAT_INTERVAL_MS, 60_000L)
                .with(BrokerKeys.PROOF_OF_DEATH, false)
                .with(ControllerKeys.REPLACEMENT_DELAY_MS, LONGEST_MS)
                .with(ControllerKeys.BALANCE_INTERVAL_MS, LONGEST_MS));
    }

    private int awaitActive() {
        long endNs = System.nanoTime() + START_TIMEOUT_MS * 1_000_000;
        while (System.nanoTime() - endNs < 0) {
            for (int i = 0; i < controllers.size(); i++) {
                if (controllers.get(i).isActive()
                        && voters.logs().get(i).image().nextOffset() > 0) {
                    return i;
                }
            }
            LockSupport.parkNanos(POLL_NS);
        }
        throw new IllegalStateException("no controller within " + START_TIMEOUT_MS + " ms");
    }

    /** Writes the brokers and the partitions that {@link #commit} changes. */
    ControllerCommitter withSmallCluster() {
        long epoch = image().nextOffset();
        for (List<Record> facts : List.of(
                List.of(SampleCluster.registration(1), SampleCluster.registration(2)),
                List.of(SmallCluster.unfenced(1, epoch), SmallCluster.unfenced(2, epoch)),
                List.of(SmallCluster.resource()))) {
            run(new WriteFacts(image -> facts));
        }
        return this;
    }

    @Override
    public String name() {
        return "Controller";
    }

    @Override
    public CompletionStage<?> commit(int caller) {
        return active.submit(new FlipLeader(caller));
    }

    /** Runs a command and waits until it is committed and applied here. */
    <R> R run(Command<R> command) {
        return active.submit(command).toCompletableFuture().join();
    }

    ControllerRuntime unit() {
        return active.runtime();
    }

    /** All voters, the controller first. */
    List<ControllerRuntime> voters() {
        return Stream.concat(Stream.of(active), controllers.stream())
                .distinct()
                .map(ControllerThreads::runtime)
                .toList();
    }

    String clusterId() {
        return voters.clusterId();
    }

    /** The committed image of the voter that leads. */
    MetadataImage image() {
        return log.image();
    }

    @Override
    public void close() {
        controllers.forEach(ControllerThreads::close);
        voters.close();
    }
}
