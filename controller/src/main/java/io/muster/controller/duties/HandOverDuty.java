package io.muster.controller.duties;

import io.muster.controller.decide.balance.ContinueHandOvers;
import io.muster.controller.decide.membership.StopBroker;
import io.muster.controller.observed.OwnerRequests;
import io.muster.controller.submit.Errors;
import io.muster.log.v1.BrokerState;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;

/** Sends the requests of optional moves to their owners, and continues the planned hand-overs that wait for room. Not thread-safe. */
final class HandOverDuty {
    private static final SafeLogger LOG = SafeLogger.of(HandOverDuty.class);
    private static final long REVIEW_NS = 500_000_000L;

    private final DutyCommands commands;
    private final OwnerRequests requests;
    private final BalanceDuty balance;
    private final OperationsDuty operations;
    private long version;
    private long reviewNs;
    private boolean isReviewing;

    HandOverDuty(
            DutyCommands commands, OwnerRequests requests, BalanceDuty balance, OperationsDuty operations, long nowNs) {
        this.commands = commands;
        this.requests = requests;
        this.balance = balance;
        this.operations = operations;
        this.reviewNs = nowNs;
    }

    void run(MetadataImage committed, long nowNs) {
        requests.send();
        if (requests.version() != version) { // the image does not show the requests
            version = requests.version();
            balance.load();
        }
        boolean isDue = nowNs - reviewNs >= 0;
        if (isDue) {
            reviewNs = nowNs + REVIEW_NS;
            review(nowNs);
        }
        requests.takeAwaitingRoom(isDue).forEach(owner -> resume(committed, owner, nowNs));
    }

    private void review(long nowNs) {
        if (isReviewing || requests.isEmpty()) {
            return;
        }
        isReviewing = true;
        commands.normal(
                new ContinueHandOvers(requests.review(nowNs)),
                nowNs,
                ended -> {
                    isReviewing = false;
                    requests.end(ended);
                },
                error -> {
                    isReviewing = false;
                    Errors.tell(LOG, error, "Could not continue the optional moves");
                });
    }

    private void resume(MetadataImage committed, int owner, long nowNs) {
        Broker broker = committed.broker(owner).orElse(null);
        if (owner == PartitionState.NONE) {
            balance.hasMore();
        } else if (broker != null && broker.state() == BrokerState.STOPPING) {
            commands.normal(
                    new StopBroker(owner, broker.epoch()),
                    nowNs,
                    done -> {},
                    error -> LOG.debug("Could not continue the stop of broker {}: {}", owner, error.getMessage()));
        } else {
            balance.resume();
            operations.resume();
        }
    }

    long nextNs(long nowNs) {
        if (requests.hasUnsent() || requests.mayContinue()) {
            return nowNs;
        }
        return requests.isEmpty() && !requests.awaitsRoom() ? Long.MAX_VALUE : reviewNs;
    }
}
