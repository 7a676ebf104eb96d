package io.muster.controller.forecast;

import io.muster.config.ControllerKeys;
import io.muster.config.Settings;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.FencingHold;
import io.muster.controller.decide.FencingLimits;
import io.muster.controller.decide.membership.Flapping;
import io.muster.controller.placement.rules.FinalReplicas;
import io.muster.controller.placement.rules.ReplacementDelay;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.BrokerChange;
import io.muster.metadata.image.ImageDelta.PartitionChange;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.Losses;
import io.muster.rpc.v1.ReplayedOutage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Follows the log batch by batch, beside it the brokers as they would have been, and compares each outage when it ends. Not thread-safe. */
final class ReplayedBatches {
    private final ReplaySettings settings;
    private final SupposedBrokers supposed;
    private final Consumer<ReplayedOutage> out;
    private final Map<Integer, Outage> open = new HashMap<>();

    /**
     * @param start the image when the supposed settings come into force
     * @param out takes each outage that began after that
     */
    ReplayedBatches(ReplaySettings settings, MetadataImage start, Consumer<ReplayedOutage> out) {
        this.settings = settings;
        this.supposed = new SupposedBrokers(start);
        this.out = out;
    }

    void next(Applied applied) {
        supposed.advance(applied.after().clockMs());
        for (BrokerChange change : applied.delta().brokers()) {
            follow(change, applied);
        }
        if (!open.isEmpty()) {
            boolean replaces = applied.batch().getCause().getKind() == CauseKind.REPLACEMENT;
            for (PartitionChange change : applied.delta().partitions()) {
                if (change.before() != null && change.after() != null) {
                    count(change.before(), change.after(), replaces);
                }
            }
        }
    }

    /** The log has ended; who is fenced still is. */
    void end(MetadataImage image, long clockMs) {
        supposed.advance(clockMs);
        for (Outage outage : List.copyOf(open.values())) {
            image.broker(outage.broker).ifPresent(broker -> end(broker, image, clockMs, false));
        }
    }

    private void follow(BrokerChange change, Applied applied) {
        Broker old = change.before();
        Broker now = change.after();
        MetadataImage before = applied.before();
        long clockMs = applied.after().clockMs();
        if (now == null) {
            if (old != null) {
                end(old, before, clockMs, false);
                supposed.remove(old.id());
            }
        } else if (old == null || old.epoch() != now.epoch()) {
            register(old, now, before, clockMs);
        } else {
            if (old.isLive() && !now.isLive()) {
                fence(old, now, applied);
            } else if (old.isFenced() && now.isUnfenced()) {
                unfence(old, before, clockMs);
            }
            supposed.follow(old, now);
        }
    }

    private void fence(Broker old, Broker now, Applied applied) {
        int id = old.id();
        MetadataImage before = applied.before();
        long clockMs = applied.after().clockMs();
        CauseKind kind = applied.batch().getCause().getKind();
        Outage outage =
                new Outage(old, now, kind, applied.batch().getTimestampMs(), clockMs, before.longestSessionTimeoutMs());
        open.put(id, outage);
        long laterMs = kind == CauseKind.SESSION_TIMEOUT ? settings.longerSilenceMs(before) : 0;
        Flapping flapping = Flapping.of(settings.wouldBe(before));
        outage.laterMs = laterMs;
        if (!supposed.isUp(id)) {
            outage.avoided = true;
        } else if (laterMs > 0) {
            supposed.fenceLater(id, flapping, clockMs + laterMs);
        } else {
            supposed.fence(id, kind, flapping, clockMs + laterMs);
        }
    }

    /** A new process ends the silence of the one before: that one is fenced now at the latest. */
    private void register(@Nullable Broker old, Broker now, MetadataImage before, long clockMs) {
        Outage outage = open.get(now.id());
        boolean wasSilent = supposed.endSilence(now.id(), clockMs);
        if (old != null && outage != null) {
            outage.laterMs = wasSilent ? clockMs - outage.fencedClockMs : outage.laterMs;
            look(outage, old, before, clockMs);
        }
        supposed.register(now);
    }

    private void unfence(Broker old, MetadataImage before, long clockMs) {
        Outage outage = open.get(old.id());
        if (supposed.isHeard(old.id()) && outage != null) {
            outage.avoided = true;
            outage.heardAfterMs = before.longestSessionTimeoutMs() + clockMs - outage.fencedClockMs;
        }
        end(old, before, clockMs, true);
        supposed.unfence(old.id(), clockMs);
    }

    /** Notes whether the broker's replicas are due to be moved: a process that registers puts that off. */
    private void look(Outage outage, Broker broker, MetadataImage image, long clockMs) {
        outage.wasAway |= isAway(settings.was(image), image, broker, clockMs);
        supposed.find(broker.id())
                .ifPresent(then -> outage.wouldBeAway |= isAway(settings.wouldBe(image), image, then, clockMs));
    }

    private static boolean isAway(Settings settings, MetadataImage image, Broker broker, long clockMs) {
        FencingLimits limits = FencingLimits.of(settings);
        // During a fencing hold, only what was due before it has started to move.
        long untilMs = FencingHold.of(image, limits, clockMs).isActive() ? clockMs - limits.windowMs() : clockMs;
        return new ReplacementDelay(settings.get(ControllerKeys.REPLACEMENT_DELAY_MS)).isOver(image, broker, untilMs);
    }

    private void end(Broker broker, MetadataImage image, long clockMs, boolean isBack) {
        Outage outage = open.remove(broker.id());
        if (outage == null) {
            return;
        }
        look(outage, broker, image, clockMs);
        int moved = outage.movedReplicas();
        if (outage.wouldBeAway != outage.wasAway) {
            moved = !outage.wouldBeAway ? 0 : moved > 0 ? moved : replaceable(image, clockMs, broker.id());
        }
        Losses losses = supposed.find(broker.id()).map(Broker::losses).orElse(Losses.NONE);
        out.accept(outage.end(moved, broker.losses(), losses)
                .setAwayMs(isBack ? clockMs - outage.fencedClockMs : -1)
                .build());
    }

    /** How many replicas of a fenced broker balance would place on others. */
    private static int replaceable(MetadataImage image, long clockMs, int id) {
        ScratchCluster scratch = new ScratchCluster(image, DecisionContext.at(clockMs), Settings.DEFAULTS);
        scratch.balance(0);
        return (int) image.work(id)
                .replicaSlots()
                .filter(slot -> !scratch.image().partitionAt(slot).keeps(id))
                .count();
    }

    private void count(PartitionState before, PartitionState after, boolean replaces) {
        Outage led = open.get(before.leader());
        if (led != null && after.leader() != before.leader() && after.leader() != PartitionState.NONE) {
            led.reassigned();
        }
        if (replaces) {
            for (int id : FinalReplicas.of(before)) {
                Outage outage = open.get(id);
                if (outage != null && !after.keeps(id)) {
                    outage.moved();
                }
            }
        }
    }
}
