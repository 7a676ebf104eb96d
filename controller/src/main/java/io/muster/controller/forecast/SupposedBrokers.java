package io.muster.controller.forecast;

import io.muster.config.Settings;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.membership.Flapping;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.log.v1.BrokerRecord;
import io.muster.log.v1.BrokerRemovedRecord;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.BrokerStateRecord;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Duty;
import io.muster.log.v1.Record;
import io.muster.log.v1.SnapshotChunk;
import io.muster.metadata.image.ImageLoader;
import io.muster.metadata.image.ImageWriter;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.Losses;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The brokers as they would have been with other settings: what happened to them is decided by the controller's own commands, on an image
 * without partitions. All times on the cluster's clock, milliseconds. Not thread-safe.
 */
final class SupposedBrokers {
    private static final String REASON = "replayed";

    private final ScratchCluster cluster;
    /** Silent brokers that are not fenced yet. */
    private final Map<Integer, Silence> silent = new HashMap<>();
    /** Brokers that are ready and are not unfenced yet, because they were lost too often. */
    private final TreeSet<Integer> waiting = new TreeSet<>();

    private record Silence(int id, long fencedAtMs, Flapping flapping) {}

    /** @param image the brokers as they were when the supposed settings come into force */
    SupposedBrokers(MetadataImage image) {
        ImageLoader loader = new ImageLoader(ImageWriter.header(image).toBuilder()
                .setResources(0)
                .setPartitions(0)
                .setTableSize(0)
                .build());
        image.brokers()
                .forEach(broker -> loader.add(
                        SnapshotChunk.newBuilder().setBroker(broker.toRecord()).build()));
        cluster = new ScratchCluster(loader.finish(), DecisionContext.at(image.clockMs()), Settings.DEFAULTS);
    }

    Optional<Broker> find(int id) {
        return cluster.image().broker(id);
    }

    /** True if the broker is not fenced. */
    boolean isUp(int id) {
        return find(id).filter(broker -> !broker.isFenced()).isPresent();
    }

    /** Fences who has been silent for too long, and unfences who has waited long enough. */
    void advance(long clockMs) {
        silent.values().stream()
                .filter(silence -> silence.fencedAtMs <= clockMs)
                .sorted(Comparator.comparingLong(Silence::fencedAtMs))
                .toList()
                .forEach(silence -> endSilence(silence.id, silence.fencedAtMs));
        for (int id : List.copyOf(waiting)) {
            long untilMs = find(id).map(broker -> broker.losses().waitUntilMs()).orElse(0L);
            if (untilMs <= clockMs) {
                unfence(id, untilMs);
            }
        }
        cluster.setClock(clockMs);
    }

    void fence(int id, CauseKind kind, Flapping flapping, long clockMs) {
        cluster.setClock(clockMs);
        find(id).ifPresent(broker -> cluster.decide(new FenceBroker(id, broker.epoch(), kind, REASON, flapping)));
    }

    /** The broker is silent, and is fenced at that time unless it is heard before. */
    void fenceLater(int id, Flapping flapping, long fencedAtMs) {
        silent.put(id, new Silence(id, fencedAtMs, flapping));
    }

    /** True if the broker was silent and is heard before it would have been fenced. */
    boolean isHeard(int id) {
        return silent.remove(id) != null;
    }

    /** The silent broker is fenced now; false if it is not silent. */
    boolean endSilence(int id, long clockMs) {
        Silence silence = silent.remove(id);
        if (silence != null) {
            fence(id, CauseKind.SESSION_TIMEOUT, silence.flapping, clockMs);
        }
        return silence != null;
    }

    /** The broker is ready: it is unfenced, or waits. */
    void unfence(int id, long clockMs) {
        cluster.setClock(clockMs);
        Broker broker = find(id).orElse(null);
        boolean done = broker == null || cluster.decide(new UnfenceBroker(id, broker.epoch(), REASON));
        if (done) {
            waiting.remove(id);
        } else {
            waiting.add(id);
        }
    }

    /** A process of the broker registers. It inherits the losses that the broker would have had. */
    void register(Broker joined) {
        waiting.remove(joined.id());
        Losses losses = find(joined.id()).map(Broker::losses).orElse(Losses.NONE);
        BrokerRecord.Builder record = joined.toRecord().toBuilder().setLosses(losses.toRecord());
        apply(Record.newBuilder().setBroker(record));
    }

    void remove(int id) {
        silent.remove(id);
        waiting.remove(id);
        find(id).ifPresent(broker -> apply(Record.newBuilder()
                .setBrokerRemoved(
                        BrokerRemovedRecord.newBuilder().setBrokerId(id).setBrokerEpoch(broker.epoch()))));
    }

    /** Follows what an operator or the broker itself ordered: to be held or not, to forget its losses, to stop. */
    void follow(Broker before, Broker after) {
        Broker broker = find(after.id()).orElse(null);
        if (broker == null) {
            return;
        }
        boolean stops = after.state() == BrokerState.STOPPING && broker.isUnfenced();
        boolean isForgiven = before.losses().count() > 0 && after.losses().count() == 0;
        if (!stops && !isForgiven && before.duty() == after.duty()) {
            return;
        }
        BrokerStateRecord.Builder record = BrokerStateRecord.newBuilder()
                .setBrokerId(broker.id())
                .setBrokerEpoch(broker.epoch())
                .setState(
                        stops ? BrokerState.STOPPING : after.duty() == Duty.HELD ? BrokerState.FENCED : broker.state())
                .setDuty(after.duty())
                .setReason(REASON);
        apply(Record.newBuilder().setBrokerState(isForgiven ? record.setLosses(Losses.NONE.toRecord()) : record));
    }

    private void apply(Record.Builder record) {
        cluster.apply(
                Decision.cause(CauseKind.CAUSE_KIND_UNSPECIFIED, Decision.CONTROLLER, REASON), List.of(record.build()));
    }
}
