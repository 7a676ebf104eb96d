package io.muster.controller.session;

import com.google.protobuf.MessageLite;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.balance.ReportLoads;
import io.muster.controller.decide.handover.ChangeReadySets;
import io.muster.controller.decide.handover.ElectByPosition;
import io.muster.controller.decide.handover.ReportLostReplicas;
import io.muster.controller.decide.handover.ReportReady;
import io.muster.controller.decide.handover.ReportReleased;
import io.muster.controller.decide.handover.ReportWritten;
import io.muster.controller.decide.resource.EnterElection;
import io.muster.controller.decide.resource.LeaveElections;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.decide.suspicion.ReportLeads;
import io.muster.controller.submit.Errors;
import io.muster.controller.submit.Submitter;
import io.muster.error.ErrorCode;
import io.muster.logging.SafeLogger;
import io.muster.rpc.v1.EntryRef;
import io.muster.rpc.v1.EntryRefusal;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LeadReport;
import io.muster.rpc.v1.LossesRecorded;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A broker's progress reports, brought to the controller in order and not lost: one that fails for a passing reason is
 * brought again with the next heartbeat. What comes while one is under way is brought together. Thread-safe.
 */
final class ReportQueue {
    private static final SafeLogger LOG = SafeLogger.of(ReportQueue.class);
    /** Reports that may wait; a broker that has more is refused. */
    static final int MAX_WAITING = 10_000;
    /** Their bytes; one that comes while none waits may be larger. */
    static final long MAX_WAITING_BYTES = 8L << 20;

    private final int broker;
    private final long epoch;
    private final Supplier<Parking> parking;
    private final Submitter submitter;
    private final ReportBudget budget;
    private final Consumer<EntryRefusal> refusals;
    private final Deque<Report> waiting = new ArrayDeque<>();
    private @Nullable Report underWay;
    /** A release or a leave that is under way beside a report that can wait. */
    private @Nullable Report overtaking;

    /** Of those that wait or are under way. */
    private long bytes;

    private boolean closed;
    private volatile @Nullable LossesRecorded lossesRecorded;

    /** @param bytes as they came */
    private record Report(Command<?> command, long bytes) {}

    /** @param refusals gets the entries that were refused */
    ReportQueue(
            int broker,
            long epoch,
            Supplier<Parking> parking,
            Submitter submitter,
            ReportBudget budget,
            Consumer<EntryRefusal> refusals) {
        this.refusals = refusals;
        this.broker = broker;
        this.epoch = epoch;
        this.parking = parking;
        this.submitter = submitter;
        this.budget = budget;
    }

    /** Queues the reports of a heartbeat, and the elections that its positions make due. Returns false if too many reports wait. */
    boolean add(Heartbeat heartbeat, List<ReplicaPosition> candidates) {
        List<PartitionRefs> ready = heartbeat.getBecameReadyList();
        List<PartitionRefs> unready = heartbeat.getBecameUnreadyList();
        List<LeadReport> failed = heartbeat.getFailedLeadsList();
        List<LeadReport> led = heartbeat.getLedList();
        return add(heartbeat.getLostReplicasList(), lost -> new ReportLostReplicas(broker, epoch, lost))
                && add(heartbeat.getWrittenList(), written -> new ReportWritten(broker, epoch, written))
                && add(heartbeat.getReadyChangesList(), changes -> new ChangeReadySets(broker, epoch, changes))
                && add(candidates, ElectByPosition::new)
                && ((ready.isEmpty() && unready.isEmpty())
                        || add(new ReportReady(broker, epoch, ready, unready), size(ready) + size(unready)))
                // Before the releases, which a broker reports without waiting for the revoke of an election that it
                // left.
                && add(heartbeat.getLeftElectionsList(), left -> new LeaveElections(broker, epoch, left))
                && add(heartbeat.getReleasedList(), released -> new ReportReleased(broker, epoch, released))
                && heartbeat.getEnteredElectionsList().stream()
                        .allMatch(entry -> add(new EnterElection(broker, epoch, entry), entry.getSerializedSize()))
                && ((failed.isEmpty() && led.isEmpty())
                        || add(new ReportLeads(broker, epoch, failed, led, parking.get()), size(failed) + size(led)))
                && add(heartbeat.getLoadsList(), loads -> new ReportLoads(broker, epoch, loads));
    }

