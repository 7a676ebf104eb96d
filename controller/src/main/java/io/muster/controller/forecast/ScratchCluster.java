package io.muster.controller.forecast;

import io.muster.config.ClusterKeys;
import io.muster.config.ControllerKeys;
import io.muster.config.Settings;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.FencingHold;
import io.muster.controller.decide.FencingLimits;
import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.placement.AllocationLimits;
import io.muster.log.v1.Batch;
import io.muster.log.v1.Cause;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A copy of an image on which commands are decided as the controller decides them. Its brokers do at once what they are asked, and as
 * many partitions as there are may be on the way together. Not thread-safe.
 */
final class ScratchCluster {
    private static final int ALL = Integer.MAX_VALUE;

    private final Settings node;
    private final DecisionContext real;
    private MetadataImage image;
    private long clockMs;
    private FencingHold hold = FencingHold.NONE;

    /** @param node what the controller's own node is configured with; the settings of the cluster win over it */
    ScratchCluster(MetadataImage image, DecisionContext real, Settings node) {
        this.real = real;
        this.image = image;
        this.clockMs = real.clockMs();
        this.node = node;
    }

    /** What is in force now. */
    Settings settings() {
        return ClusterKeys.over(node, image.settings().values());
    }

    MetadataImage image() {
        return image;
    }

    /** Sets the clock; the image never shows an earlier time than before. */
    void setClock(long ms) {
        clockMs = ms;
    }

    /** Lets time pass. */
    void advance(long ms) {
        clockMs += ms;
    }

    /** These brokers fall silent together, and are fenced. Returns the hold that this causes; later decisions are made after its end. */
    FencingHold lose(Set<Integer> ids) {
        List<Broker> brokers =
                ids.stream().flatMap(id -> image.broker(id).stream()).toList();
        Set<Integer> silent = brokers.stream()
                .filter(broker -> !broker.isFenced())
                .map(Broker::id)
                .collect(Collectors.toSet());
        FencingHold caused = FencingHold.of(image, FencingLimits.of(settings()), silent, silent, clockMs);
        hold = caused;
        for (Broker broker : brokers) {
            decide(new FenceBroker(broker.id(), broker.epoch(), CauseKind.SESSION_TIMEOUT, "it is lost"));
        }
        hold = FencingHold.NONE;
        return caused;
    }

    /** The real rules, quota and avoided brokers. All other failures end, and moves have no limit. */
    DecisionContext context() {
        return new DecisionContext(
                clockMs,
                ALL,
                real.rules(),
                Evidence.assuming(real.evidence().recentFailures().avoidedOnly()),
                CopyReports.ASSUMED,
                hold,
                new AllocationLimits(ALL, ALL, AllocationLimits.of(settings()).replacementDelay()),
                real.quota());
    }

    /** Decides a command, all of it. */
    <R> R decide(Command<R> command) {
        return command.decideAll(this::image, context(), decision -> {
            if (!decision.isEmpty()) {
                apply(decision.cause(), decision.records());
            }
        });
    }

    /** Takes facts as they are. */
    void apply(Cause cause, List<Record> records) {
        image = image.apply(Batch.newBuilder()
                        .setControllerEpoch(image.controllerEpoch())
                        .setBaseOffset(image.nextOffset())
                        .setTimestampMs(image.timestampMs())
                        .setClockMs(clockMs)
                        .setCause(cause)
                        .addAllRecords(records)
                        .build())
                .after();
    }

    /**
     * One round of balance: how many partitions changed.
     *
     * @param replacementDelayMs how long a broker may be away before its replicas are replaced
     */
    int balance(long replacementDelayMs) {
        return decide(new Balance(ALL, replacementDelayMs));
    }

    /** One round of what controller and brokers do unasked; false if nothing changes any more. */
    boolean goOn() {
        boolean changed = new InstantBrokers(this::image, this::decide).work();
        changed |= balance(settings().get(ControllerKeys.REPLACEMENT_DELAY_MS)) > 0;
        return decide(new AdvanceOperations()) > 0 || changed;
    }
}
