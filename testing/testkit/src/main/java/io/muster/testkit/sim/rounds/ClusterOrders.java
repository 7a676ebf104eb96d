package io.muster.testkit.sim.rounds;

import io.muster.controller.decide.cluster.ClusterSoftware;
import io.muster.controller.decide.cluster.FinalizeLevel;
import io.muster.controller.decide.cluster.SetSettings;
import io.muster.controller.decide.membership.AssignNodeId;
import io.muster.controller.decide.operation.SetCordon;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.request.AdminChange;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.record.LogCodec;
import io.muster.rpc.v1.AssignNodeIdReply;
import io.muster.rpc.v1.AssignNodeIdRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.FinalizeFeaturesRequest;
import io.muster.rpc.v1.OperationReply;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.work.DataEvent;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;

/** What a simulated operator does with the cluster as a whole: its settings, its format level and its size. Not thread-safe. */
public final class ClusterOrders {
    private static final int ADDED_BROKERS_MAX = 2;
    private static final int REGISTRATION_POLLS = 1_000;
    private static final long MS = 1_000_000;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final OperatorRequests requests;

    ClusterOrders(SimCluster cluster, SplittableRandom random, OperatorRequests requests) {
        this.cluster = cluster;
        this.random = random;
        this.requests = requests;
    }

    /** To the newest level, or to the next one. */
    public void finalizeLevel(MetadataImage image) {
        List<DescribeNodeReply> answers = cluster.voterIds().stream()
                .filter(id -> cluster.node(id).runs())
                .map(id -> DescribeNodeReply.newBuilder()
                        .setNodeId(id)
                        .setClusterId(image.clusterId())
                        .setMaxFormatLevel(LogCodec.NEWEST_LEVEL)
                        .build())
                .toList();
        FinalizeFeaturesRequest request = FinalizeFeaturesRequest.newBuilder()
                .setFormatLevel(random.nextInt(3) == 0 ? image.formatLevel() + 1 : 0)
                .setOptions(requests.options())
                .build();
        requests.ask(
                new FinalizeLevel(request, new ClusterSoftware(Set.copyOf(cluster.voterIds()), answers)),
                request.getOptions(),
                ChangeReply.class,
                ChangeReply::getOffset);
    }

    /** A new machine asks for a node id, and starts a broker with it. */
    void addBroker() {
        addBroker(ADDED_BROKERS_MAX, id -> {});
    }

    void scaleIn() {
        set(SettingChange.newBuilder().setKey("broker.forget.after.ms").setValue("1000"), requests.options());
        addBroker(ADDED_BROKERS_MAX + 1, id -> stopOnceRegistered(id, REGISTRATION_POLLS));
    }

    /** The broker returns after the controller has had time to forget it. */
    private void stopOnceRegistered(int id, int pollsLeft) {
        if (cluster.invariants().image().broker(id).isPresent()) {
            cluster.kill(id);
            cluster.queue().after(15_000 * MS, () -> cluster.start(id));
        } else if (pollsLeft > 0) {
            cluster.queue().after(5 * MS, () -> stopOnceRegistered(id, pollsLeft - 1));
        }
    }

    /** Sends the request of {@code Muster.drain}, or that of {@code endDrain} if the broker has drained itself. */
    public void ownDrain(MetadataImage image, int id) {
        ChangeOptions options = requests.options().setByBroker(true).build();
        if (image.broker(id).filter(Broker::isCordonedByItself).isPresent()) {
            SetBrokerCordonRequest request = SetBrokerCordonRequest.newBuilder()
                    .setId(id)
                    .setOptions(options)
                    .build();
            requests.ask(new SetCordon(request), options, ChangeReply.class, ChangeReply::getOffset);
        } else {
            StartOperationRequest request = StartOperationRequest.newBuilder()
                    .setKind(OperationKind.DRAIN_LEADERS)
                    .addBrokers(id)
                    .setOptions(options)
                    .build();
            requests.ask(new StartOperation(request), options, OperationReply.class, OperationReply::getOffset);
        }
    }

    public void addBroker(int addedMax, IntConsumer onStarted) {
        SimVoter controller = cluster.controller();
        if (controller == null || cluster.nodeIds().size() - cluster.shape().nodes() >= addedMax) {
            return;
        }
        AssignNodeIdRequest request = AssignNodeIdRequest.newBuilder()
                .setClusterId(cluster.settings().clusterId())
                .setOptions(requests.options().setDryRun(false))
                .build();
        var unused = controller
                .unit()
                .submit(new AdminChange<>(
                        new AssignNodeId(request, Set.copyOf(cluster.voterIds())),
                        request.getOptions(),
                        AssignNodeIdReply.class))
                .thenAccept(reply -> cluster.queue().after(0, () -> start(reply.getNodeId(), onStarted)));
    }

    private void start(int id, IntConsumer onStarted) {
        boolean isNew = !cluster.nodeIds().contains(id);
        // A known limit: two restores that start from the same last id skip to the same next one.
        boolean mayRepeat = cluster.data().events().getOrDefault(DataEvent.RESTORES, 0L) > 1;
        cluster.invariants().judge(4, isNew || mayRepeat, "node id " + id + " was assigned twice");
        if (isNew) {
            cluster.addNode(id);
            cluster.start(id);
            onStarted.accept(id);
        }
    }

    /** A value that may be strange for this cluster; some contradict others and are refused. */
    void changeSetting() {
        String[] values = {
            "moves.in.flight.max=" + (1 + random.nextInt(50)),
            "moves.per.broker.max=" + (1 + random.nextInt(10)),
            "balance.interval.ms=" + (50 + random.nextInt(5000)),
            "replacement.delay.ms=" + random.nextInt(120_000),
            "fencing.max.lost.share=" + (1 + random.nextInt(10)) / 10.0,
            "fencing.lost.window.ms=" + random.nextInt(30_000),
            "fencing.flap.free.losses=" + random.nextInt(5),
            "fencing.flap.wait.ms=" + (1 + random.nextInt(10_000)),
            "parking.window.ms=" + (1 + random.nextInt(600_000))
        };
        change(values);
    }

    /** What leases rest on: half of the time to much longer or much shorter ones, while those that were granted run. */
    void changeTiming() {
        String[] values = {
            "broker.session.timeout.ms=" + (2400 + random.nextInt(600)),
            "broker.session.timeout.ms=" + (2400 + random.nextInt(600)),
            "broker.session.timeout.ms=" + (6000 + random.nextInt(3000)),
            "broker.session.timeout.ms=" + (6000 + random.nextInt(3000)),
            "broker.lease.ms=" + (1600 + random.nextInt(6000)),
            "broker.heartbeat.interval.ms=" + (50 + random.nextInt(600)),
            "broker.clock.drift.margin.ms=" + (100 + random.nextInt(500)),
            "broker.release.timeout.ms=" + (100 + random.nextInt(3000))
        };
        change(values);
    }

    /** To one of these values, or back to that of the config files. */
    private void change(String... values) {
        String[] chosen = values[random.nextInt(values.length)].split("=");
        SettingChange.Builder change = SettingChange.newBuilder().setKey(chosen[0]);
        set(random.nextInt(4) == 0 ? change : change.setValue(chosen[1]), requests.options());
    }

    void set(SettingChange.Builder change, ChangeOptions.Builder options) {
        SetSettingsRequest request = SetSettingsRequest.newBuilder()
                .addChanges(change)
                .setOptions(options)
                .build();
        requests.ask(
                new SetSettings(request, cluster.settings().common()),
                request.getOptions(),
                ChangeReply.class,
                ChangeReply::getOffset);
    }
}
