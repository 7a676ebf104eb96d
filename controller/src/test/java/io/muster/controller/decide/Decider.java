package io.muster.controller.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.balance.ReportLoads;
import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.controller.decide.cluster.RecordTiming;
import io.muster.controller.decide.handover.ExpiredLease;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.handover.ReportReady;
import io.muster.controller.decide.handover.ReportReleased;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.decide.membership.WithdrawLeases;
import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.decide.operation.ChangeOperation;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.placement.AllocationLimits;
import io.muster.controller.placement.rules.PlacementRules;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.log.v1.Batch;
import io.muster.log.v1.BrokerDataRecord;
import io.muster.log.v1.BrokerWorkload;
import io.muster.log.v1.BrokerWorkloadRecord;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.LeaseTermsRecord;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageLoader;
import io.muster.metadata.image.ImageWriter;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.LoadSteps;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.record.LogCodec;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.LoadReport;
import io.muster.rpc.v1.OperationAction;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.Released;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A controller without a log: applies every decision at once, so that the image checks its invariants, and plays the agents that do
 * at once what they are asked.
 */
public final class Decider {
    public static final long DELAY_MS = 300_000;
    private MetadataImage image = MetadataImage.EMPTY;
    private long wallMs = 1_000_000;
    private long wallAheadMs;
    private final List<Batch> log = new ArrayList<>();
    private final List<String> sentences = new ArrayList<>();
    private @Nullable Applied last;
    private int pieceBytes = PieceLimits.BYTES;
    private PlacementRules rules = PlacementRules.STANDARD;
    private AllocationLimits limits = AllocationLimits.DEFAULTS;
    private boolean keepsLog = true;
    private int pieces;
    private Consumer<Applied> listener = applied -> {};
    private Evidence evidence = Evidence.ASSUMED;
    private CopyReports copies = CopyReports.ASSUMED;

    private FencingHold hold = FencingHold.NONE;

    public void hold(FencingHold current) {
        hold = current;
    }

    public MetadataImage image() {
        return image;
    }

    public long wallMs() {
        return wallMs;
    }

    public void advance(long ms) {
        wallMs += ms;
    }

    /** From now on the controller's wall clock is that much ahead of the cluster's clock. */
    public void wallAhead(long ms) {
        wallAheadMs = ms;
    }

    /** The batch of the last decision that was not empty. */
    public Batch lastBatch() {
        return java.util.Objects.requireNonNull(last).batch();
    }

    /** The batches from {@code offset} on. */
    public List<Batch> since(long offset) {
        return List.copyOf(log.subList((int) offset, log.size()));
    }

    /** The sentences of the batches from {@code offset} on. */
    public List<String> sentencesSince(long offset) {
        return List.copyOf(
                sentences.subList((int) (sentences.size() - (image.nextOffset() - offset)), sentences.size()));
    }

    /** Cancels every open operation. */
    public void cancelOperations() {
        for (OperationRecord operation : image.operations().open()) {
            run(new ChangeOperation(ChangeOperationRequest.newBuilder()
                    .setId(operation.getOperationId())
                    .setAction(OperationAction.CANCEL)
                    .build()));
        }
    }

    public String sentence() {
        return lastBatch().getCause().getSentence();
    }

    /** Gives a running broker a data id, with the record that earlier releases wrote after a finalize. */
    public void storeDataId(int id, String dataId) {
        store(Record.newBuilder()
                .setBrokerData(BrokerDataRecord.newBuilder()
                        .setBrokerId(id)
                        .setBrokerEpoch(epoch(id))
                        .setDataId(dataId)));
    }

    /** The same for its workload. */
    public void storeWorkload(int id, BrokerWorkload workload) {
        store(Record.newBuilder()
                .setBrokerWorkload(BrokerWorkloadRecord.newBuilder()
                        .setBrokerId(id)
                        .setBrokerEpoch(epoch(id))
                        .setWorkload(workload)));
    }

    private void store(Record.Builder record) {
        run((Command<Boolean>) (image, context) ->
                Decision.of(CauseKind.BROKER_REGISTERED, Decision.CONTROLLER, "Stored", List.of(record.build())));
    }

    /** Decides all of it, piece by piece. */
    public <R> R run(Command<R> command) {
        pieces = 0;
        return command.decideAll(this::image, context(), this::apply);
    }

    /** As the controller that dies after the first piece: the rest of the command, null if that was all. */
    public <R> @Nullable Command<R> runOnePiece(Command<R> command) {
        Decision<R> decision = command.decide(image, context());
        apply(decision);
        return decision.rest();
    }

