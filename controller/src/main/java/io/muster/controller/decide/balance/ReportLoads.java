package io.muster.controller.decide.balance;

import static io.muster.controller.decide.Sentences.addCount;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionLoads;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.LoadSteps;
import io.muster.rpc.v1.LoadReport;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.roaringbitmap.RoaringBitmap;

/**
 * Partitions became heavier or lighter, as the application says that leads them. Balance evens out the load later. What the broker does
 * not lead, and what is no {@linkplain LoadSteps step}, is passed over. True if something changed.
 *
 * <p>Brokers apply the hysteresis, but a new owner does not know the recorded step. So a report of an adjacent step changes nothing, unless
 * it makes the partition a normal one.
 *
 * @param id the broker
 * @param epoch its epoch
 * @param loads partitions with their load
 */
public record ReportLoads(int id, long epoch, List<LoadReport> loads) implements Command<Boolean> {
    public ReportLoads {
        loads = List.copyOf(loads);
    }

    @Override
    public boolean canWait() {
        return true;
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        KnownBrokers.current(image, id, epoch);
        TreeMap<Integer, RoaringBitmap> changed = new TreeMap<>();
        int heavier = 0;
        int lighter = 0;
        for (LoadReport report : loads) {
            if (!LoadSteps.isStep(report.getLoad())) {
                continue;
            }
            int step = report.getLoad();
            for (int p : report.getPartitions().getPartitionsList()) {
                PartitionState state = image.partition(report.getPartitions().getResourceId(), p)
                        .orElse(null);
                if (state == null || state.leader() != id) {
                    continue;
                }
                int before = image.sets().loads().of(state.slot());
                if (step == LoadSteps.NORMAL ? before != step : !LoadSteps.areAdjacent(before, step)) {
                    changed.computeIfAbsent(step, load -> new RoaringBitmap()).add(state.slot());
                    heavier += before < step ? 1 : 0;
                    lighter += before > step ? 1 : 0;
                }
            }
        }
        if (changed.isEmpty()) {
            return Decision.nothing(false);
        }
        List<Record> records = new ArrayList<>();
        changed.forEach((load, slots) -> records.add(Record.newBuilder()
                .setPartitionLoad(PartitionLoads.record(load, slots))
                .build()));
        return Decision.of(CauseKind.LOAD_CHANGE, Decision.actor(id), sentence(heavier, lighter), records);
    }

    private String sentence(int heavier, int lighter) {
        List<String> parts = new ArrayList<>();
        addCount(parts, heavier, "partition", "became heavier");
        addCount(parts, lighter, "partition", "became lighter");
        return String.join(", ", parts) + ", as broker " + id + " reported";
    }
}