    private <T extends MessageLite> boolean add(List<T> parts, Function<List<T>, Command<?>> command) {
        return parts.isEmpty() || add(command.apply(parts), size(parts));
    }

    /** Null until the first report of lost replicas is committed. */
    @Nullable
    LossesRecorded lossesRecorded() {
        return lossesRecorded;
    }

    private static long size(List<? extends MessageLite> parts) {
        return parts.stream().mapToLong(MessageLite::getSerializedSize).sum();
    }

    private synchronized boolean add(Command<?> report, long size) {
        boolean isFirst = bytes == 0;
        boolean fits = waiting.size() < MAX_WAITING && bytes + size <= MAX_WAITING_BYTES && budget.hasRoom();
        if (closed || !(isFirst || fits)) {
            return false;
        }
        waiting.addLast(new Report(report, size));
        bytes += size;
        budget.take(size);
        return true;
    }

    /** The session is over: what waits is dropped, its broker brings it again with the next one. */
    synchronized void close() {
        closed = true;
        waiting.clear();
        budget.giveBack(bytes);
        bytes = 0;
    }

    synchronized boolean isEmpty() {
        return waiting.isEmpty() && underWay == null && overtaking == null;
    }

    /** Brings what waits, if its turn has come. */
    void bring() {
        start(takeNext());
        start(takeOvertaking());
    }

    private void start(@Nullable Report report) {
        if (report != null) {
            submit(report.command()).whenComplete((done, error) -> arrived(report, error));
        }
    }

    private synchronized @Nullable Report takeNext() {
        if (underWay != null || overtaking != null || waiting.isEmpty()) {
            return null;
        }
        underWay = merged();
        return underWay;
    }

    /** A busy controller postpones reports that can wait for seconds. A hand-over must not wait with them. */
    private synchronized @Nullable Report takeOvertaking() {
        Report ahead = underWay == null ? waiting.peekFirst() : underWay;
        if (overtaking != null || ahead == null || !ahead.command().canWait()) {
            return null;
        }
        Deque<Report> patient = new ArrayDeque<>();
        while (!waiting.isEmpty() && waiting.getFirst().command().canWait()) {
            patient.addFirst(waiting.removeFirst());
        }
        Command<?> urgent = waiting.isEmpty() ? null : waiting.getFirst().command();
        if (urgent instanceof ReportReleased || urgent instanceof LeaveElections) {
            overtaking = merged();
        }
        patient.forEach(waiting::addFirst);
        return overtaking;
    }

    private CompletionStage<?> submit(Command<?> command) {
        if (command instanceof ChangeReadySets changes) {
            return submitter.submit(changes).thenAccept(this::logMalformed);
        }
        if (command instanceof ReportLostReplicas report) {
            long reportId = report.lost().getLast().getReportId();
            return submitter
                    .submit(report)
                    .thenAccept(offset -> lossesRecorded = LossesRecorded.newBuilder()
                            .setReportId(reportId)
                            .setOffset(offset)
                            .build());
        }
        if (command instanceof EnterElection enter) {
            return submitter.submit(enter).thenAccept(refusal -> {
                if (!refusal.isEmpty()) {
                    refusals.accept(EntryRefusal.newBuilder()
                            .setEntry(enter.entry())
                            .setMessage(refusal)
                            .build());
                }
            });
        }
        return submitter.submit(command);
    }

