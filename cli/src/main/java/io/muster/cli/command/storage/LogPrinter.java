package io.muster.cli.command.storage;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.muster.cli.command.Labels;
import io.muster.cli.output.Json;
import io.muster.log.v1.Batch;
import io.muster.log.v1.CheckpointsRecord;
import io.muster.log.v1.LogEntry;
import io.muster.log.v1.PartitionLoadRecord;
import io.muster.log.v1.ProofOfDeath;
import io.muster.log.v1.Record;
import io.muster.log.v1.SuspectRecord;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.PartitionChange;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionLoads;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.image.resource.ResourcePolicy;
import io.muster.quorum.files.RatisLogReader.Item;
import io.muster.text.OneLine;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Prints the items of the log in order. It replays them as a voter does, to find out which batches are valid (a deposed
 * controller's are not) and what each batch changed. Not thread-safe.
 */
abstract class LogPrinter implements Consumer<Item>, AutoCloseable {
    final PrintWriter out;
    private final long from;
    private final boolean all;
    private MetadataImage image = MetadataImage.EMPTY;
    private boolean unfinished;

    LogPrinter(PrintWriter out, long from, boolean all) {
        this.out = out;
        this.from = from;
        this.all = all;
    }

    @Override
    public final void accept(Item item) {
        switch (item) {
            case Item.Snapshot snapshot -> {
                image = snapshot.image();
                snapshot(snapshot);
            }
            case Item.Entry entry -> entry(entry);
            case Item.Configuration(long index, long term, var voters)
            when all -> other(index, term, "configuration", voters.toString());
            case Item.Metadata(long index, long term, long commitIndex)
            when all -> other(index, term, "commit", "up to index " + commitIndex);
            case Item.Configuration _, Item.Metadata _ -> {}
            case Item.UnfinishedTail _ -> unfinished = true;
        }
    }

    private void entry(Item.Entry item) {
        LogEntry entry = item.entry();
        if (entry.getBarrierId() != 0 && all) {
            other(item.index(), item.term(), "barrier", "of epoch " + entry.getControllerEpoch());
        }
        for (Batch batch : entry.getBatchesList()) {
            boolean counts = entry.getControllerEpoch() == item.term()
                    && batch.getControllerEpoch() == item.term()
                    && batch.getBaseOffset() == image.nextOffset();
            Applied applied = counts ? image.apply(batch) : null;
            if (applied != null) {
                image = applied.after();
            }
            if (batch.getBaseOffset() >= from) {
                batch(item, batch, applied);
            }
        }
    }

    /** The snapshot that the log starts from. */
    abstract void snapshot(Item.Snapshot snapshot);

    /**
     * A batch.
     *
     * @param applied what it changed; null if the batch is ignored
     */
    abstract void batch(Item.Entry entry, Batch batch, @Nullable Applied applied);

    /** An entry that has no offset. */
    abstract void other(long index, long term, String kind, String what);

    /** Called after the last item; prints warnings. */
    void finish(PrintWriter err) {
        if (unfinished) {
            err.println("The last entry is incomplete: it is still being written, or a crash interrupted the write. "
                    + "It is not committed.");
            err.flush();
        }
    }

    @Override
    public void close() {
        out.flush();
    }

    /** A dump is shared in bug reports, and the values of checkpoints are the application's data. */
    private static Record withoutValues(Record record) {
        return record.hasCheckpoints()
                ? record.toBuilder()
                        .setCheckpoints(record.getCheckpoints().toBuilder().clearValues())
                        .build()
                : record;
    }

    /** Text output. */
    static final class AsText extends LogPrinter {
        AsText(PrintWriter out, long from, boolean all) {
            super(out, from, all);
        }

        @Override
        protected void snapshot(Item.Snapshot snapshot) {
            MetadataImage image = snapshot.image();
            out.println("snapshot of offsets below " + image.nextOffset() + ": " + image.brokerCount() + " brokers, "
                    + image.resourceCount() + " resources, " + image.partitionCount() + " partitions ("
                    + snapshot.file() + ")");
        }

        @Override
        protected void batch(Item.Entry entry, Batch batch, @Nullable Applied applied) {
            var cause = batch.getCause();
            out.println(OneLine.of("offset " + batch.getBaseOffset() + "  index " + entry.index() + "  epoch "
                    + batch.getControllerEpoch() + "  " + Instant.ofEpochMilli(batch.getTimestampMs()) + "  "
                    + cause.getKind() + " by " + (cause.getActor().isEmpty() ? "-" : cause.getActor())
                    + (cause.getRequestId().isEmpty() ? "" : " request " + cause.getRequestId())
                    + (cause.getSentence().isEmpty() ? "" : ": " + cause.getSentence())));
            if (applied == null) {
                out.println("    ignored: a deposed controller decided it, or it follows a lost batch");
            }
            for (Record record : batch.getRecordsList()) {
                boolean isShownByPartition = record.hasPartitionChanges()
                        || record.hasResource()
                        || record.hasResourcePolicy()
                        || record.getResourceSize().getReplicasCount() > 0;
                if (applied != null && isShownByPartition) {
                    continue; // printed below as text
                }
                if (applied != null && record.hasSuspect()) {
                    suspect(record.getSuspect(), applied.after());
                    continue;
                }
                if (applied != null && record.hasPartitionLoad()) {
                    loads(record.getPartitionLoad(), applied);
                    continue;
                }
                if (applied != null && record.hasCheckpoints()) {
                    checkpoints(record.getCheckpoints(), applied.after());
                    continue;
                }
                out.println("    " + Json.compact(withoutValues(record)));
            }
            if (applied != null) {
                applied.delta().created().forEach(this::resource);
                applied.delta().altered().forEach(this::resource);
                applied.delta().partitions().forEach(this::partition);
            }
        }

        private void suspect(SuspectRecord suspect, MetadataImage after) {
            PartitionState state = after.partitionAt(suspect.getSlot());
            String what = suspect.getStrikes() == 0
                    ? "no longer suspected"
                    : (suspect.getParked() ? "parked" : "suspected") + "  failures in a row " + suspect.getStrikes()
                            + ": " + suspect.getReason();
            out.println("    " + state.name() + "  " + what);
        }

        private void checkpoints(CheckpointsRecord record, MetadataImage after) {
            for (int i = 0; i < record.getSlotsCount(); i++) {
                out.println("    " + after.partitionAt(record.getSlots(i)).name() + "  checkpoint of "
                        + record.getValues(i).size() + " bytes");
            }
            for (int slot : record.getClearedSlotsList()) {
                out.println("    " + after.partitionAt(slot).name() + "  checkpoint cleared");
            }
        }

        private void loads(PartitionLoadRecord record, Applied applied) {
            PartitionLoads before = applied.before().sets().loads();
            PartitionLoads.slots(record)
                    .forEach(slot -> out.println(
                            "    " + applied.after().partitionAt(slot).name() + "  load " + before.of(slot) + " -> "
                                    + PartitionLoads.load(record)));
        }

        private void resource(Resource resource) {
            ProofOfDeath proof = resource.policy().proofOfDeath();
            out.println("    resource " + resource.name() + "  id " + resource.id() + "  partitions "
                    + resource.planned() + "  replicas " + resource.replicationFactor() + "  state "
                    + resource.stateKind() + "  ownership " + resource.ownership()
                    + (proof == ProofOfDeath.PROOF_OF_DEATH_UNSPECIFIED ? "" : "  proof of death " + Labels.show(proof))
                    + (resource.requiredTags().isEmpty() ? "" : "  tags " + Labels.show(resource.requiredTags()))
                    + (resource.policy().properties().isEmpty()
                            ? ""
                            : "  properties "
                                    + Labels.show(
                                            new TreeMap<>(resource.policy().properties())))
                    + (resource.policy().weight() == ResourcePolicy.NORMAL_WEIGHT
                            ? ""
                            : "  weight " + resource.policy().weight())
                    + (resource.affinity().isColocated()
                            ? "  co-located with resource id "
                                    + resource.affinity().colocatedWith()
                            : "")
                    + (resource.affinity().isApart()
                            ? "  apart from resource id " + resource.affinity().apartFrom()
                            : "")
                    + (resource.isPaused() ? "  paused" : ""));
        }

        private void partition(PartitionChange change) {
            PartitionState before = change.before();
            PartitionState after = change.after();
            if (after == null) {
                return; // deleted with its resource, whose record says so
            }
            StringBuilder line = new StringBuilder("    ")
                    .append(after.resource().name())
                    .append('/')
                    .append(after.partition());
            if (before == null) {
                out.println(line.append("  leader ")
                        .append(name(after.leader()))
                        .append("  replicas ")
                        .append(Arrays.toString(after.replicas())));
                return;
            }
            changed(line, "leader", name(before.leader()), name(after.leader()));
            changed(line, "epoch", before.leaderEpoch(), after.leaderEpoch());
            changed(line, "replicas", Arrays.toString(before.replicas()), Arrays.toString(after.replicas()));
            changed(line, "ready", Arrays.toString(before.readyBrokers()), Arrays.toString(after.readyBrokers()));
            changed(
                    line,
                    "eligible",
                    Arrays.toString(before.brokersIn(before.eligibleMask())),
                    Arrays.toString(after.brokersIn(after.eligibleMask())));
            changed(
                    line,
                    "missing",
                    Arrays.toString(before.brokersIn(before.missingMask())),
                    Arrays.toString(after.brokersIn(after.missingMask())));
            changed(
                    line,
                    "unflushed",
                    Arrays.toString(before.brokersIn(before.unflushedMask())),
                    Arrays.toString(after.brokersIn(after.unflushedMask())));
            changed(line, "written", before.isWritten(), after.isWritten());
            changed(line, "releasing", name(before.releasing()), name(after.releasing()));
            changed(line, "next", name(before.target()), name(after.target()));
            changed(line, "phase", before.phase(), after.phase());
            out.println(line);
        }

        private static void changed(StringBuilder line, String what, Object before, Object after) {
            if (!before.equals(after)) {
                line.append("  ")
                        .append(what)
                        .append(' ')
                        .append(before)
                        .append(" -> ")
                        .append(after);
            }
        }

        private static String name(int broker) {
            return broker < 0 ? "none" : Integer.toString(broker);
        }

        @Override
        protected void other(long index, long term, String kind, String what) {
            out.println(kind + "  index " + index + "  term " + term + "  " + what);
        }
    }

    /** JSON output: one object, written while the log is read. */
    static final class AsJson extends LogPrinter {
        private boolean open;

        AsJson(PrintWriter out, long from, boolean all) {
            super(out, from, all);
        }

        /** Opens the object with the first item, so that nothing is printed if the log cannot be read. */
        private void open() {
            if (!open) {
                out.print("{\"entries\": [");
                open = true;
            }
        }

        private JsonObject item(String kind, long index, long term) {
            JsonObject json = new JsonObject();
            json.addProperty("kind", kind);
            json.addProperty("index", index);
            json.addProperty("term", term);
            return json;
        }

        private void print(JsonObject json) {
            out.print(open ? ",\n" : "");
            open();
            out.print(json);
        }

        @Override
        protected void snapshot(Item.Snapshot snapshot) {
            JsonObject json = item("snapshot", snapshot.index(), snapshot.term());
            json.addProperty("nextOffset", snapshot.image().nextOffset());
            json.addProperty("brokers", snapshot.image().brokerCount());
            json.addProperty("resources", snapshot.image().resourceCount());
            json.addProperty("partitions", snapshot.image().partitionCount());
            json.addProperty("file", snapshot.file().toString());
            print(json);
        }

        @Override
        protected void batch(Item.Entry entry, Batch batch, @Nullable Applied applied) {
            JsonObject json = item("batch", entry.index(), entry.term());
            json.addProperty("counts", applied != null);
            Batch.Builder shown = batch.toBuilder().clearRecords();
            batch.getRecordsList().forEach(record -> shown.addRecords(withoutValues(record)));
            json.add("batch", JsonParser.parseString(Json.of(shown.build())));
            print(json);
        }

        @Override
        protected void other(long index, long term, String kind, String what) {
            JsonObject json = item(kind, index, term);
            json.addProperty("what", what);
            print(json);
        }

        @Override
        protected void finish(PrintWriter err) {
            open();
            super.finish(err);
        }

        @Override
        public void close() {
            if (open) {
                out.println("]}");
            }
            super.close();
        }
    }
}
