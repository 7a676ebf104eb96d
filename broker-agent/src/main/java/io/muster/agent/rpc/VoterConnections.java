package io.muster.agent.rpc;

import io.muster.client.transport.Channels;
import io.muster.rpc.v1.ControllerNotice;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.WatchControllerRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link LeaseCall} and a {@link ControllerWatch} open to every voter. The two kinds are tracked apart, because two connections
 * to one name may reach different voters. A lease stream that turns out to reach this node's own voter is replaced by direct calls.
 * Thread-safe.
 */
public final class VoterConnections implements AutoCloseable {
    /** A longer gap between two calls of {@link #maintain} was a pause of this process, and is no silence of a voter. */
    private static final long STEP_NS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private record Sent(LeaseRequest request, long atNs) {}

    private final Channels channels;
    private final Channels leaseChannels;
    private final @Nullable OwnVoter ownVoter;
    private final Set<String> ownEndpoints = new HashSet<>();
    private final ReconnectThrottle throttle;
    private final WatchControllerRequest broker;
    private final ObjLongConsumer<String> onController;
    private final Consumer<LeasePromise> onAnswer;
    private final KnownVoters voters;
    private final RandomGenerator random = new SplittableRandom();
    private final Map<String, ReconnectingStream<ControllerWatch>> watches = new HashMap<>();
    private final Map<String, ReconnectingStream<LeaseCall>> leases = new ConcurrentHashMap<>();
    private final Runnable endRenewal;

    private volatile @Nullable Sent newest;
    private volatile Runnable onNews = () -> {};

    /** The calls of all streams, if each stream was settled at the last {@link #maintain}; otherwise empty. */
    private volatile List<VoterCall<?, ?>> settled = List.of();

    /** From the last promise; 0 before the first. */
    private volatile long leaseMs;

    private final AtomicBoolean endsBackoff = new AtomicBoolean();

    private long maintainedNs;
    private boolean closed;

    /**
     * Both callbacks run on gRPC's threads and must return at once.
     *
     * @param ownVoter null if this node has no voter
     * @param onController gets the endpoint and the epoch of a voter that says that it is the controller
     * @param onAnswer gets each voter's answers to {@link #requestLease}
     */
    public VoterConnections(
            Channels channels,
            @Nullable OwnVoter ownVoter,
            ReconnectThrottle throttle,
            WatchControllerRequest broker,
            KnownVoters voters,
            ObjLongConsumer<String> onController,
            Consumer<LeasePromise> onAnswer) {
        this.channels = channels;
        this.leaseChannels = channels.forLeases();
        this.ownVoter = ownVoter;
        this.throttle = throttle;
        this.broker = broker;
        this.voters = voters;
        this.onController = onController;
        this.onAnswer = onAnswer;
        this.endRenewal = channels.onChange(this::renewCertificates);
    }

    /** Sends the request to every voter. Takes no lock. */
    public void requestLease(LeaseRequest request) {
        newest = new Sent(request, System.nanoTime());
        leases.values().forEach(stream -> stream.calls().forEach(LeaseCall::sendNewest));
    }

