package io.muster.it.fuzz;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.muster.config.Settings;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.balance.PauseBalance;
import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.controller.decide.cluster.LiftHold;
import io.muster.controller.decide.cluster.NoteVoters;
import io.muster.controller.decide.cluster.SetRevocation;
import io.muster.controller.decide.cluster.SetSettings;
import io.muster.controller.decide.handover.ElectLeader;
import io.muster.controller.decide.handover.MoveLeader;
import io.muster.controller.decide.handover.ReassignPartition;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.SetFence;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.decide.operation.ChangeOperation;
import io.muster.controller.decide.operation.FreeBrokerId;
import io.muster.controller.decide.operation.SetCordon;
import io.muster.controller.decide.operation.SetTraits;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.controller.decide.suspicion.ReleasePartition;
import io.muster.log.v1.Batch;
import io.muster.log.v1.BrokerTraitsRecord;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.image.InvariantViolation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.record.PeerVersion;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.FreeBrokerIdRequest;
import io.muster.rpc.v1.LiftFencingHoldRequest;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.rpc.v1.PauseBalanceRequest;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.ReleasePartitionRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.rpc.v1.SetBrokerTraitsRequest;
import io.muster.rpc.v1.SetRevocationRequest;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** A small cluster as an image, and what any caller may ask of it. What is decided must fit the image. */
final class FuzzedCluster {
    private static final int BROKERS = 4;

    /** A request in bytes, and the command that it becomes. */
    private record Request<M extends Message>(M example, Parser<M> parser, Function<M, Command<?>> command) {
        Command<?> read(ByteString bytes) throws InvalidProtocolBufferException {
            return command.apply(parser.parseFrom(bytes));
        }
    }

    private final List<Request<?>> requests = new ArrayList<>();
    private final MetadataImage image;

    FuzzedCluster() {
        MetadataImage now = after(MetadataImage.EMPTY, new Bootstrap(StorageIdentity.randomUuid(), 3000));
        for (int id = 1; id <= BROKERS; id++) {
            now = after(now, new RegisterBroker(registration(id), false));
            long epoch = now.broker(id).orElseThrow().epoch();
            now = after(now, new UnfenceBroker(id, epoch, "It is ready."));
        }
        CreateResourceRequest orders = CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(6)
                .setReplicas(2)
                .build();
        image = after(now, new CreateResource(orders));
        changes(orders);
    }

    private void changes(CreateResourceRequest orders) {
        add(
                orders.toBuilder().setName("others").putProperties("a", "b").build(),
                CreateResourceRequest.parser(),
                CreateResource::new);
        add(
                AlterResourceRequest.newBuilder()
                        .setName("orders")
                        .setPartitions(9)
                        .setReplicas(3)
                        .setWeight(200)
                        .build(),
                AlterResourceRequest.parser(),
                AlterResource::of);
        add(
                DeleteResourceRequest.newBuilder().setName("orders").build(),
                DeleteResourceRequest.parser(),
                DeleteResource::new);
        add(
                MovePartitionRequest.newBuilder()
                        .setResource("orders")
                        .setPartition(1)
                        .setTo(2)
                        .build(),
                MovePartitionRequest.parser(),
                MoveLeader::new);
        add(
                ReassignPartitionRequest.newBuilder()
                        .setResource("orders")
                        .setPartition(1)
                        .addReplicas(1)
                        .addReplicas(4)
                        .build(),
                ReassignPartitionRequest.parser(),
                ReassignPartition::new);
        add(
                ElectLeaderRequest.newBuilder()
                        .setResource("orders")
                        .setPartition(1)
                        .setUnclean(true)
                        .build(),
                ElectLeaderRequest.parser(),
                ElectLeader::new);
        add(
                ReleasePartitionRequest.newBuilder()
                        .setResource("orders")
                        .setPartition(1)
                        .build(),
                ReleasePartitionRequest.parser(),
                ReleasePartition::new);
        add(
                SetBrokerFenceRequest.newBuilder().setId(2).setFenced(true).build(),
                SetBrokerFenceRequest.parser(),
                SetFence::new);
        add(
                SetBrokerCordonRequest.newBuilder().setId(2).setCordoned(true).build(),
                SetBrokerCordonRequest.parser(),
                SetCordon::new);
        add(
                SetBrokerTraitsRequest.newBuilder()
                        .setTraits(BrokerTraitsRecord.newBuilder().setBrokerId(2))
                        .build(),
                SetBrokerTraitsRequest.parser(),
                SetTraits::new);
        add(FreeBrokerIdRequest.newBuilder().setId(2).build(), FreeBrokerIdRequest.parser(), FreeBrokerId::new);
        add(
                StartOperationRequest.newBuilder()
                        .setKind(OperationKind.DRAIN)
                        .addBrokers(3)
                        .build(),
                StartOperationRequest.parser(),
                StartOperation::new);
        add(
                ChangeOperationRequest.newBuilder().setId(3).build(),
                ChangeOperationRequest.parser(),
                ChangeOperation::new);
        add(PauseBalanceRequest.getDefaultInstance(), PauseBalanceRequest.parser(), PauseBalance::new);
        add(LiftFencingHoldRequest.getDefaultInstance(), LiftFencingHoldRequest.parser(), LiftHold::new);
        add(
                SetSettingsRequest.newBuilder()
                        .addChanges(SettingChange.newBuilder()
                                .setKey("balance.interval.ms")
                                .setValue("100"))
                        .build(),
                SetSettingsRequest.parser(),
                request -> new SetSettings(request, Settings.DEFAULTS));
        add(
                SetRevocationRequest.getDefaultInstance(),
                SetRevocationRequest.parser(),
                request -> new SetRevocation(request, Voters.NONE));
        add(
                ChangeVotersRequest.newBuilder().setAdd(4).setReason("why not").build(),
                ChangeVotersRequest.parser(),
                request -> new NoteVoters(request, "Node 4 joined the quorum"));
        requests.add(new Request<>(
                registration(9), Registration.parser(), registration -> new RegisterBroker(registration, false)));
    }