    /** Stale changes are normal. */
    private void logMalformed(List<ChangeReadySets.Refusal> rejected) {
        rejected.stream()
                .filter(refusal -> refusal.code() != ErrorCode.STALE_EPOCH)
                .findFirst()
                .ifPresent(refusal ->
                        LOG.warn("Broker {} epoch {}: rejected a ready set change: {}", broker, epoch, refusal));
    }

    /** Takes the first report and all that can be joined to it. */
    private Report merged() {
        Report first = waiting.removeFirst();
        Command<?> command = first.command();
        if (command instanceof LeaveElections leave) {
            long size = first.bytes();
            // Leaves alternate with their releases. A leave may overtake a release, which lets those be joined too.
            List<EntryRef> all = new ArrayList<>(leave.entries());
            for (Iterator<Report> later = waiting.iterator(); later.hasNext(); ) {
                Report report = later.next();
                if (report.command() instanceof LeaveElections more) {
                    size += report.bytes();
                    all.addAll(more.entries());
                    later.remove();
                } else if (!(report.command() instanceof ReportReleased)) {
                    break;
                }
            }
            return new Report(new LeaveElections(broker, epoch, all), size);
        }
        if (command instanceof ReportReleased) {
            return join(
                    first,
                    ReportReleased.class,
                    any -> true,
                    ReportReleased::released,
                    all -> new ReportReleased(broker, epoch, all));
        }
        if (command instanceof ReportReady ready && ready.unready().isEmpty()) {
            return join(
                    first,
                    ReportReady.class,
                    more -> more.unready().isEmpty(),
                    ReportReady::ready,
                    all -> new ReportReady(broker, epoch, all, List.of()));
        }
        if (command instanceof ReportWritten) {
            return join(
                    first,
                    ReportWritten.class,
                    any -> true,
                    ReportWritten::written,
                    all -> new ReportWritten(broker, epoch, all));
        }
        if (command instanceof ChangeReadySets) {
            return join(
                    first,
                    ChangeReadySets.class,
                    any -> true,
                    ChangeReadySets::changes,
                    all -> new ChangeReadySets(broker, epoch, all));
        }
        return first;
    }

    /** Takes the reports of the same kind that directly follow {@code first}, and makes one command of their parts. */
    private <C, T> Report join(
            Report first,
            Class<C> kind,
            Predicate<C> mayJoin,
            Function<C, List<T>> parts,
            Function<List<T>, Command<?>> command) {
        List<T> all = new ArrayList<>(parts.apply(kind.cast(first.command())));
        long size = first.bytes();
        while (!waiting.isEmpty()
                && kind.isInstance(waiting.getFirst().command())
                && mayJoin.test(kind.cast(waiting.getFirst().command()))) {
            Report more = waiting.removeFirst();
            size += more.bytes();
            all.addAll(parts.apply(kind.cast(more.command())));
        }
        return new Report(command.apply(List.copyOf(all)), size);
    }

    private void arrived(Report report, @Nullable Throwable error) {
        ErrorCode code = error == null ? null : Errors.code(error);
        // The broker does not repeat a loss, and the acknowledgement of a later one would cover it.
        boolean isUnrecordedLoss = error != null && report.command() instanceof ReportLostReplicas;
        boolean again = isUnrecordedLoss || code == ErrorCode.OVERLOADED || code == ErrorCode.UNKNOWN_OUTCOME;
        synchronized (this) {
            if (report == overtaking) {
                overtaking = null;
            } else {
                underWay = null;
            }
            if (closed) {
                return;
            }
            if (again) {
                waiting.addFirst(report);
            } else {
                bytes -= report.bytes();
                budget.giveBack(report.bytes());
            }
        }
        if (error != null && !again) {
            LOG.warn(
                    "Broker {} epoch {}: {} had no effect: {}",
                    broker,
                    epoch,
                    report.command().name(),
                    error.getMessage());
        }
        if (!again) {
            bring();
        }
    }
}
