package io.muster.voter;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.controller.decide.handover.ExpiredLease;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.Batch;
import io.muster.log.v1.CauseKind;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.record.LogCodec;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.Registration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Decides one failover on a scratch image, so that the JVM has loaded the allocator before a real one. A standby voter would otherwise load
 * it while partitions have no leader. Not thread-safe.
 */
final class FailoverWarmUp {
    private static final SafeLogger LOG = SafeLogger.of(FailoverWarmUp.class);

    private MetadataImage image = MetadataImage.EMPTY;

    private FailoverWarmUp() {}

    /** Runs it once, when its turn has come. A failure only leaves the classes unloaded. */
    static void runWhenDue(WarmUpTurn turn, LogView view, ScheduledExecutorService executor) {
        if (view.leaderId() < 0 || !turn.isDue(view.image())) {
            var unused = executor.schedule(
                    () -> runWhenDue(turn, view, executor), WarmUpTurn.POLL_MS, TimeUnit.MILLISECONDS);
            return;
        }
        try {
            run();
        } catch (RuntimeException e) {
            LOG.warn("The failover warm-up failed, so this voter's first failover may be slower", e);
        }
    }

    /** Returns the scratch image after the death of broker 1. */
    static MetadataImage run() {
        FailoverWarmUp cluster = new FailoverWarmUp();
        cluster.decide(new Bootstrap("warm-up"));
        long epoch = cluster.join(1);
        cluster.join(2);
        cluster.decide(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("warm-up")
                .setPartitions(2)
                .setReplicas(2)
                .build()));
        cluster.decide(new FenceBroker(1, epoch, CauseKind.PROOF_OF_DEATH, "warm-up"));
        Broker dead = cluster.image.broker(1).orElseThrow();
        cluster.decide(new LeaseOver(ExpiredLease.of(dead, cluster.image), "warm-up"));
        return cluster.image;
    }

    private long join(int id) {
        Registration registration = Registration.newBuilder()
                .setBrokerId(id)
                .setIncarnation("incarnation-" + id)
                .setDirectoryId("directory-" + id)
                .setHost("localhost")
                .setPort(id)
                .setMinFormatLevel(1)
                .setMaxFormatLevel(LogCodec.NEWEST_LEVEL)
                .build();
        long epoch = decide(new RegisterBroker(registration, false));
        decide(new UnfenceBroker(id, epoch, "warm-up"));
        return epoch;
    }

    private <R> R decide(Command<R> command) {
        return command.decideAll(() -> image, DecisionContext.at(0), this::apply);
    }

    private void apply(Decision<?> decision) {
        image = image.apply(Batch.newBuilder()
                        .setControllerEpoch(1)
                        .setBaseOffset(image.nextOffset())
                        .setCause(decision.cause())
                        .addAllRecords(decision.records())
                        .build())
                .after();
    }
}
