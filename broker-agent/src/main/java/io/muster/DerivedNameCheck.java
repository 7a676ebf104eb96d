package io.muster;

import io.muster.agent.shell.AgentStatus;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.JobOrigins;
import io.muster.node.AllBrokers;
import io.muster.node.MusterNode;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.task.Threads;
import io.muster.task.Waits;
import io.muster.text.OneLine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Refuses a starting member if one of its derived job names belongs to another application. Of two running processes, the one that registered
 * later is refused. The member decides this itself, so the controller may be of any release. Thread-safe.
 */
final class DerivedNameCheck {
    private static final SafeLogger LOG = SafeLogger.of(DerivedNameCheck.class);

    /** The start of a broker-only node waits this long for the result. That of a voter does not, because its quorum may form only afterwards. */
    private static final Duration START_WAIT = Duration.ofSeconds(5);

    private static final long LOCAL_PAUSE_MS = 20;
    private static final long REMOTE_PAUSE_MS = 250;

    private final JobOrigins own;
    private final CompletableFuture<Void> accepted = new CompletableFuture<>();

    DerivedNameCheck(JobOrigins own) {
        this.own = own;
    }

    JobOrigins origins() {
        return own;
    }

    CompletableFuture<Void> accepted() {
        return accepted;
    }

    /**
     * Checks a node that has just started. A conflict that is found after this method has returned makes the node fail.
     *
     * @throws MusterException ALREADY_EXISTS for a conflict; the node is then closed
     */
    void run(MusterNode node, Supplier<MusterAdmin> admin) {
        if (own.digests().isEmpty()) {
            accepted.complete(null);
            return;
        }
        CompletableFuture<Optional<String>> refusal = CompletableFuture.supplyAsync(
                        () -> {
                            try (AllBrokers brokers = node.allBrokers()) {
                                return awaitRefusal(node, brokers, admin);
                            }
                        },
                        task -> Threads.daemon("muster-job-names", task).start())
                .exceptionally(e -> Optional.of("Could not check the names of the scheduled jobs: " + e));
        CountDownLatch decided = new CountDownLatch(1);
        var unusedCount = refusal.thenRun(decided::countDown);
        if (node.config().isController() || !Waits.uninterruptibly(decided, Waits.deadlineNs(START_WAIT))) {
            var unusedFailure = refusal.thenAccept(reason -> reason.ifPresent(node::fail));
            return;
        }
        refusal.join().ifPresent(reason -> {
            node.close();
            throw new MusterException(ErrorCode.ALREADY_EXISTS, reason);
        });
    }

    /** Empty if the names are accepted, or the node has ended. */
    private Optional<String> awaitRefusal(MusterNode node, AllBrokers brokers, Supplier<MusterAdmin> admin) {
        while (!node.isClosingOrClosed() && node.broker().isPresent()) {
            long epoch = node.broker().map(AgentStatus::brokerEpoch).orElse(-1L);
            MetadataImage image = brokers.image().get();
            if (epoch < 0 || image.nextOffset() <= epoch) {
                pause(LOCAL_PAUSE_MS);
                continue;
            }
            Map<Long, JobOrigins> rivals = image.brokerStream()
                    .filter(broker -> broker.epoch() < epoch
                            && !own.conflictsWith(originsOf(broker)).isEmpty())
                    .collect(Collectors.toMap(Broker::epoch, DerivedNameCheck::originsOf));
            try {
                // The log cannot tell a running process from one that has just died, or a starting one from one that
                // has stopped.
                List<BrokerInfo> listed = rivals.isEmpty()
                        ? List.of()
                        : Answers.await(admin.get().listBrokers()).getBrokersList();
                boolean isUndecided = false;
                for (BrokerInfo broker : listed) {
                    JobOrigins rival = rivals.get(broker.getBrokerEpoch());
                    if (rival != null && hasSession(broker) && broker.getState() != BrokerState.STOPPING) {
                        return Optional.of(refusal(broker.getId(), rival));
                    }
                    isUndecided |= rival != null && broker.getState() != BrokerState.FENCED;
                }
                if (!isUndecided) {
                    accepted.complete(null);
                    break;
                }
            } catch (MusterException e) {
                LOG.debug("Could not list the brokers to check the names of the scheduled jobs; retrying", e);
            }
            pause(REMOTE_PAUSE_MS);
        }
        return Optional.empty();
    }

    private static JobOrigins originsOf(Broker broker) {
        return JobOrigins.in(broker.configuredTags());
    }

    /** The controller knows the version of a broker only from its session. */
    private static boolean hasSession(BrokerInfo broker) {
        return !broker.getVersion().isEmpty();
    }

    private static void pause(long timeMs) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(timeMs));
    }

    private String refusal(int broker, JobOrigins rival) {
        List<String> jobs = own.conflictsWith(rival);
        return "Muster cannot schedule " + OneLine.abbreviate(String.join(", ", jobs), 500) + " of " + describe(own)
                + ": broker " + broker + " runs " + describe(rival)
                + ", which has a job of the same name in another class. Only one of the two would run."
                + " Give this one its own name with scheduler = \"muster:NAME\". If they are the same job, use scheduler = \"muster:"
                + jobs.get(0) + "\".";
    }

    private static String describe(JobOrigins origins) {
        return origins.application().isEmpty()
                ? "an application without spring.application.name"
                : "the application '" + OneLine.of(origins.application(), 100) + "'";
    }
}