    private <M extends Message, R extends Message> void add(
            M example, Parser<M> parser, Function<M, AdminCommand<R>> command) {
        requests.add(new Request<>(example, parser, request -> change(command.apply(request))));
    }

    private static <R extends Message> Command<R> change(AdminCommand<R> command) {
        @SuppressWarnings("unchecked") // only asked for when a kept answer is read
        Class<R> any = (Class<R>) Message.class;
        return new AdminChange<>(
                command, ChangeOptions.newBuilder().setRequestId("r1").build(), any);
    }

    private static Registration registration(int id) {
        return Registration.newBuilder()
                .setBrokerId(id)
                .setIncarnation("i" + id)
                .setDirectoryId("d" + id)
                .setStartNumber(1)
                .setHost("h" + id)
                .setPort(9090)
                .setRack("r" + id % 2)
                .putTags("disk", "ssd")
                .putEndpoints("http", "h:1")
                .setCapacity(100)
                .setMinFormatLevel(1)
                .setProtocol(PeerVersion.PROTOCOL)
                .setMaxFormatLevel(LogCodec.NEWEST_LEVEL)
                .build();
    }

    /** One example of each request; the first byte says which it is. */
    List<byte[]> examples() {
        List<byte[]> examples = new ArrayList<>();
        for (int i = 0; i < requests.size(); i++) {
            examples.add(ByteString.copyFrom(new byte[] {(byte) i})
                    .concat(requests.get(i).example().toByteString())
                    .toByteArray());
        }
        return examples;
    }

    /** The image that the examples are about. */
    MetadataImage image() {
        return image;
    }

    /** Decides a request; what it decides must fit the image, whatever the request says. */
    void ask(byte[] bytes) throws InvalidProtocolBufferException {
        if (bytes.length > 0) {
            Request<?> request = requests.get((bytes[0] & 0xff) % requests.size());
            Command<?> command = request.read(ByteString.copyFrom(bytes, 1, bytes.length - 1));
            try {
                after(image, command);
            } catch (InvariantViolation e) {
                throw new AssertionError("the controller would end: it decided what no voter can apply", e);
            }
        }
    }

    private static MetadataImage after(MetadataImage image, Command<?> command) {
        Decision<?> decision = command.decide(image, DecisionContext.at(image.clockMs() + 1));
        if (decision.isEmpty()) {
            return image;
        }
        return image.apply(Batch.newBuilder()
                        .setBaseOffset(image.nextOffset())
                        .setControllerEpoch(1)
                        .setTimestampMs(1_700_000_000_000L + image.nextOffset())
                        .setClockMs(image.clockMs() + 1)
                        .setCause(decision.cause())
                        .addAllRecords(decision.records())
                        .build())
                .after();
    }
}
