package io.muster.controller.forecast;

import io.muster.config.ControllerKeys;
import io.muster.config.Settings;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.FencingHold;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.cluster.SetSettings;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.decide.operation.SetCordon;
import io.muster.controller.decide.operation.SetTraits;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.SetPolicy;
import io.muster.controller.placement.rules.ReplacementDelay;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.ForecastRequest;
import io.muster.rpc.v1.NewBroker;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import io.muster.rpc.v1.Supposition;
import io.muster.text.Lengths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** What would come of changes and losses. Not thread-safe. */
public final class Forecast {
    private final MetadataImage before;
    private final ScratchCluster cluster;
    private final Settings node;
    private final List<SettingChange> settings = new ArrayList<>();
    private final Voters voters;
    private final List<String> notes = new ArrayList<>();
    private long awayMs;
    private boolean hasLost;

    private Forecast(MetadataImage image, Voters voters, DecisionContext context, Settings node) {
        this.voters = voters;
        this.before = image;
        this.cluster = new ScratchCluster(image, context, node);
        this.node = node;
    }

    /**
     * Supposes what the request says and lets the cluster go on until nothing changes any more.
     *
     * @param node what the controller's own node is configured with; the settings of the cluster win over it
     * @param isLate true when the caller waits no longer
     * @throws MusterException as the change itself would be refused; TIMED_OUT if the caller waits no longer
     */
    public static ForecastReply of(
            MetadataImage image,
            Voters voters,
            DecisionContext context,
            Settings node,
            ForecastRequest request,
            BooleanSupplier isLate) {
        checkBrokerCount(request, image);
        Forecast forecast = new Forecast(image, voters, context, node);
        Set<Integer> lost = lost(request, image);
        lost.forEach(id -> KnownBrokers.named(image, id));
        // Settings come first: they determine the hold and the delay, whatever their place in the request.
        request.getSuppositionsList().stream()
                .sorted(Comparator.comparing(one -> !one.hasSettings()))
                .forEachOrdered(one -> {
                    forecast.suppose(one, lost);
                    checkDeadline(isLate);
                });
        while (forecast.cluster.goOn()) {
            checkDeadline(isLate);
        }
        return forecast.reply(request);
    }

    private static void checkDeadline(BooleanSupplier isLate) {
        if (isLate.getAsBoolean()) {
            throw new MusterException(ErrorCode.TIMED_OUT, "The forecast timed out; retry with a longer timeout.");
        }
    }

