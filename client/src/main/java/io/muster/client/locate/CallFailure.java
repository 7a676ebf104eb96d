package io.muster.client.locate;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.muster.client.transport.ErrorStatus;
import io.muster.config.NodeKeys;
import io.muster.error.ErrorCode;
import io.muster.net.HostPort;
import io.muster.rpc.v1.InspectionServiceGrpc;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.text.OneLine;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Interprets a failed call: describes the problem of the called node, and decides how to continue. Stateless. */
final class CallFailure {
    /** In gRPC's message about bytes that are no HTTP/2: a TLS record of the type "alert". */
    private static final String TLS_ALERT = "first 5 bytes: 1503";

    /** The JDK's message about an alert of RFC 8446, section 6.2, that is about a certificate. */
    private static final String CERTIFICATE_ALERT =
            ".*fatal alert: (bad_certificate|unsupported_certificate|certificate_\\w+|unknown_ca)";

    /** How a grpc-java server, such as that of Ratis, rejects a call to a service that it lacks. */
    private static final String UNKNOWN_METHOD = "Method not found";

    private CallFailure() {}

    /** True if the called node replied that it is not the controller. */
    static boolean isNotController(StatusRuntimeException e) {
        return ErrorStatus.codeOf(e) == ErrorCode.NOT_CONTROLLER
                || ErrorStatus.controllerOf(e).isPresent();
    }

    /** True if the failure is about reaching the node, not about the request. */
    static boolean isUnreachable(StatusRuntimeException e, ManagedChannel channel) {
        if (ErrorStatus.isAnswer(e)) {
            return false;
        }
        return switch (e.getStatus().getCode()) {
            case UNAVAILABLE -> true;
            case UNKNOWN -> isClosed(e);
            case DEADLINE_EXCEEDED -> channel.getState(false) != ConnectivityState.READY;
            default -> false;
        };
    }

    /** True if no connection was established, which says nothing about the process behind the address. */
    static boolean isConnectFailure(StatusRuntimeException e, ManagedChannel channel) {
        Throwable root = rootOf(e);
        return root instanceof UnknownHostException
                || root instanceof ConnectException
                || root instanceof NoRouteToHostException
                // NIO has no exception class for ENETUNREACH.
                || (root instanceof SocketException
                        && String.valueOf(root.getMessage()).contains("Network is unreachable"))
                || (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED && isUnreachable(e, channel));
    }

    /** True if the controller's reply tells the outcome of the request, including all earlier attempts with its id. */
    static boolean settles(StatusRuntimeException e) {
        return switch (e.getStatus().getCode()) {
            case INVALID_ARGUMENT, NOT_FOUND, ALREADY_EXISTS -> true;
            case PERMISSION_DENIED -> ErrorStatus.isAnswer(e) && !ErrorStatus.isAccessDenial(e);
            // It can occur before the request id is looked up.
            case INTERNAL -> false;
            default -> ErrorStatus.isAnswer(e) && ErrorStatus.codeOf(e).isRefusal();
        };
    }

    /** True if the request may have been applied despite this failure. */
    static boolean leavesDoubt(StatusRuntimeException e) {
        if (ErrorStatus.isAnswer(e)) {
            return ErrorStatus.codeOf(e).isOutcomeUnknown();
        }
        return switch (e.getStatus().getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, UNKNOWN, INTERNAL, ABORTED, DATA_LOSS -> true;
            default -> false;
        };
    }

    /** True if Muster replied that a retry may succeed. */
    static boolean isWorthRepeating(StatusRuntimeException e) {
        ErrorCode code = ErrorStatus.codeOf(e);
        return ErrorStatus.isAnswer(e)
                && !ErrorStatus.isAccessDenial(e)
                && (code == ErrorCode.UNKNOWN_OUTCOME || code == ErrorCode.OVERLOADED);
    }

    /** True if the address belongs to something other than a Muster node. */
    static boolean isStranger(StatusRuntimeException e) {
        Status status = e.getStatus();
        String description = description(status);
        return switch (status.getCode()) {
            case UNIMPLEMENTED -> true;
            case UNAVAILABLE, UNKNOWN, INTERNAL ->
                description.contains("HTTP") || description.contains("http2") || description.contains("SETTINGS");
            default -> false;
        };
    }

