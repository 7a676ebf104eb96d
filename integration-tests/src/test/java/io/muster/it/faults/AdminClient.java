package io.muster.it.faults;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.muster.client.transport.Channels;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.it.NodeProcess;
import io.muster.it.history.Outcome;
import io.muster.net.HostPort;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import java.net.ConnectException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Calls the controller wherever it is, and says honestly what it knows of the outcome: a call that may have reached a
 * controller and was not answered is unknown, even if a later attempt was refused. Not thread-safe.
 */
final class AdminClient implements AutoCloseable {
    private static final int ATTEMPTS_MAX = 6;
    private static final long ATTEMPT_MS = 1_500;
    private static final long OVERLOADED_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Without it, the clients take the processors from the voters that are starting or electing. */
    private static final long NO_CONTROLLER_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * How a call ended.
     *
     * @param reply null unless OK
     * @param reached false if no controller examined the request: none led, had room for it, or granted access
     * @param defect what a controller called a defect of its own; empty if none did
     */
    record Answer<R>(Outcome outcome, @Nullable R reply, boolean reached, String defect) {}

    private final List<ManagedChannel> channels;
    private final Random random;
    private int preferred;

    AdminClient(List<NodeProcess> voters, Channels connecting, Random random) {
        this(
                voters.stream()
                        .map(voter -> connecting
                                .to(HostPort.format(voter.host(), voter.rpcPort()))
                                .build())
                        .toList(),
                random);
    }

    AdminClient(List<ManagedChannel> channels, Random random) {
        this.channels = channels;
        this.random = random;
    }

    /** Tries one voter after the other. Of calls whose outcome is open, every second is tried again. */
    <R> Answer<R> call(Function<AdminServiceBlockingStub, R> call) {
        boolean open = false;
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            ManagedChannel channel = channels.get(preferred);
            try {
                R reply = call.apply(
                        AdminServiceGrpc.newBlockingStub(channel).withDeadlineAfter(ATTEMPT_MS, TimeUnit.MILLISECONDS));
                return new Answer<>(Outcome.OK, reply, true, "");
            } catch (StatusRuntimeException e) {
                ErrorCode code = ErrorStatus.isAnswer(e) ? ErrorStatus.codeOf(e) : null;
                if (code == ErrorCode.INTERNAL) {
                    return new Answer<>(Outcome.UNKNOWN, null, true, String.valueOf(e.getMessage()));
                }
                if (code == ErrorCode.OVERLOADED) {
                    // it was not looked at, so this says nothing of it, nor of an earlier time that it was asked for
                    LockSupport.parkNanos(OVERLOADED_PAUSE_NANOS);
                    continue;
                }
                if (code != null && code.isRefusal()) {
                    // Access is checked before the request id. A step of the wall clock can invalidate a certificate.
                    boolean examined = open || !ErrorStatus.isAccessDenial(e);
                    return new Answer<>(open ? Outcome.UNKNOWN : Outcome.REFUSED, null, examined, "");
                }
                boolean reached = code != ErrorCode.NOT_CONTROLLER && !neverConnected(e);
                if (reached && random.nextBoolean()) {
                    return new Answer<>(Outcome.UNKNOWN, null, true, "");
                }
                open |= reached;
                channel.resetConnectBackoff();
                preferred = (preferred + 1) % channels.size();
            }
        }
        LockSupport.parkNanos(NO_CONTROLLER_PAUSE_NANOS);
        return new Answer<>(open ? Outcome.UNKNOWN : Outcome.REFUSED, null, open, "");
    }

    private static boolean neverConnected(StatusRuntimeException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
