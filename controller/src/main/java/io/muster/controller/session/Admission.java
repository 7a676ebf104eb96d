package io.muster.controller.session;

import io.muster.controller.decide.cluster.RaiseLevel;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.RemovedBroker;
import io.muster.metadata.record.PeerVersion;
import io.muster.metadata.storage.ClusterId;
import io.muster.metadata.storage.JoinedLog;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.Register;
import io.muster.text.OneLine;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Judges one registration on the controller, and words its refusal. It keeps only the request: the registration is a fact of the log, so
 * a process that registers again after a failover gets the same broker epoch.
 */
final class Admission {
    private static final int NAME_CHARS_MAX = 100;

    private final SessionContext context;
    private final Register register;
    private final int broker;

    Admission(SessionContext context, Register register) {
        this.context = context;
        this.register = register;
        this.broker = register.getBroker().getBrokerId();
    }

    /** The checks that need no decision; empty if the broker passes them. */
    Optional<SessionRefusal> check() {
        PeerVersion software = new PeerVersion(
                register.getBroker().getProtocol(), register.getBroker().getVersion());
        if (!register.getClusterId().equals(context.clusterId())) {
            return refuse(RefusalCode.WRONG_CLUSTER, otherCluster());
        }
        if (!software.isSupported()) {
            return refuse(RefusalCode.UNSUPPORTED_VERSION, software.refusal("Broker " + broker));
        }
        MetadataImage image = context.image();
        if (RaiseLevel.isNeeded(image)) {
            return refuse(RefusalCode.OVERLOADED, RaiseLevel.PENDING);
        }
        if (register.hasLogId() && image.nextOffset() == 0) {
            // A follower may apply the first batch, which sets the log id, before the leader does.
            return refuse(RefusalCode.OVERLOADED, "The controller is initializing the metadata log; retry later.");
        }
        if (register.hasLogId() && image.isOfOtherLog(register.getLogId())) {
            return refuse(RefusalCode.WRONG_CLUSTER, otherLog());
        }
        long generation = Generation.of(image.nextOffset());
        if (register.getGeneration() > generation) {
            return refuse(
                    RefusalCode.OLD_GENERATION,
                    "The quorum was recovered as generation " + register.getGeneration() + ", as broker " + broker
                            + " reports, but this controller belongs to generation " + generation
                            + ". Stop the voters of the old generation.");
        }
        return Optional.empty();
    }

    private static Optional<SessionRefusal> refuse(RefusalCode code, String sentence) {
        return Optional.of(new SessionRefusal(code, sentence));
    }

    /** Completes with the broker epoch. A process that is registered needs no decision, so its lease does not wait behind others. */
    CompletionStage<Long> admit(long nowNs) {
        MetadataImage image = context.image();
        RegisterBroker command = new RegisterBroker(
                register.getBroker(),
                context.registry().has(broker, nowNs),
                image.nextOffset(),
                image.broker(broker).map(context.dataStamps()::applyAsLong).orElse(0L),
                register.getDiedLeadingList(),
                context.settings().parking(),
                !register.getWasRegistered()
                        && context.controller()
                                .isVoterDirectory(broker, register.getBroker().getDirectoryId()));
        try {
            OptionalLong known = command.knownEpoch(image);
            if (known.isPresent()) {
                return CompletableFuture.completedStage(known.getAsLong());
            }
        } catch (MusterException refusal) {
            return CompletableFuture.failedStage(refusal);
        }
        context.registry().successorAsks(register.getBroker());
        return context.submitter().submit(command);
    }

    /** For a failure of {@link #admit}. A final refusal ends the broker's node. Removing a broker must not end a voter, so that one may retry. */
    SessionRefusal refusal(MusterException failure) {
        RefusalCode code = code(failure.code());
        String message = String.valueOf(failure.getMessage());
        RemovedBroker removed = context.image()
                .removedBroker(broker)
                .filter(found -> !found.wasReadmitted(
                        context.image().broker(broker), register.getBroker().getDirectoryId()))
                .orElse(null);
        if (code != RefusalCode.DUPLICATE_NODE || removed == null) {
            return new SessionRefusal(code, message);
        }
        boolean isVoter = context.controller().isVoter(broker);
        if (removed.directories().contains(register.getBroker().getDirectoryId())) {
            return isVoter
                    ? new SessionRefusal(RefusalCode.OVERLOADED, RemovedBroker.voterNotice(broker))
                    : new SessionRefusal(code, message, true);
        }
        return new SessionRefusal(isVoter && !removed.idIsFree() ? RefusalCode.OVERLOADED : code, message);
    }

    private static RefusalCode code(ErrorCode code) {
        return switch (code) {
            case NOT_CONTROLLER -> RefusalCode.NOT_CONTROLLER;
            case ALREADY_EXISTS -> RefusalCode.DUPLICATE_NODE;
            case STALE_EPOCH -> RefusalCode.STALE_EPOCH;
            // The one precondition of a registration: that the broker reads what the cluster writes.
            case FAILED_PRECONDITION -> RefusalCode.UNSUPPORTED_VERSION;
            case INVALID_ARGUMENT, NOT_FOUND, CORRUPT, PERMISSION_DENIED -> RefusalCode.BAD_REQUEST;
            case OVERLOADED, UNKNOWN_OUTCOME, TIMED_OUT, UNAVAILABLE, INTERNAL -> RefusalCode.OVERLOADED;
        };
    }

    private String otherCluster() {
        String name = OneLine.of(register.getClusterName(), NAME_CHARS_MAX);
        return "Broker " + broker + " belongs to cluster "
                + ClusterId.describe(name, register.getClusterId()) + " and this is cluster " + cluster()
                + (name.isEmpty()
                        ? "; check its controller.quorum.bootstrap.servers and its log.dir."
                        : "; check its cluster.name and the addresses of its voters.");
    }

    private String otherLog() {
        return "Broker " + broker
                + " belongs to a different metadata log than this cluster " + cluster()
                + ": it comes from another cluster with the same name or id, or the voters were formatted again."
                + " Correct the addresses of its voters, or restore the voters from a backup. To join this cluster instead,"
                + " move the broker's data away, with its muster-data.properties, delete " + JoinedLog.FILE
                + " from its log.dir, and restart it.";
    }

    private String cluster() {
        return ClusterId.describe(context.settings().clusterName(), context.clusterId());
    }
}
