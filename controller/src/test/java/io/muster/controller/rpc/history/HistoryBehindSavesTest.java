package io.muster.controller.rpc.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.muster.controller.Rig;
import io.muster.controller.decide.checkpoint.SaveCheckpoints;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.log.HistoryReader;
import io.muster.metadata.log.HistoryStart;
import io.muster.metadata.log.MetadataLog;
import io.muster.rpc.v1.CheckpointSave;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.HistoryChange;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An operator creates a resource, its owner saves checkpoints, and the operator creates another one. The disk keeps only what follows the first save. */
class HistoryBehindSavesTest {
    private static final HistoryStart NONE_PURGED = HistoryStart.ORIGIN;

    @AutoClose
    private final Rig rig = new Rig().lead();

    private final RecentChanges recent = new RecentChanges();
    private final List<Applied> replayed = new ArrayList<>();
    private HistoryStart afterFirstSave = NONE_PURGED;

    @BeforeEach
    void fill() {
        long epoch = rig.join(1);
        create("orders");
        save(epoch, 1);
        afterFirstSave =
                new HistoryStart(rig.log.image().nextOffset(), rig.log.image().timestampMs());
        save(epoch, 2);
        create("payments");
        rig.log.readHistory(reader(true, applied -> {
            recent.add(applied);
            return true;
        }));
    }

    private void create(String name) {
        rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(1)
                .setReplicas(1)
                .build()));
    }

    private void save(long brokerEpoch, long sequence) {
        PartitionState state = rig.log.image().partitionAt(0);
        CheckpointSave save = CheckpointSave.newBuilder()
                .setSequence(sequence)
                .setResourceId(state.resource().id())
                .setLeaderEpoch(state.leaderEpoch())
                .setValue(ByteString.copyFromUtf8("cursor"))
                .build();
        rig.ask(new SaveCheckpoints(List.of(new SaveCheckpoints.Report(1, brokerEpoch, List.of(save)))));
    }

    private static HistoryReader reader(boolean needsSaves, Predicate<Applied> next) {
        return new HistoryReader() {
            @Override
            public void begins(MetadataImage image) {}

            @Override
            public boolean next(Applied applied) {
                return next.test(applied);
            }

            @Override
            public boolean needsSaves() {
                return needsSaves;
            }
        };
    }

    /** The rig's log, as if everything before {@code start} had been purged. */
    private MetadataLog logFrom(HistoryStart start) {
        return (MetadataLog) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MetadataLog.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("readHistory")) {
                        HistoryReader asker = (HistoryReader) arguments[1];
                        rig.log.readHistory(reader(asker.needsSaves(), applied -> {
                            replayed.add(applied);
                            return applied.offset() < start.offset() || asker.next(applied);
                        }));
                        return null;
                    }
                    return method.getName().equals("historyStarts")
                            ? List.of(start)
                            : method.invoke(rig.log, arguments);
                });
    }

    private ReadHistoryReply read(HistoryStart start, ReadHistoryRequest.Builder request) {
        MetadataImage image = rig.log.image();
        ReadHistoryReply.Builder whole = ReadHistoryReply.newBuilder();
        new HistoryHandler(logFrom(start))
                .send(
                        request.build(),
                        image,
                        () -> recent.read(request.build(), image.nextOffset()),
                        new StreamObserver<>() {
                            @Override
                            public void onNext(ReadHistoryReply piece) {
                                whole.mergeFrom(piece);
                            }

                            @Override
                            public void onError(Throwable error) {
                                throw new AssertionError(error);
                            }

                            @Override
                            public void onCompleted() {}
                        });
        return whole.build();
    }

    private static ReadHistoryRequest.Builder all() {
        return ReadHistoryRequest.newBuilder();
    }

    @Test
    void changesThatTheDiskHasLostComeFromMemory() {
        for (var request : List.of(all(), all().setLimit(1), all().setLimit(2), all().setFromOffset(2))) {
            assertThat(read(afterFirstSave, request)).as("%s", request).isEqualTo(read(NONE_PURGED, request));
        }
        assertThat(read(afterFirstSave, all().setLimit(2)).getChangesList())
                .extracting(change -> change.getCause().getSentence())
                .satisfiesExactly(
                        first -> assertThat(first).contains("orders"),
                        second -> assertThat(second).contains("payments"));
    }

    @Test
    void aSearchThatMemoryCannotAnswerSaysHowFarBackTheDiskReaches() {
        for (var request :
                List.of(all().setBroker(1), all().setResource("payments"), all().addKinds(CauseKind.CHECKPOINT))) {
            ReadHistoryReply reply = read(afterFirstSave, request);

            assertThat(new HistoryStart(reply.getFirstOffset(), reply.getFirstTimestampMs()))
                    .isEqualTo(afterFirstSave);
            assertThat(reply.getChangesList())
                    .extracting(HistoryChange::getOffset)
                    .singleElement()
                    .matches(offset -> offset >= afterFirstSave.offset());
        }
    }

    @Test
    void onlyASearchForSavesAppliesThem() {
        assertThat(read(NONE_PURGED, all().setResource("payments")).getChangesList())
                .hasSize(1);
        assertThat(replayed).allMatch(applied -> applied.after().checkpoints().count() == 0);

        var saves = all().setResource("orders").setPartition(0).addKinds(CauseKind.CHECKPOINT);
        assertThat(read(NONE_PURGED, saves).getChangesList())
                .flatExtracting(HistoryChange::getEffectsList)
                .containsExactly("checkpoint of 6 bytes", "checkpoint of 6 bytes");
    }
}
