package io.muster.controller.lease;

import io.muster.metadata.image.Leases;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.log.VoterView;
import io.muster.rpc.v1.BrokerPromise;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.PromiseReport;
import io.muster.rpc.v1.VoterSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One voter's promises, whether or not it leads (ADR 12, rules 1 to 4). They exist only in memory. Thread-safe; never blocks.
 *
 * <p>{@link #uncovered} and {@link #granted} take no lock, because an application's thread calls them for health checks and metrics.
 */
public final class Promises {
    private static final long MS = 1_000_000;

    private final Supplier<Optional<VoterView>> views;
    private final LongSupplier term;
    private final LongSupplier nanoClock;

    /** Only brokers of the image have an entry. */
    private final Map<Integer, Holder> holders = new ConcurrentHashMap<>();

    private final DataStamps dataStamps = new DataStamps();

    /** The last request of each stream, if it was refused. */
    private final Map<Stream, LeaseRequest> refused = new LinkedHashMap<>();

    private final Set<Stream> streams = new LinkedHashSet<>();
    private boolean isExiting;

    /** The view of the last call, and the answer that it gives. */
    private @Nullable VoterView seen;

    private LeasePromise template = LeasePromise.getDefaultInstance();

    /** The end of the promise to every broker that covers the leases which this process may not know of. */
    private long assumedEndNs;

    private long listeningSinceNs;
    private long lastReportNs;
    private final LongAdder granted = new LongAdder();

    /** One broker epoch. */
    private static final class Holder {
        final long epoch;
        volatile long heardNs;
        volatile long promiseEndNs;
        /** It makes last saves if the quorum ends, and has not reported them as done. */
        boolean owesSaves;

        OptionalLong renewedNs = OptionalLong.empty();

        Holder(long epoch, long nowNs) {
            this.epoch = epoch;
            this.heardNs = nowNs;
            this.promiseEndNs = nowNs;
        }
    }

    /**
     * @param views empty while this voter must neither promise nor report
     * @param term its current Raft term
     */
    public Promises(Supplier<Optional<VoterView>> views, LongSupplier term, LongSupplier nanoClock) {
        this.term = term;
        this.views = views;
        this.nanoClock = nanoClock;
        this.assumedEndNs = nanoClock.getAsLong();
        this.listeningSinceNs = assumedEndNs;
        this.lastReportNs = assumedEndNs;
    }

    /** One broker's stream of requests. */
    public final class Stream {
        private final Consumer<LeasePromise> sink;

        private Stream(Consumer<LeasePromise> sink) {
            this.sink = sink;
        }

        public void onRequest(LeaseRequest request) {
            sink.accept(answer(this, request));
        }

        public void close() {
            synchronized (Promises.this) {
                refused.remove(this);
                streams.remove(this);
            }
        }
    }

    /** @param sink gets the answers, possibly from two threads at once; must not block */
    public synchronized Stream open(Consumer<LeasePromise> sink) {
        Stream stream = new Stream(sink);
        streams.add(stream);
        return stream;
    }

    /** Tells the brokers that this voter exits. Those whose lease depends on it then release their partitions, and save. */
    public void announceExit() {
        LeasePromise notice;
        List<Stream> open;
        synchronized (this) {
            isExiting = true;
            notice = template.toBuilder().clearLeaseMs().setExiting(true).build();
            open = List.copyOf(streams);
        }
        open.forEach(stream -> stream.sink.accept(notice));
    }

    /** The running brokers with partitions that have not finished their last saves. */
    public synchronized List<Integer> owingSaves(MetadataImage image) {
        long nowNs = nanoClock.getAsLong();
        return holders.entrySet().stream()
                .filter(entry -> entry.getValue().owesSaves && entry.getValue().promiseEndNs - nowNs > 0)
                .map(Map.Entry::getKey)
                .filter(broker -> !image.hasNothing(broker))
                .sorted()
                .toList();
    }

    private synchronized LeasePromise answer(Stream stream, LeaseRequest request) {
        VoterView view = currentView();
        long nowNs = nanoClock.getAsLong();
        Holder holder = view == null ? null : holder(view.image(), request, nowNs);
        if (holder != null) {
            holder.heardNs = nowNs;
            holder.owesSaves = request.hasHasReleased() && !request.getHasReleased();
            dataStamps.add(new DataStamps.Stamp(request.getBrokerId(), holder.epoch, request.getDataStamp()));
            if (request.hasLeaseAgeMs() && request.getLeaseAgeMs() >= 0) {
                holder.renewedNs = OptionalLong.of(nowNs - request.getLeaseAgeMs() * MS);
            }
        }
        LeasePromise promise = view == null ? null : promise(view.image(), request, nowNs);
        if (promise != null) {
            refused.remove(stream);
            return promise;
        }
        refused.put(stream, request);
        return LeasePromise.newBuilder().setSequence(request.getSequence()).build();
    }

    private @Nullable Holder holder(MetadataImage image, LeaseRequest request, long nowNs) {
        Broker broker = image.broker(request.getBrokerId()).orElse(null);
        if (broker == null
                || broker.epoch() != request.getBrokerEpoch()
                || !broker.incarnation().equals(request.getIncarnation())) {
            return null;
        }
        Holder holder = holders.get(broker.id());
        if (holder == null || holder.epoch != broker.epoch()) {
            holder = new Holder(broker.epoch(), nowNs);
            holders.put(broker.id(), holder);
        }
        return holder;
    }

    private @Nullable LeasePromise promise(MetadataImage image, LeaseRequest request, long nowNs) {
        Leases leases = image.leases();
        Holder holder = holder(image, request, nowNs);
        if (holder == null
                || !leases.areRenewedByMajority()
                || leases.withdrawal(image.broker(request.getBrokerId()).orElseThrow())
                        .isPresent()) {
            return null;
        }
        holder.promiseEndNs =
                nowNs + Math.max(holder.promiseEndNs - nowNs, leases.terms().getPromiseMs() * MS);
        granted.increment();
        return template.toBuilder()
                .setSequence(request.getSequence())
                .setExiting(isExiting)
                .build();
    }

    /** Answers the refused requests that the image now allows, so that an unfenced broker need not wait for its next request. */
    public void onLeasesChanged() {
        grantRefused().forEach((stream, promise) -> stream.sink.accept(promise));
    }

    private synchronized Map<Stream, LeasePromise> grantRefused() {
        Map<Stream, LeasePromise> answers = new LinkedHashMap<>();
        VoterView view = currentView();
        if (view != null) {
            MetadataImage image = view.image();
            long nowNs = nanoClock.getAsLong();
            refused.forEach((stream, request) -> {
                LeasePromise promise = promise(image, request, nowNs);
                if (promise != null) {
                    answers.put(stream, promise);
                }
            });
            answers.keySet().forEach(refused::remove);
        }
        return answers;
    }

    /** When the last request of that broker epoch arrived. Takes no lock. */
    public OptionalLong heardNs(int broker, long epoch) {
        Holder holder = holders.get(broker);
        return holder != null && holder.epoch == epoch ? OptionalLong.of(holder.heardNs) : OptionalLong.empty();
    }

    /** The brokers that may hold a lease and have no promise from this voter. They would lose it if another voter stopped. */
    public List<Integer> uncovered(MetadataImage image) {
        long nowNs = nanoClock.getAsLong();
        List<Integer> uncovered = new ArrayList<>();
        for (Broker broker : image.brokers()) {
            Holder holder = holders.get(broker.id());
            boolean isCovered = holder != null && holder.epoch == broker.epoch() && holder.promiseEndNs - nowNs > 0;
            if (!isCovered
                    && !broker.isFenced()
                    && image.leases().areRenewedByMajority()
                    && image.leases().withdrawal(broker).isEmpty()) {
                uncovered.add(broker.id());
            }
        }
        return uncovered;
    }

    /** Which brokers this voter hears, and when its promises end. */
    public synchronized PromiseReport report() {
        return buildReport(false);
    }

    /** For the simulator: a report with the end of every promise, also without a withdrawal. It changes no state. */
    public synchronized PromiseReport preview() {
        Promises copy = new Promises(views, term, nanoClock);
        copy.holders.putAll(holders);
        copy.seen = seen;
        copy.template = template;
        copy.assumedEndNs = assumedEndNs;
        return copy.buildReport(true);
    }

    private PromiseReport buildReport(boolean showsAllEnds) {
        VoterView view = currentView();
        if (view == null) {
            return PromiseReport.getDefaultInstance();
        }
        long nowNs = nanoClock.getAsLong();
        MetadataImage image = view.image();
        if (nowNs - lastReportNs > image.longestSessionTimeoutMs() * MS) {
            listeningSinceNs = nowNs; // this voter may have been paused or isolated
        }
        lastReportNs = nowNs;
        holders.keySet().removeIf(id -> image.broker(id).isEmpty());
        PromiseReport.Builder report = PromiseReport.newBuilder()
                .setRaftId(view.raftId())
                .setVoterId(view.nodeId())
                .setTerm(term.getAsLong())
                .setLogId(image.logId())
                .setAppliedOffset(image.nextOffset())
                .setVoters(template.getVoterSets(0))
                .setVotersVersion(view.votersVersion())
                .setDurable(view.isDurable())
                .setListeningMs((nowNs - listeningSinceNs) / MS);
        long longestMs = leftMs(assumedEndNs, nowNs);
        for (Holder holder : holders.values()) {
            longestMs = Math.max(longestMs, leftMs(holder.promiseEndNs, nowNs));
        }
        image.brokers().forEach(broker -> report.addBrokers(describe(broker, image.leases(), showsAllEnds, nowNs)));
        return report.setLongestPromiseMs(longestMs).build();
    }

    private BrokerPromise.Builder describe(Broker broker, Leases leases, boolean showsEnd, long nowNs) {
        BrokerPromise.Builder row =
                BrokerPromise.newBuilder().setBrokerId(broker.id()).setBrokerEpoch(broker.epoch());
        long leftMs = leftMs(assumedEndNs, nowNs);
        Holder holder = holders.get(broker.id());
        if (holder != null && holder.epoch == broker.epoch()) {
            leftMs = Math.max(leftMs, leftMs(holder.promiseEndNs, nowNs));
            row.setSilenceMs((nowNs - holder.heardNs) / MS);
            holder.renewedNs.ifPresent(atNs -> row.setLeaseAgeMs((nowNs - atNs) / MS));
        }
        OptionalLong withdrawal = leases.withdrawal(broker);
        withdrawal.ifPresent(row::setWithdrawalOffset);
        return showsEnd || withdrawal.isPresent() ? row.setPromiseLeftMs(leftMs) : row;
    }

    /** Rounds up. */
    private static long leftMs(long endNs, long nowNs) {
        return Math.max(0, endNs - nowNs + MS - 1) / MS;
    }

    /** Read under the lock, so that no promise rests on an older view than a report that preceded it. */
    private @Nullable VoterView currentView() {
        VoterView view = views.get().orElse(null);
        VoterView last = seen;
        if (view == null || view.equals(last)) {
            return view;
        }
        long nowNs = nanoClock.getAsLong();
        MetadataImage image = view.image();
        if (last == null || !last.image().leases().areRenewedByMajority()) {
            listeningSinceNs = nowNs;
        }
        if (last == null
                || !last.image().leases().areRenewedByMajority()
                || last.transitions() != view.transitions()
                || !last.raftId().equals(view.raftId())) {
            assumedEndNs = nowNs + Math.max(assumedEndNs - nowNs, image.longestSessionTimeoutMs() * MS);
        }
        LeasePromise.Builder answer = LeasePromise.newBuilder()
                .setLeaseMs(image.leases().terms().getLeaseMs())
                .setRaftId(view.raftId())
                .setVoterId(view.nodeId())
                .setLogId(image.logId())
                .setAppliedOffset(image.nextOffset());
        view.voterSets()
                .forEach(ids -> answer.addVoterSets(VoterSet.newBuilder().addAllRaftIds(ids)));
        template = answer.build();
        seen = view;
        return view;
    }

    /** The stamps that came with the requests. */
    public DataStamps dataStamps() {
        return dataStamps;
    }

    /** The number of promises since the start of the process. */
    public long granted() {
        return granted.sum();
    }
}