    /**
     * True if the node has ended the handshake because of this client's certificate. TLS does not tell whether it is revoked, has ended, or
     * is from another authority: the JDK sends one alert for all of them.
     */
    static boolean isRefusedCertificate(StatusRuntimeException e) {
        return rootOf(e) instanceof SSLException root
                && String.valueOf(root.getMessage()).matches(CERTIFICATE_ALERT);
    }

    /** Why an address cannot be used, to be printed after "127.0.0.1:9090: ". */
    static String why(StatusRuntimeException e, ManagedChannel channel) {
        if (description(e.getStatus()).startsWith(UNKNOWN_METHOD)) {
            return Stream.of(
                                    NodeServiceGrpc.getDescribeNodeMethod(),
                                    InspectionServiceGrpc.getInspectNodeMethod()) // every node has these
                            .anyMatch(method -> description(e.getStatus()).endsWith(method.getFullMethodName()))
                    ? "a gRPC server, but not a node's listener" + listenerBeside(channel.authority())
                    : "its release does not support this request";
        }
        if (isStranger(e)) {
            return "not a Muster node, or a node's http.listener";
        }
        Throwable root = rootOf(e);
        if (root instanceof UnknownHostException) {
            return "no such host";
        }
        if (root instanceof ConnectException) {
            String message = String.valueOf(root.getMessage());
            return message.contains("refused") ? "connection refused" : message;
        }
        if (isTlsAlert(e)) {
            return "it requires TLS, but this client uses plaintext";
        }
        if (isRefusedCertificate(e)) {
            return "it rejected the client certificate";
        }
        if (root instanceof SSLException || root instanceof CertificateException) {
            return "TLS failed: " + OneLine.of(String.valueOf(root.getMessage()));
        }
        if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return isUnreachable(e, channel)
                    ? "timed out; the node is unreachable, overloaded or hung, or is not a Muster node"
                    : "connected, but not responding";
        }
        return isClosedWithoutResponse(e)
                ? "connection closed without a response; it is not a Muster node, requires TLS, or is stopping"
                : description(e.getStatus());
    }

    private static String listenerBeside(String raftAddress) {
        return HostPort.tryParse(raftAddress)
                .filter(raft -> raft.port() > NodeKeys.LISTENER_PORT_DISTANCE)
                .map(raft -> HostPort.format(raft.host(), raft.port() - NodeKeys.LISTENER_PORT_DISTANCE))
                .map(listener -> " (if this is a Raft port from controller.quorum.voters, try " + listener + ")")
                .orElse("");
    }

    /** True if the node may have rejected plaintext. A TLS listener may close or reset the connection before its alert is read. */
    static boolean mayRequireTls(StatusRuntimeException e) {
        Throwable root = rootOf(e);
        if (root instanceof UnknownHostException
                || root instanceof ConnectException
                || root instanceof SSLException
                || root instanceof CertificateException) {
            return false;
        }
        return isTlsAlert(e) || isClosedWithoutResponse(e) || root instanceof IOException;
    }

    private static boolean isTlsAlert(StatusRuntimeException e) {
        return String.valueOf(rootOf(e).getMessage()).contains(TLS_ALERT);
    }

    private static boolean isClosedWithoutResponse(StatusRuntimeException e) {
        String description = description(e.getStatus());
        return isClosed(e) || description.contains("Network closed") || description.contains("Connection closed");
    }

    /** True if the node's process ended during the call: gRPC then gives UNKNOWN or UNAVAILABLE, whichever it notices first. */
    private static boolean isClosed(StatusRuntimeException e) {
        for (@Nullable Throwable t = e; t != null; t = t.getCause()) {
            if (t instanceof ClosedChannelException) {
                return true;
            }
        }
        return false;
    }

    private static Throwable rootOf(Throwable e) {
        Throwable root = e;
        for (@Nullable Throwable t = e; t != null; t = t.getCause()) {
            root = t;
            if (t instanceof ConnectException
                    || t instanceof UnknownHostException
                    || t instanceof CertificateException) {
                break;
            }
        }
        return root;
    }

    static String description(Status status) {
        String description = status.getDescription();
        return description == null || description.isBlank()
                ? "it failed with " + status.getCode() + " without a message"
                : OneLine.of(description);
    }
}
