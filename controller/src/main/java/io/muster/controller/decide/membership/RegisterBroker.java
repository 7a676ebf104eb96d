package io.muster.controller.decide.membership;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Refusal;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.handover.Departure;
import io.muster.controller.decide.handover.FormerOwner;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.operation.OwnDrain;
import io.muster.controller.decide.request.CheckedFields;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.decide.suspicion.Suspicions;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerRecord;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.MetadataSize;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.BrokerLimits;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.metadata.image.broker.Losses;
import io.muster.metadata.image.broker.RemovedBroker;
import io.muster.net.HostPort;
import io.muster.net.NodeId;
import io.muster.rpc.v1.LeadReport;
import io.muster.rpc.v1.Registration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Registers a process start of a broker; the reply is its broker epoch. It starts fenced.
 *
 * <p>The same incarnation keeps its epoch. A new incarnation takes the place of the last one when that one can own nothing any
 * more: it is fenced, has no session, and what it led is released or granted on. Until then it is refused, whatever directory and
 * start number it names: a storage directory can be copied (a cloned machine, a restored volume, a file lock that was lost), and
 * two processes of one directory may both live. So the successor of a killed process waits for that one's lease, unless the death
 * is proved and none of its partitions declines the proof.
 *
 * <p>On the same directory the start numbers must rise: a lower one is a message of a dead process that comes late, an equal one
 * comes from a copy. Another directory under the same id is another machine with a copied config, or a disk that was replaced.
 *
 * <p>Refusals: INVALID_ARGUMENT for what makes no sense, ALREADY_EXISTS for a node id that a live or a later process has, OVERLOADED while
 * the last process of that id may still own work, FAILED_PRECONDITION for a version that does not read the log.
 *
 * @param broker who registers
 * @param oldHasSession true if a process with this id has an open session
 * @param sessionCheckedAt the next offset of the log when that was checked; it says nothing about a process that has registered since
 * @param lastDataStamp the newest stamp that the last process has reported for its data directory; 0 if none is known
 * @param diedLeading leads that were under way when its last process ended: each may be what it died of
 * @param parking when a partition is parked
 * @param isVoterStart the process has never been registered, and its directory is that of a current voter
 */
