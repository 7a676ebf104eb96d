package io.muster.agent.rpc;

import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.muster.client.transport.Channels;
import io.muster.client.transport.SocketPair;
import io.muster.client.transport.StreamFailure;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionServiceGrpc;
import io.muster.rpc.v1.SessionUp;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Session streams over gRPC. The caller decides whom to call, and disconnects each stream, even one that has failed. Thread-safe; events
 * come from gRPC's threads.
 */
public final class SessionClient implements AutoCloseable {
    /** Events of a stream, on gRPC's threads. Must return at once. */
    public interface Events {
        void connected(long stream);

        void disconnected(long stream, String because);

        void received(long stream, SessionDown message);
    }

    private final Channels channels;
    private final Events events;
    private final Map<Long, Stream> streams = new HashMap<>();

    /** The channel on which a farewell was sent. */
    private volatile @Nullable ManagedChannel departing;

    public SessionClient(Channels channels, Events events) {
        this.channels = channels;
        this.events = events;
    }

    /** A new channel for one stream. Its events never block, so they may run on gRPC's own threads. */
    static ManagedChannel open(Channels channels, String endpoint) {
        return channels.to(endpoint)
                .intercept(SocketPair.SEND)
                .executor(Runnable::run)
                .keepAliveTime(Channels.KEEP_ALIVE_S, TimeUnit.SECONDS)
                .keepAliveTimeout(Channels.KEEP_ALIVE_TIMEOUT_S, TimeUnit.SECONDS)
                .build();
    }

    public synchronized void connect(long stream, String endpoint) {
        Stream opened = new Stream(stream, endpoint);
        streams.put(stream, opened);
        opened.open();
    }

    /** Closes the stream. The caller must ignore events that still come from it. */
    public synchronized void disconnect(long stream) {
        Stream open = streams.remove(stream);
        if (open != null) {
            open.end();
        }
    }

    /** Sends up the stream, unless it was disconnected. */
    public synchronized void send(long stream, SessionUp message) {
        Stream open = streams.get(stream);
        if (open != null) {
            open.send(message);
            if (message.hasFarewell()) {
                departing = open.channel;
            }
        }
    }

    /** Runs {@code action} once the stream's send buffer has room. Only one action may wait at a time. */
    public synchronized void whenWritable(long stream, Runnable action) {
        Stream open = streams.get(stream);
        if (open != null) {
            open.onWritable.set(action);
            open.notifyIfWritable();
        }
    }

    @Override
    public synchronized void close() {
        List.copyOf(streams.keySet()).forEach(this::disconnect);
    }

    /**
     * If a farewell was sent, waits until the other side has ended that stream too, and so has read it. gRPC discards the unread
     * messages of a connection that closes, as it does when this process exits.
     */
    public void awaitFarewellRead(Duration timeout) throws InterruptedException {
        ManagedChannel channel = departing;
        if (channel != null) {
            channel.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private final class Stream implements ClientResponseObserver<SessionUp, SessionDown> {
        private final long number;
        private final String endpoint;
        private final AtomicReference<@Nullable Runnable> onWritable = new AtomicReference<>();
        private @Nullable ManagedChannel channel;
        private volatile @Nullable ClientCallStreamObserver<SessionUp> up;
        private volatile boolean announced;

        Stream(long number, String endpoint) {
            this.number = number;
            this.endpoint = endpoint;
        }

        void open() {
            try {
                ManagedChannel opened = SessionClient.open(channels, endpoint);
                channel = opened;
                var unused = SessionServiceGrpc.newStub(opened).session(this);
            } catch (RuntimeException e) {
                events.disconnected(number, "cannot connect to " + endpoint + ": " + e.getMessage());
            }
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<SessionUp> requests) {
            up = requests;
            requests.setOnReadyHandler(() -> {
                if (!announced) {
                    announced = true;
                    events.connected(number);
                }
                notifyIfWritable();
            });
        }

        void notifyIfWritable() {
            ClientCallStreamObserver<SessionUp> requests = up;
            Runnable action = requests != null && requests.isReady() ? onWritable.getAndSet(null) : null;
            if (action != null) {
                action.run();
            }
        }

        void send(SessionUp message) {
            ClientCallStreamObserver<SessionUp> requests = up;
            if (requests == null) {
                return;
            }
            try {
                requests.onNext(message);
            } catch (RuntimeException e) {
                events.disconnected(number, "cannot send to " + endpoint + ": " + e.getMessage());
            }
        }

        @Override
        public void onNext(SessionDown message) {
            events.received(number, message);
        }

        @Override
        public void onError(Throwable failure) {
            events.disconnected(number, StreamFailure.describe(endpoint, failure));
        }

        @Override
        public void onCompleted() {
            events.disconnected(number, endpoint + " closed the session");
        }

        /** Half-closes an open stream, so that the last messages still arrive. Cancels one that is still connecting. */
        void end() {
            ManagedChannel opened = channel;
            ClientCallStreamObserver<SessionUp> requests = up;
            if (opened == null) {
                return;
            }
            if (!announced || requests == null) {
                opened.shutdownNow();
                return;
            }
            try {
                requests.onCompleted();
                opened.shutdown();
            } catch (RuntimeException e) {
                opened.shutdownNow(); // the call has ended already
            }
        }
    }
}