    public DecisionContext context() {
        return new DecisionContext(wallMs, pieceBytes, rules, evidence, copies, hold, limits, MetadataQuota.UNLIMITED);
    }

    public void limits(int movesInFlightMax, int movesPerBrokerMax) {
        limits = new AllocationLimits(movesInFlightMax, movesPerBrokerMax, limits.replacementDelay());
    }

    /** Decides by these reports from now on, instead of believing the log. */
    public void reports(Evidence confirmed, CopyReports reported) {
        evidence = confirmed;
        copies = reported;
    }

    public void onApplied(Consumer<Applied> next) {
        listener = next;
    }

    /** From now on these targets of moves cannot copy. */
    public RecentFailures stall(Set<ReplicaId> targets) {
        return report(new RecentFailures(
                1,
                targets.stream().collect(Collectors.toMap(id -> id, id -> RecentFailures.Stall.WAIT)),
                Map.of(),
                Map.of(),
                Map.of(),
                Set.of(),
                Set.of(),
                Map.of()));
    }

    /** From now on these slots have a long guarded action. */
    public void busy(Set<Integer> slots) {
        report(new RecentFailures(1, Map.of(), Map.of(), Map.of(), Map.of(), slots, Set.of(), Map.of()));
    }

    private RecentFailures report(RecentFailures recentFailures) {
        evidence = Evidence.assuming(recentFailures);
        return recentFailures;
    }

    /** From now on decisions are made by these rules. */
    public void rules(PlacementRules other) {
        rules = other;
    }

    private void apply(Decision<?> decision) {
        if (decision.isEmpty()) {
            assertThat(decision.rest()).as("an empty decision is the last").isNull();
            return;
        }
        assertThat(decision.cause().getSentence()).isNotBlank();
        Batch batch = Batch.newBuilder()
                .setControllerEpoch(1)
                .setBaseOffset(image.nextOffset())
                .setTimestampMs(wallMs + wallAheadMs)
                .setClockMs(wallMs)
                .setCause(decision.cause())
                .addAllRecords(decision.records())
                .build();
        LogCodec.encode(LogCodec.entry(LogCodec.FIRST_LEVEL, 1, List.of(batch)));
        last = image.apply(batch);
        image = last.after();
        listener.accept(last);
        pieces++;
        sentences.add(batch.getCause().getSentence());
        if (keepsLog) {
            log.add(batch);
        }
    }

    /** Batches of the last command. */
    public int pieces() {
        return pieces;
    }

    /** Goes on from another image, with other bounds; for images too large to keep what led to them. */
    public static Decider from(MetadataImage image, long wallMs, int pieceBytes) {
        Decider decider = new Decider();
        decider.image = image;
        decider.wallMs = wallMs;
        decider.pieceBytes = pieceBytes;
        decider.keepsLog = false;
        return decider;
    }

    public void pieceBytes(int bytes) {
        pieceBytes = bytes;
    }

    public static Registration record(int id) {
        return record(id, "", 100, "incarnation-" + id);
    }

    public static Registration record(int id, String rack, int capacity, String incarnation) {
        return Registration.newBuilder()
                .setBrokerId(id)
                .setIncarnation(incarnation)
                .setDirectoryId("directory-" + id)
                .setHost("host" + id)
                .setPort(9000)
                .setRack(rack)
                .setCapacity(capacity)
                .setMinFormatLevel(LogCodec.FIRST_LEVEL)
                .setMaxFormatLevel(LogCodec.NEWEST_LEVEL)
                .build();
    }

    /** A cluster with unfenced brokers 1 to {@code brokers}. */
    public static Decider cluster(int brokers) {
        Decider decider = new Decider();
        decider.run(new Bootstrap("cluster-a"));
        for (int id = 1; id <= brokers; id++) {
            decider.join(record(id));
        }
        return decider;
    }

    /** Registers and unfences; the epoch. */
    public long join(Registration record) {
        long epoch = run(new RegisterBroker(record, false));
        assertThat(run(new UnfenceBroker(record.getBrokerId(), epoch, "it is caught up and ready")))
                .isTrue();
        return epoch;
    }

    public Broker broker(int id) {
        return image.broker(id).orElseThrow();
    }

    public long epoch(int id) {
        return broker(id).epoch();
    }

    /** From now on, the log identifies each withdrawal of a lease. */
    public Decider withLeaseTerms() {
        LeaseTermsRecord terms = LeaseTermsRecord.newBuilder()
                .setLeaseMs(2000)
                .setPromiseMs(2100)
                .build();
        run(new RecordTiming(3000, terms, OptionalLong.empty()));
        return this;
    }

