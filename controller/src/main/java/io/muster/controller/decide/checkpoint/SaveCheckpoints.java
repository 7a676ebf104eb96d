package io.muster.controller.decide.checkpoint;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.CheckpointsRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CheckpointResults;
import io.muster.rpc.v1.CheckpointSave;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Stores the checkpoints that brokers have saved, in one batch. A save counts only while its sender leads or releases the partition at the
 * save's leader epoch, so none follows the grant to another owner. The reply has the results of each report, in order.
 */
public record SaveCheckpoints(List<Report> reports) implements Command<List<CheckpointResults>> {
    /** The saves of one broker at one broker epoch. */
    public record Report(int broker, long brokerEpoch, List<CheckpointSave> saves) {
        public Report {
            saves = List.copyOf(saves);
        }

        /** Omits the values, which must not reach a log. */
        @Override
        public String toString() {
            return Sentences.count(saves.size(), "save") + " of broker " + broker;
        }
    }

    public SaveCheckpoints {
        reports = List.copyOf(reports);
    }

    @Override
    public Decision<List<CheckpointResults>> decide(MetadataImage image, DecisionContext context) {
        Rows rows = new Rows(image, context);
        List<CheckpointResults> results = new ArrayList<>();
        for (Report report : reports) {
            CheckpointResults.Builder result = CheckpointResults.newBuilder();
            report.saves().forEach(save -> rows.add(report, save, result));
            results.add(result.build());
        }
        if (rows.record.getSlotsCount() == 0) {
            return Decision.nothing(results);
        }
        String sentence = "Owners saved " + Sentences.count(rows.record.getSlotsCount(), "checkpoint");
        return new Decision<>(
                Decision.cause(CauseKind.CHECKPOINT, Decision.CONTROLLER, sentence),
                List.of(Record.newBuilder().setCheckpoints(rows.record).build()),
                offset -> results);
    }

    /** The accepted saves of one batch. */
    private static final class Rows {
        private final MetadataImage image;
        private final DecisionContext context;
        private final CheckpointsRecord.Builder record = CheckpointsRecord.newBuilder();
        /** By slot. A repeated save may be in the same batch as the original. */
        private final Map<Integer, Long> sequences = new HashMap<>();

        private long growthBytes;

        Rows(MetadataImage image, DecisionContext context) {
            this.image = image;
            this.context = context;
        }

        void add(Report report, CheckpointSave save, CheckpointResults.Builder result) {
            if (save.getLeaderEpoch() >= image.nextOffset()) {
                return; // a later controller granted it, and gets the save in the broker's next session
            }
            PartitionState state =
                    image.partition(save.getResourceId(), save.getPartition()).orElse(null);
            if (state == null || !isOwner(report, save, state)) {
                result.addFenced(save.getSequence());
            } else if (save.getSequence() <= storedSequence(state)) {
                result.addStored(save.getSequence());
            } else {
                long growth =
                        image.checkpoints().growth(state.slot(), save.getValue().size());
                rejection(growth)
                        .ifPresentOrElse(
                                why -> result.addRejected(save.getSequence()).setRejection(why), () -> {
                                    store(state.slot(), save, growth);
                                    result.addStored(save.getSequence());
                                });
            }
        }

        /** A revoke clears the leader and keeps the epoch, so the final saves come from the releasing broker. */
        private boolean isOwner(Report report, CheckpointSave save, PartitionState state) {
            return state.leaderEpoch() == save.getLeaderEpoch()
                    && (state.leader() == report.broker() || state.releasing() == report.broker())
                    && image.broker(report.broker())
                            .filter(broker -> broker.epoch() == report.brokerEpoch())
                            .isPresent();
        }

        private long storedSequence(PartitionState state) {
            return sequences.getOrDefault(
                    state.slot(),
                    image.checkpoints()
                            .at(state.slot())
                            .filter(stored -> stored.leaderEpoch() == state.leaderEpoch())
                            .map(stored -> stored.sequence())
                            .orElse(0L));
        }

        private Optional<String> rejection(long growth) {
            return growth <= 0 ? Optional.empty() : context.quota().checkpointShortage(image, growthBytes + growth);
        }

        private void store(int slot, CheckpointSave save, long growth) {
            record.addSlots(slot)
                    .addValues(save.getValue())
                    .addLeaderEpochs(save.getLeaderEpoch())
                    .addSequences(save.getSequence());
            sequences.put(slot, save.getSequence());
            growthBytes += Math.max(0, growth);
        }
    }
}
