package io.muster.controller.session;

import io.muster.error.ErrorCode;
import io.muster.metadata.storage.ClusterId;
import io.muster.metadata.storage.JoinedLog;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.Register;
import io.muster.text.OneLine;

/** What a broker is told when its registration fails. */
final class RegistrationRefusals {
    private static final int NAME_CHARS_MAX = 100;

    private RegistrationRefusals() {}

    static RefusalCode code(ErrorCode code) {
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

    static String otherCluster(Register register, String cluster) {
        String name = OneLine.of(register.getClusterName(), NAME_CHARS_MAX);
        return "Broker " + register.getBroker().getBrokerId() + " belongs to cluster "
                + ClusterId.describe(name, register.getClusterId()) + " and this is cluster " + cluster
                + (name.isEmpty()
                        ? "; check its controller.quorum.bootstrap.servers and its log.dir."
                        : "; check its cluster.name and the addresses of its voters.");
    }

    static String otherLog(Register register, String cluster) {
        return "Broker " + register.getBroker().getBrokerId()
                + " belongs to a different metadata log than this cluster " + cluster
                + ": it comes from another cluster with the same name or id, or the voters were formatted again."
                + " Correct the addresses of its voters, or restore the voters from a backup. To join this cluster instead,"
                + " move the broker's data away, with its muster-data.properties, delete " + JoinedLog.FILE
                + " from its log.dir, and restart it.";
    }
}
