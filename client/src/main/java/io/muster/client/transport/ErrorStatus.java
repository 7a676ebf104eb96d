package io.muster.client.transport;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.HostPort;
import io.muster.text.OneLine;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts Muster's errors to gRPC statuses and back. The trailers contain the exact error code, because several codes
 * share a status. Stateless.
 */
public final class ErrorStatus {
    /** The {@link ErrorCode}'s name. */
    private static final Metadata.Key<String> CODE =
            Metadata.Key.of("muster-error-code", Metadata.ASCII_STRING_MARSHALLER);
    /** The controller's address, "host:port"; sent by a node that is not the controller but knows it. */
    private static final Metadata.Key<String> CONTROLLER =
            Metadata.Key.of("muster-controller", Metadata.ASCII_STRING_MARSHALLER);
    /** Present if the only obstacle to a request is that too few brokers are eligible. */
    private static final Metadata.Key<String> BROKER_SHORTAGE =
            Metadata.Key.of("muster-broker-shortage", Metadata.ASCII_STRING_MARSHALLER);

    /** Marks a denial by its text and not by a trailer, because released nodes send this text for a certificate. */
    private static final String ACCESS_DENIED = "Access denied: ";

    /** A client resets a call whose trailers exceed 8 KB, and then cannot tell that its request was rejected. */
    private static final int DESCRIPTION_BYTES_MAX = 6_000;

    /** Fits even if each character takes nine bytes. */
    private static final int ABBREVIATED_CHARS = 600;

    private ErrorStatus() {}

    /**
     * Converts an error for the caller.
     *
     * @param controller the controller's address; empty if unknown
     */
    public static StatusRuntimeException of(MusterException error, String controller) {
        Metadata trailers = new Metadata();
        trailers.put(CODE, error.code().name());
        if (error.code() == ErrorCode.NOT_CONTROLLER && !controller.isEmpty()) {
            trailers.put(CONTROLLER, controller);
        }
        return status(error.code()).withDescription(description(error)).asRuntimeException(trailers);
    }

    /** Converts a refusal that more brokers would resolve. Its code stays the same; a trailer marks it. */
    public static StatusRuntimeException ofBrokerShortage(MusterException refusal) {
        StatusRuntimeException status = of(refusal, "");
        Objects.requireNonNull(status.getTrailers()).put(BROKER_SHORTAGE, "true");
        return status;
    }

    /** True if a call failed with a reply made by {@link #ofBrokerShortage}. */
    public static boolean isBrokerShortage(MusterException failure) {
        return failure.getCause() instanceof StatusRuntimeException reply && trailer(reply, BROKER_SHORTAGE) != null;
    }

    /** The message of a denial that precedes the lookup of the request id, and that an earlier attempt may have passed. */
    public static String accessDenial(String problem) {
        return ACCESS_DENIED + problem;
    }

    /** True if the reply has a message made by {@link #accessDenial}. */
    public static boolean isAccessDenial(StatusRuntimeException reply) {
        return String.valueOf(reply.getStatus().getDescription()).startsWith(ACCESS_DENIED);
    }

    private static String description(MusterException error) {
        String text = String.valueOf(error.getMessage());
        // gRPC percent-encodes all but printable ASCII
        long bytes = text.chars()
                .mapToLong(c -> c >= ' ' && c < '~' && c != '%' ? 1 : 9)
                .sum();
        return bytes <= DESCRIPTION_BYTES_MAX ? text : OneLine.abbreviate(text, ABBREVIATED_CHARS);
    }

    private static Status status(ErrorCode code) {
        return switch (code) {
            case INVALID_ARGUMENT -> Status.INVALID_ARGUMENT;
            case NOT_FOUND -> Status.NOT_FOUND;
            case ALREADY_EXISTS -> Status.ALREADY_EXISTS;
            case PERMISSION_DENIED -> Status.PERMISSION_DENIED;
            case FAILED_PRECONDITION, NOT_CONTROLLER -> Status.FAILED_PRECONDITION;
            case OVERLOADED -> Status.RESOURCE_EXHAUSTED;
            case UNKNOWN_OUTCOME -> Status.UNKNOWN;
            case TIMED_OUT -> Status.DEADLINE_EXCEEDED;
            case UNAVAILABLE -> Status.UNAVAILABLE;
            case STALE_EPOCH -> Status.ABORTED;
            case CORRUPT -> Status.DATA_LOSS;
            case INTERNAL -> Status.INTERNAL;
        };
    }

    /**
     * True if the error comes from Muster, with its own code and message; false for an error from gRPC or another
     * program.
     */
    public static boolean isAnswer(StatusRuntimeException failure) {
        return trailer(failure, CODE) != null;
    }

    /** The error code. If the error is not from Muster, the code that is closest to the gRPC status. */
    public static ErrorCode codeOf(StatusRuntimeException failure) {
        return codeNamed(trailer(failure, CODE)).orElseGet(() -> closestCode(failure));
    }

    /** Empty for a code of a newer version. */
    public static Optional<ErrorCode> codeNamed(@Nullable String name) {
        return Arrays.stream(ErrorCode.values())
                .filter(code -> code.name().equals(name))
                .findFirst();
    }

    private static ErrorCode closestCode(StatusRuntimeException failure) {
        return switch (failure.getStatus().getCode()) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> ErrorCode.INVALID_ARGUMENT;
            case NOT_FOUND -> ErrorCode.NOT_FOUND;
            case ALREADY_EXISTS -> ErrorCode.ALREADY_EXISTS;
            case PERMISSION_DENIED, UNAUTHENTICATED -> ErrorCode.PERMISSION_DENIED;
            case RESOURCE_EXHAUSTED -> ErrorCode.OVERLOADED;
            case DEADLINE_EXCEEDED, CANCELLED -> ErrorCode.TIMED_OUT;
            case UNAVAILABLE -> ErrorCode.UNAVAILABLE;
            case DATA_LOSS -> ErrorCode.CORRUPT;
            default -> ErrorCode.FAILED_PRECONDITION;
        };
    }

    /** The controller's address according to the node that refused the call; empty if it named none. */
    public static Optional<HostPort> controllerOf(StatusRuntimeException failure) {
        String address = trailer(failure, CONTROLLER);
        try {
            return address == null || address.isBlank() ? Optional.empty() : Optional.of(HostPort.parse(address));
        } catch (IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    private static @Nullable String trailer(StatusRuntimeException failure, Metadata.Key<String> key) {
        Metadata trailers = failure.getTrailers();
        return trailers == null ? null : trailers.get(key);
    }
}