    /** Withdraws the lease of a live broker, and lets it expire. */
    public ExpiredLease withdrawLease(int id) {
        run(new WithdrawLeases(List.of(new WithdrawLeases.Change(id, epoch(id), WithdrawLeases.Reason.SILENT))));
        return expiredLease(id);
    }

    /** What the failure detector says of a fenced broker in the end. */
    public ExpiredLease expiredLease(int id) {
        return ExpiredLease.of(broker(id), image);
    }

    public boolean fence(int id, CauseKind kind) {
        return run(new FenceBroker(id, epoch(id), kind, "no heartbeat for 3000 ms"));
    }

    /** The broker is proved dead, and then its lease expires. */
    public void kill(int id) {
        fence(id, CauseKind.PROOF_OF_DEATH);
        run(new LeaseOver(expiredLease(id), "it was not renewed"));
    }

    public CreateResourceReply create(String name, int partitions, int replicas) {
        return run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(replicas)
                .build()));
    }

    /** The leader of each partition reports the load that {@code load} gives for its state, in hundredths. */
    public void reportLoads(ToIntFunction<PartitionState> load) {
        for (PartitionState state : partitions()) {
            LoadReport report = LoadReport.newBuilder()
                    .setLoad(LoadSteps.nearest(load.applyAsInt(state)))
                    .setPartitions(PartitionRefs.newBuilder()
                            .setResourceId(state.resource().id())
                            .addPartitions(state.partition()))
                    .build();
            run(new ReportLoads(state.leader(), epoch(state.leader()), List.of(report)));
        }
    }

    public PartitionState partition(String resource, int partition) {
        return image.partition(image.resource(resource).orElseThrow().id(), partition)
                .orElseThrow();
    }

    public List<PartitionState> partitions() {
        List<PartitionState> all = new ArrayList<>();
        for (Resource resource : image.resources()) {
            for (int p = 0; p < resource.partitions(); p++) {
                all.add(image.partitionAt(resource.slotOf(p)));
            }
        }
        return all;
    }

    /** Every unfenced or stopping broker gets its replicas ready and releases what was revoked. True if anything changed. */
    public boolean agentsWork() {
        return agentsWork(Set.of());
    }

    /** As {@link #agentsWork()}, but these replicas do not become ready. */
    public boolean agentsWork(Set<ReplicaId> failing) {
        boolean changed = false;
        List<Integer> ids = new ArrayList<>();
        image.brokers().forEach(b -> ids.add(b.id()));
        for (int id : ids) {
            List<PartitionRefs> ready = new ArrayList<>();
            List<Released> released = new ArrayList<>();
            for (PartitionState s : partitions()) {
                if (s.hasReplica(id)
                        && !s.isReady(id)
                        && broker(id).isUnfenced()
                        && !failing.contains(new ReplicaId(s.slot(), id))) {
                    ready.add(PartitionRefs.newBuilder()
                            .setResourceId(s.resource().id())
                            .addPartitions(s.partition())
                            .build());
                }
                if (s.releasing() == id) {
                    released.add(ReportReleased.of(s));
                }
            }
            changed |= !released.isEmpty() && run(new ReportReleased(id, epoch(id), released));
            changed |= !ready.isEmpty() && run(new ReportReady(id, epoch(id), ready, List.of()));
        }
        return changed;
    }

    public int balance() {
        return run(new Balance(limits, Parking.DEFAULTS));
    }

    /** Lets agents and balance work until nothing changes any more; the number of rounds. */
    public int settle() {
        for (int round = 0; round < 10_000; round++) {
            boolean changed = agentsWork();
            changed |= balance() > 0;
            changed |= !image.operations().open().isEmpty() && run(new AdvanceOperations()) > 0;
            if (!changed) {
                return round;
            }
        }
        throw new AssertionError("no fixed point after 10,000 rounds: " + sentence());
    }

    public int leaders(int id) {
        return image.work(id).leaders();
    }

    public int replicas(int id) {
        return image.work(id).replicas();
    }

    /** The image after it was written to a snapshot and loaded again. */
    public MetadataImage reloaded() {
        ImageLoader loader = new ImageLoader(ImageWriter.header(image()));
        ImageWriter.write(image(), loader::add);
        return loader.finish();
    }

    /** Pauses a resource and lets its owners release it, so that its deletion does not wait. */
    public void release(String name) {
        run(AlterResource.of(
                AlterResourceRequest.newBuilder().setName(name).setPaused(true).build()));
        while (image.hasLeasedOwner(image.resource(name).orElseThrow())) {
            balance();
            agentsWork();
        }
    }
}