    /** A request that has waited for a connection must not understate the age of the lease. */
    private @Nullable LeaseRequest newestRequest() {
        Sent sent = newest;
        if (sent == null) {
            return null;
        }
        LeaseRequest request = sent.request();
        long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sent.atNs());
        return waitedMs > 0 && request.hasLeaseAgeMs()
                ? request.toBuilder()
                        .setLeaseAgeMs(request.getLeaseAgeMs() + waitedMs)
                        .build()
                : request;
    }

    private void answered(LeasePromise answer) {
        if (answer.getLeaseMs() > 0) {
            leaseMs = answer.getLeaseMs();
        }
        onAnswer.accept(answer);
    }

    /** {@code listener} hears of each event after which {@link #maintain} is needed. It must return at once. */
    public void onNews(Runnable listener) {
        onNews = listener;
    }

    private void tellNews() {
        onNews.run();
    }

    /** Makes the next {@link #maintain} dial the voters that were down, whatever their backoff. Takes no lock. */
    public void retryNow() {
        endsBackoff.set(true);
    }

    /** True if every stream works and has answered, so {@link #maintain} is not needed until there is news. Takes no lock. */
    public boolean isIdle() {
        List<VoterCall<?, ?>> calls = settled;
        for (VoterCall<?, ?> call : calls) {
            if (!call.isIdle()) {
                return false;
            }
        }
        return !calls.isEmpty();
    }

    /** Replaces the streams that have ended or are silent, and follows changes of the voters. Call it five times a second unless {@link #isIdle}. */
    public synchronized void maintain(long nowNs) {
        if (closed) {
            return;
        }
        long stepNs = Math.clamp(nowNs - maintainedNs, 0, STEP_NS_MAX);
        maintainedNs = nowNs;
        leases.values().forEach(stream -> stream.elapse(stepNs, nowNs));
        voters.update(readWatches(stepNs, nowNs), stepNs);
        follow(leases, leaseChannels, this::newLeaseCall);
        follow(watches, channels, endpoint -> new ControllerWatch(endpoint, broker, onController, this::tellNews));
        leases.forEach((endpoint, stream) -> {
            if (ownVoter != null && stream.voterId() == broker.getBrokerId() && ownEndpoints.add(endpoint)) {
                stream.renew();
            }
        });
        boolean retries = endsBackoff.getAndSet(false);
        if (retries) {
            leases.values().forEach(ReconnectingStream::retryNow);
            watches.values().forEach(ReconnectingStream::retryNow);
        }
        long timeoutNs = leaseTimeoutNs(stepNs);
        leases.values().forEach(stream -> stream.connectIfDue(timeoutNs, nowNs));
        watches.forEach((endpoint, watch) -> {
            ReconnectingStream<LeaseCall> lease = leases.get(endpoint);
            if (lease != null && lease.isDown() && !retries) {
                watch.retryNow(); // one stream is enough to poll a voter that is down; this one follows it
            } else {
                watch.connectIfDue(ReconnectingStream.TIMEOUT_NS, nowNs);
            }
        });
        settled = voters.isSettled() ? settledCalls() : List.of();
    }

    private LeaseCall newLeaseCall(String endpoint) {
        return new LeaseCall(
                endpoint,
                ownVoter != null && ownEndpoints.contains(endpoint) ? ownVoter.leases() : null,
                broker.getClusterId(),
                this::newestRequest,
                this::answered,
                this::tellNews);
    }

    private List<VoterCall<?, ?>> settledCalls() {
        List<VoterCall<?, ?>> calls = new ArrayList<>();
        List<ReconnectingStream<?>> streams = new ArrayList<>(leases.values());
        streams.addAll(watches.values());
        for (ReconnectingStream<?> stream : streams) {
            if (!stream.isSettled(STEP_NS_MAX)) {
                return List.of();
            }
            calls.addAll(stream.calls());
        }
        return calls;
    }

    private List<ControllerNotice> readWatches(long stepNs, long nowNs) {
        List<ControllerNotice> notices = new ArrayList<>();
        watches.forEach((endpoint, watch) -> {
            boolean wasLost = watch.voterId() < 0;
            watch.elapse(stepNs, nowNs);
            ReconnectingStream<LeaseCall> lease = leases.get(endpoint);
            if (wasLost && watch.voterId() >= 0 && lease != null) {
                lease.retryNow(); // the voter may have been upgraded
            }
            watch.calls().forEach(call -> notices.add(call.notice()));
        });
        return notices;
    }

    private <C extends VoterCall<?, ?>> void follow(
            Map<String, ReconnectingStream<C>> streams, Channels via, Function<String, C> newCall) {
        Set<String> wanted = voters.wanted(endpoint -> {
            ReconnectingStream<C> stream = streams.get(endpoint);
            return stream == null ? -1 : stream.voterId();
        });
        if (wanted.equals(streams.keySet())) {
            return;
        }
        streams.forEach((endpoint, stream) -> {
            if (!wanted.contains(endpoint)) {
                stream.close();
            }
        });
        streams.keySet().retainAll(wanted);
        for (String endpoint : wanted) {
            streams.computeIfAbsent(
                    endpoint, at -> new ReconnectingStream<>(at, via, throttle, () -> newCall.apply(at), random));
        }
    }

    /** Short only if the lease is at risk. A voter that pauses must not get a handshake from every broker. */
    private long leaseTimeoutNs(long stepNs) {
        Set<Integer> responding = new HashSet<>();
        for (ReconnectingStream<LeaseCall> stream : leases.values()) {
            for (LeaseCall call : stream.calls()) {
                if (call.isConnected() && call.silentNs() <= stepNs) {
                    responding.add(call.voterId());
                }
            }
        }
        return leaseMs == 0 || 2 * responding.size() > leases.size()
                ? ReconnectingStream.TIMEOUT_NS
                : TimeUnit.MILLISECONDS.toNanos(leaseMs) / 5 * 2;
    }

    /** Otherwise all voters would end the lease streams at the same moment, when the old certificate expires or is revoked. */
    private synchronized void renewCertificates() {
        leases.values().forEach(ReconnectingStream::renew);
        tellNews();
    }

    @Override
    public void close() {
        endRenewal.run();
        synchronized (this) {
            closed = true;
            leases.values().forEach(ReconnectingStream::close);
            watches.values().forEach(ReconnectingStream::close);
        }
    }
}