    /** Checked first, because thousands of simulated registrations take seconds. */
    private static void checkBrokerCount(ForecastRequest request, MetadataImage image) {
        long brokers = image.brokerCount()
                + request.getSuppositionsList().stream()
                        .filter(Supposition::hasNewBroker)
                        .count();
        if (brokers > RegisterBroker.MAX_BROKERS) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The cluster would have " + brokers + " brokers and the limit is " + RegisterBroker.MAX_BROKERS
                            + "; add fewer.");
        }
    }

    /** The nodes that the request supposes to be lost or decommissioned. */
    public static Set<Integer> nodesTakenAway(ForecastRequest request, MetadataImage image) {
        Set<Integer> nodes = lost(request, image);
        request.getSuppositionsList()
                .forEach(one -> nodes.addAll(StartOperation.nodesTakenAway(one.getOperation(), image)));
        return nodes;
    }

    private static Set<Integer> lost(ForecastRequest request, MetadataImage image) {
        Set<Integer> nodes = new TreeSet<>();
        for (Supposition one : request.getSuppositionsList()) {
            if (one.hasLostBroker()) {
                nodes.add(one.getLostBroker());
            } else if (one.hasLostRack()) {
                inRack(image, one.getLostRack()).forEach(broker -> nodes.add(broker.id()));
            }
        }
        return nodes;
    }

    private ForecastReply reply(ForecastRequest request) {
        MetadataImage after = cluster.image();
        Comparison comparison = new Comparison(before, after, cluster.context());
        return voters.objectionToLosing(lost(request, before))
                .map(objection -> comparison
                        .replyWithoutQuorum()
                        .addProblems(Sentences.begin(objection) + ", so no partition would have an owner."))
                .orElseGet(() -> comparison
                        .reply()
                        .setReplacementDelayMs(awayMs)
                        .addAllNotes(SettingNotes.of(settings, after))
                        .addAllNotes(notes))
                .setMovesAtOnce(cluster.settings().get(ControllerKeys.MOVES_IN_FLIGHT_MAX))
                .setClusterId(before.clusterId())
                .addAllSuppositions(request.getSuppositionsList())
                .build();
    }

    private void suppose(Supposition supposition, Set<Integer> lost) {
        switch (supposition.getWhatCase()) {
            case OPERATION -> start(new StartOperation(supposition.getOperation(), voters));
            case CORDON -> cluster.decide(new SetCordon(supposition.getCordon()));
            case CREATION -> cluster.decide(new CreateResource(supposition.getCreation()));
            case ALTERATION -> alter(supposition.getAlteration());
            case TRAITS -> cluster.decide(new SetTraits(supposition.getTraits()));
            case LOST_BROKER, LOST_RACK -> lose(lost);
            case NEW_BROKER -> joinOrRefuse(supposition.getNewBroker());
            case SETTINGS -> set(supposition.getSettings());
            case WHAT_NOT_SET ->
                throw new MusterException(
                        ErrorCode.INVALID_ARGUMENT,
                        "The request contains a supposition that is empty or unknown to this version.");
        }
    }

    private static List<Broker> inRack(MetadataImage image, String rack) {
        List<Broker> brokers = image.brokerStream()
                .filter(broker -> broker.rack().equals(rack))
                .toList();
        if (brokers.isEmpty()) {
            throw new MusterException(ErrorCode.NOT_FOUND, "No broker is in rack '" + rack + "'.");
        }
        return brokers;
    }

    private void alter(AlterResourceRequest request) {
        MetadataImage old = cluster.image();
        cluster.decide(AlterResource.of(request));
        Resource resource = KnownResources.resource(old, request.getName());
        if (request.getPartitions() > resource.partitions()) {
            notes.add("Adding partitions to " + resource.name() + " maps existing keys to other partitions.");
        }
        String effect =
                SetPolicy.effectOnWrites(old, resource, KnownResources.resource(cluster.image(), request.getName()));
        if (!effect.isEmpty()) {
            notes.add(Sentences.begin(effect) + ".");
        }
    }

    private void start(StartOperation operation) {
        cluster.decide(operation);
        operation.voterNotes().forEach(note -> notes.add(note + "."));
    }

    /** All lost brokers of a request fail together, and stay away until their replicas are replaced. */
    private void lose(Set<Integer> brokers) {
        if (hasLost) {
            return;
        }
        hasLost = true;
        FencingHold hold = cluster.lose(brokers);
        awayMs = new ReplacementDelay(cluster.settings().get(ControllerKeys.REPLACEMENT_DELAY_MS)).longestMs(before);
        if (hold.isActive() && hold.hasSurvivor()) {
            long windowMs = cluster.settings().get(ControllerKeys.LOST_WINDOW_MS);
            awayMs = Math.max(awayMs, windowMs);
            notes.add("The loss of " + hold.extent()
                    + " starts a fencing hold: partitions fail over, but new copies and automatic "
                    + "unclean elections wait until no broker has failed for "
                    + Lengths.words(Duration.ofMillis(windowMs)) + ".");
        }
        cluster.advance(awayMs);
    }

    private void set(SetSettingsRequest request) {
        cluster.decide(new SetSettings(request, node));
        settings.addAll(request.getChangesList());
    }

    /** A real broker retries until there is room; the caller of a forecast must not. */
    private void joinOrRefuse(NewBroker broker) {
        try {
            join(broker);
        } catch (MusterException e) {
            throw e.code() == ErrorCode.OVERLOADED
                    ? new MusterException(ErrorCode.FAILED_PRECONDITION, String.valueOf(e.getMessage()), e)
                    : e;
        }
    }

    private void join(NewBroker broker) {
        int id = broker.getId() == 0 ? nextId() : broker.getId();
        if (cluster.image().broker(id).isPresent()) {
            throw new MusterException(ErrorCode.ALREADY_EXISTS, "Broker " + id + " already exists.");
        }
        String name = "forecast-" + id;
        long epoch = cluster.decide(new RegisterBroker(
                Registration.newBuilder()
                        .setBrokerId(id)
                        .setIncarnation(name)
                        .setDirectoryId(name)
                        .setHost(name)
                        .setPort(1)
                        .setRack(broker.getRack())
                        .setCapacity(broker.getCapacity())
                        .putAllTags(broker.getTagsMap())
                        .setMinFormatLevel(before.formatLevel())
                        .setMaxFormatLevel(before.formatLevel())
                        .build(),
                false));
        cluster.decide(new UnfenceBroker(id, epoch, "it joins"));
    }

    private int nextId() {
        int next = cluster.image().brokerStream().mapToInt(Broker::id).max().orElse(0) + 1;
        while (before.removedBroker(next).isPresent()) {
            next++;
        }
        return next;
    }
}