public record RegisterBroker(
        Registration broker,
        boolean oldHasSession,
        long sessionCheckedAt,
        long lastDataStamp,
        List<LeadReport> diedLeading,
        Parking parking,
        boolean isVoterStart)
        implements Command<Long> {
    /** Largest node id. */
    public static final int MAX_ID = NodeId.MAX;

    private static final String COPIED =
            "Stop one of them; each node needs its own node.id and a log.dir created by 'muster storage format'.";
    /** Brokers that a cluster knows, those that are fenced among them; so their registrations take 80 MB at worst, beside the names that the quota limits. */
    public static final int MAX_BROKERS = 5_000;

    public RegisterBroker {
        diedLeading = List.copyOf(diedLeading);
    }

    /** With the default rules, no lead under way, and no concurrent registration. */
    public RegisterBroker(Registration broker, boolean oldHasSession) {
        this(broker, oldHasSession, Long.MAX_VALUE, 0, List.of(), Parking.DEFAULTS, false);
    }

    /**
     * The epoch of this very process if {@code image} has registered it.
     *
     * @throws MusterException if the registration is refused whatever is decided meanwhile
     */
    public OptionalLong knownEpoch(MetadataImage image) {
        checkFields();
        Broker old = image.broker(broker.getBrokerId()).orElse(null);
        if (old == null || !old.incarnation().equals(broker.getIncarnation())) {
            return OptionalLong.empty();
        }
        checkLevel(image.formatLevel());
        checkUnchanged(old);
        return OptionalLong.of(old.epoch());
    }

    @Override
    public Decision<Long> decide(MetadataImage image, DecisionContext context) {
        OptionalLong known = knownEpoch(image);
        if (known.isPresent()) {
            return Decision.nothing(known.getAsLong());
        }
        checkLevel(image.formatLevel());
        image.removedBroker(broker.getBrokerId())
                .filter(removed -> !removed.wasReadmitted(image.broker(removed.id()), broker.getDirectoryId()))
                .ifPresent(this::checkMayFollow);
        Broker old = image.broker(broker.getBrokerId()).orElse(null);
        if (old == null) {
            checkRoom(image);
            context.quota().checkNewBroker(image, broker.getBrokerId(), metadataBytes());
            return register(
                    image,
                    context,
                    null,
                    Losses.NONE,
                    "Broker " + broker.getBrokerId() + " registered at " + endpoint());
        }
        boolean sameDirectory = old.directoryId().equals(broker.getDirectoryId());
        if (sameDirectory) {
            checkLater(old);
        }
        checkReplaceable(image, old, sameDirectory);
        if (broker.getSerializedSize() > BrokerLimits.REGISTRATION_BYTES_MAX
                && metadataBytes() > MetadataSize.of(old)) {
            context.quota().checkNewBroker(image, old.id(), metadataBytes() - MetadataSize.of(old));
        }
        DataChange data = DataChange.of(old.dataId(), dataId(image), isOlderCopy());
        return register(
                image,
                context,
                sameDirectory ? data.formerOwner() : FormerOwner.DATA_GONE,
                old.losses(),
                "Broker " + old.id() + " registered at " + endpoint()
                        + (sameDirectory
                                ? ": a new process took over from the one of epoch " + old.epoch()
                                : " with another storage directory")
                        + data.clause()
                        + Flapping.clause(old.id(), old.losses(), context.clockMs()));
    }

    private boolean isOlderCopy() {
        return broker.hasDataStamp() && broker.getDataStamp() < lastDataStamp;
    }

    /** A process that names no data id keeps that of the last one, so that the next change of it is noticed. */
    private String dataId(MetadataImage image) {
        return broker.getDataId().isEmpty()
                ? image.broker(broker.getBrokerId()).map(Broker::dataId).orElse("")
                : broker.getDataId();
    }

    /** A late process of a removed broker must not bring it back. A voter cannot take another directory, so a later start of it may. */
    private void checkMayFollow(RemovedBroker removed) {
        String when = Instant.ofEpochMilli(removed.removedMs())
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
        if (removed.directories().contains(broker.getDirectoryId()) && !(isVoterStart && removed.idIsFree())) {
            throw new MusterException(
                    ErrorCode.ALREADY_EXISTS,
                    "Broker " + removed.id() + " was permanently removed from this cluster at " + when
                            + ", and its storage directory cannot be reused. Stop this process. A new broker needs a log.dir created by "
                            + "'muster storage format'.");
        }
        if (!removed.idIsFree()) {
            throw new MusterException(
                    ErrorCode.ALREADY_EXISTS,
                    "node.id " + removed.id() + " belonged to a broker that was removed from this cluster at " + when
                            + ". Choose another node.id, or allow this one with 'muster brokers free-id " + removed.id()
                            + "'.");
        }
    }

    private long metadataBytes() {
        return MetadataSize.ofRegistration(
                        broker.getHost(), broker.getRack(), broker.getTagsMap(), broker.getEndpointsMap())
                + MetadataSize.of(HandledResources.of(broker.getWorkload()));
    }

    private static void checkRoom(MetadataImage image) {
        if (image.brokerCount() >= MAX_BROKERS) {
            throw new MusterException(
                    ErrorCode.OVERLOADED,
                    "The cluster has " + MAX_BROKERS
                            + " brokers, its limit; reuse the node.id of a broker that is permanently gone ('muster brokers list' shows "
                            + "all).");
        }
    }

    private void checkLater(Broker old) {
        if (broker.getStartNumber() < old.startNumber()) {
            throw new MusterException(
                    ErrorCode.ALREADY_EXISTS,
                    "Process start " + broker.getStartNumber() + " of broker " + old.id() + " is older than "
                            + old.startNumber()
                            + ", which is registered: a newer process on its log.dir, or on a copy, replaced it. If there was none, its "
                            + "log.dir was restored from a backup or has lost the file 'starts': replace it with 'muster storage format "
                            + "--force'. Then restart it.");
        }
        if (broker.getStartNumber() == old.startNumber() && old.startNumber() > 0) {
            throw new MusterException(
                    ErrorCode.ALREADY_EXISTS,
                    "Another process of broker " + old.id() + " registered with the same process start "
                            + old.startNumber() + ": one of the two runs on a copy of the other's log.dir. " + COPIED
                            + " If the other process has exited, restart this one: it then counts as the newer.");
        }
    }

    private Decision<Long> register(
            MetadataImage image,
            DecisionContext context,
            @Nullable FormerOwner formerOwner,
            Losses losses,
            String sentence) {
        BrokerRecord.Builder registered = BrokerRecord.newBuilder()
                .setBrokerId(broker.getBrokerId())
                .setIncarnation(broker.getIncarnation())
                .setDirectoryId(broker.getDirectoryId())
                .setDataId(dataId(image))
                .setStartNumber(broker.getStartNumber())
                .setHost(broker.getHost())
                .setPort(broker.getPort())
                .setRack(broker.getRack())
                .putAllTags(broker.getTagsMap())
                .setCapacity(broker.getCapacity() == 0 ? 100 : broker.getCapacity())
                .setReplicaLimit(Math.max(0, broker.getReplicaLimit()))
                .setMinFormatLevel(broker.getMinFormatLevel())
                .setMaxFormatLevel(broker.getMaxFormatLevel())
                .putAllEndpoints(broker.getEndpointsMap());
        if (losses.count() > 0) {
            registered.setLosses(losses.toRecord());
        }
        if (broker.hasWorkload()) {
            registered.setWorkload(broker.getWorkload());
        }
        StatedVersion.of(image, broker, context.clockMs()).ifPresent(registered::setVersion);
        BrokerRecord record = registered.build();
        List<Record> records = new ArrayList<>();
        records.add(Record.newBuilder().setBroker(record).build());
        image.broker(record.getBrokerId())
                .filter(Broker::isFencedByOperator)
                .ifPresent(held ->
                        records.add(StateRecords.of(held.id(), image.nextOffset(), BrokerState.FENCED, held.reason())));
        String tail = "";
        if (formerOwner != null) {
            PartitionTransitions transitions = new PartitionTransitions(image, context);
            // Before its work goes on: what is parked has nobody chosen for it who would then have to release.
            Suspicions suspicions = suspectLeads(image, transitions, context.clockMs());
            if (!new Departure(transitions, record.getBrokerId()).takeAll(formerOwner)) {
                return piece(transitions, suspicions);
            }
            // The registration has ended the entries of the last process.
            transitions.records().stream().filter(each -> !each.hasCandidacy()).forEach(records::add);
            records.addAll(suspicions.records());
            tail = Sentences.join(transitions.summary(), suspicions.summary());
        }
        List<Record> drainEnds = OwnDrain.end(image, record.getBrokerId());
        if (!drainEnds.isEmpty()) {
            records.addAll(drainEnds);
            tail = Sentences.join(tail, "the drain requested by its previous process has ended");
        }
        return new Decision<>(
                Decision.cause(
                        CauseKind.BROKER_REGISTERED,
                        Decision.actor(record.getBrokerId()),
                        Sentences.join(sentence, tail)),
                records,
                offset -> offset);
    }

    /** A piece: more of the last process stands in the image than one batch can take from it. The last piece registers this one. */
    private Decision<Long> piece(PartitionTransitions transitions, Suspicions suspicions) {
        List<Record> records = new ArrayList<>(transitions.records());
        records.addAll(suspicions.records());
        String sentence = "Before broker " + broker.getBrokerId()
                + " registers, the partitions of its previous process are reassigned";
        String tail = Sentences.join(transitions.summary(), suspicions.summary());
        return new Decision<>(
                Decision.cause(
                        CauseKind.BROKER_REGISTERED,
                        Decision.actor(broker.getBrokerId()),
                        Sentences.join(sentence, tail)),
                records,
                offset -> offset,
                this);
    }

    /** What the last process was about to lead when it ended may be what ended it. */
    private Suspicions suspectLeads(MetadataImage image, PartitionTransitions transitions, long clockMs) {
        Suspicions suspicions = new Suspicions(image, parking, clockMs);
        for (LeadReport report : diedLeading) {
            PartitionState state = transitions.partition(report.getResourceId(), report.getPartition());
            if (state != null && report.getLeaderEpoch() <= state.leaderEpoch()) {
                int id = broker.getBrokerId();
                String reason = "The process of broker " + id + " exited while starting to lead the partition";
                if (suspicions.strike(state, id, report.getLeaderEpoch(), reason, transitions.brokers())) {
                    transitions.grants().park(state);
                }
            }
        }
        return suspicions;
    }

    private String endpoint() {
        return HostPort.format(broker.getHost(), broker.getPort());
    }

    private void checkFields() {
        int id = broker.getBrokerId();
        require(id >= 0 && id <= MAX_ID, "node.id " + id + " is outside 0 to " + MAX_ID);
        CheckedFields.check(broker);
        require(!broker.getIncarnation().isEmpty(), "the incarnation is missing");
        require(!broker.getDirectoryId().isEmpty(), "the storage directory id is missing; format its storage first");
        require(!broker.getHost().isEmpty(), "the host is missing; set advertised.listener");
        require(
                broker.getPort() >= 1 && broker.getPort() <= 65_535,
                "port " + broker.getPort() + " is outside 1 to 65535");
        require(
                broker.getCapacity() >= 0 && broker.getCapacity() <= BrokerLimits.CAPACITY_MAX,
                "broker.capacity " + broker.getCapacity() + " is outside 1 to " + BrokerLimits.CAPACITY_MAX);
        require(
                broker.getApplicationVersion().length() <= BrokerLimits.VERSION_CHARS_MAX,
                "broker.version is longer than " + BrokerLimits.VERSION_CHARS_MAX + " characters; shorten it");
        long names = BrokerLimits.namesBytes(broker.getWorkload().getResourcesList(), broker.getTagsMap());
        require(
                names <= BrokerLimits.NAMES_BYTES_MAX,
                "the names of its singletons and resources take " + names + " bytes and the limit is "
                        + BrokerLimits.NAMES_BYTES_MAX);
        int bytes = BrokerLimits.registrationBytes(broker);
        require(
                bytes <= BrokerLimits.REGISTRATION_BYTES_MAX,
                "it takes " + bytes + " bytes and the limit is " + BrokerLimits.REGISTRATION_BYTES_MAX
                        + "; shorten its tags and endpoints");
    }

    private void checkLevel(int logs) {
        if (broker.getMinFormatLevel() > logs || broker.getMaxFormatLevel() < logs) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Broker " + broker.getBrokerId() + " reads the format levels " + broker.getMinFormatLevel() + " to "
                            + broker.getMaxFormatLevel() + " and the cluster writes " + logs
                            + "; run a compatible version.");
        }
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new Refusal("The registration of broker " + broker.getBrokerId() + " was rejected")
                    .invalid(otherwise);
        }
    }

    private void checkUnchanged(Broker old) {
        boolean same = old.directoryId().equals(broker.getDirectoryId())
                && old.endpoint().equals(endpoint())
                && old.configuredRack().equals(broker.getRack())
                && old.configuredTags().equals(broker.getTagsMap())
                && (broker.getCapacity() == 0 || old.configuredCapacity() == broker.getCapacity());
        require(same, "a running process cannot change its address, rack, tags or capacity; restart it");
    }

    private void checkReplaceable(MetadataImage image, Broker old, boolean sameDirectory) {
        // On one directory, the start numbers have already ordered the two processes.
        if (!sameDirectory && old.epoch() >= sessionCheckedAt) {
            throw new MusterException(
                    ErrorCode.OVERLOADED,
                    "Another process with node.id " + old.id() + " has just registered at " + old.endpoint()
                            + "; register again.");
        }
        if (sameDirectory && oldHasSession) {
            throw new MusterException(
                    ErrorCode.ALREADY_EXISTS,
                    "Another process of broker " + old.id() + " runs at " + old.endpoint()
                            + " on a log.dir with the same id, so the log.dir of this one, at " + endpoint()
                            + ", is a copy (a cloned machine, a restored volume, a lost file lock). " + COPIED);
        }
        if (oldHasSession) {
            throw new MusterException(
                    ErrorCode.ALREADY_EXISTS,
                    "node.id " + old.id() + " belongs to a running broker at " + old.endpoint()
                            + "; give this node a unique id, or stop that broker first.");
        }
        // Not final, whatever the directory: each new controller gives a dead process a whole session timeout.
        if (image.mayOwn(old.id())) {
            throw new MusterException(
                    ErrorCode.OVERLOADED,
                    "The process that had node.id " + old.id() + " at " + old.endpoint()
                            + " may still own partitions; register again when its lease expires, in a few seconds.");
        }
    }
}
