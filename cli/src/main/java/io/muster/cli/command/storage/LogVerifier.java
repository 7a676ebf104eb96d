package io.muster.cli.command.storage;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.muster.log.v1.LogEntry;
import io.muster.metadata.image.ImageLoader;
import io.muster.metadata.image.ImageWriter;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.quorum.files.RatisLogReader;
import io.muster.quorum.files.RatisLogReader.Item;
import io.muster.testkit.invariant.ImageHash;
import io.muster.testkit.invariant.InvariantBroken;
import io.muster.testkit.invariant.Invariants;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Replays a log as a voter would, and checks the invariants independently of the voter's code. Not thread-safe. */
final class LogVerifier implements Consumer<Item> {
    /** Invariants that cannot be checked from a log alone, and why. */
    private static final Map<Integer, String> NOT_JUDGED = new TreeMap<>(Map.ofEntries(
            Map.entry(7, "deadlines exist only in the controller's memory"),
            Map.entry(11, "rejected requests are not logged"),
            Map.entry(12, "the log does not record which faults occurred"),
            Map.entry(14, "the log does not record which voters were connected"),
            Map.entry(15, "the log does not record the application's data"),
            Map.entry(16, "the log does not record the application's data"),
            Map.entry(17, "the log does not record which faults occurred"),
            Map.entry(18, "the log does not record leases"),
            Map.entry(19, "the log does not record leases"),
            Map.entry(20, "the log does not record the application's data"),
            Map.entry(21, "the log does not record the observed status"),
            Map.entry(22, "the log does not record the application's data"),
            Map.entry(23, "the log does not record which brokers were healthy"),
            Map.entry(24, "the log does not record leases"),
            Map.entry(25, "the log does not record the starts of voters"),
            Map.entry(27, "the log does not record what owners have read"),
            Map.entry(28, "the log does not record which candidates were healthy")));

    private final Invariants invariants = new Invariants(1);
    /** Snapshots on the same disk that the log passes: index to image. */
    private final Map<Long, MetadataImage> snapshots = new TreeMap<>();

    private final TreeSet<Long> terms = new TreeSet<>();
    private final TreeSet<Integer> brokers = new TreeSet<>();
    private long firstOffset;
    private long batches;
    private long entries;
    private long barriers;
    private boolean unfinished;
    private boolean predatesClusterClock;
    private @Nullable InvariantBroken broken;
    private long brokenAtIndex = -1;
    private long brokenAtOffset = -1;

    /** @param snapshots snapshots on the same disk; each is compared with the replayed state at its index */
    LogVerifier(Iterable<Item.Snapshot> snapshots) {
        snapshots.forEach(snapshot -> this.snapshots.put(snapshot.index(), snapshot.image()));
    }

    /** Reads the whole log of a directory; stops checking at the first violation. */
    static LogVerifier verify(Path dir) {
        LogVerifier verifier = new LogVerifier(RatisLogReader.snapshots(dir));
        RatisLogReader.read(dir, verifier);
        verifier.finish();
        return verifier;
    }

    /** The log has ended. */
    void finish() {
        if (broken == null) {
            judge(-1, this::readsBackTheSame);
        }
    }

    boolean holds() {
        return broken == null;
    }

    @Override
    public void accept(Item item) {
        if (broken != null) {
            return;
        }
        switch (item) {
            case Item.Snapshot snapshot -> {
                firstOffset = snapshot.image().nextOffset();
                terms.add(snapshot.term());
                snapshot.image().brokers().forEach(b -> brokers.add(b.id()));
                invariants.startFrom(snapshot.term(), snapshot.image());
            }
            case Item.Entry entry -> entry(entry.index(), entry.term(), entry.entry());
            case Item.Configuration configuration -> terms.add(configuration.term());
            case Item.Metadata _ -> {}
            case Item.UnfinishedTail _ -> unfinished = true;
        }
    }

    private void entry(long index, long term, LogEntry entry) {
        entries++;
        barriers += entry.getBarrierId() != 0 ? 1 : 0;
        terms.add(term);
        predatesClusterClock |= entry.getBatchesList().stream().anyMatch(batch -> batch.getClockMs() == 0);
        long before = invariants.image().nextOffset();
        judge(index, () -> invariants.committed(term, entry));
        MetadataImage image = invariants.image();
        batches += image.nextOffset() - before;
        for (Broker broker : image.brokers()) {
            brokers.add(broker.id());
        }
        MetadataImage snapshot = snapshots.get(index);
        if (snapshot != null) {
            judge(
                    index,
                    () -> invariants.judge(
                            2,
                            hash(snapshot) == hash(invariants.image()),
                            "the snapshot of index " + index + " differs from the replayed log at offset "
                                    + invariants.image().nextOffset()));
        }
    }

    /**
     * Versions without the cluster clock stored no absences in snapshots. Loading estimates them and later snapshots inherit the
     * estimate, while a replay computes them exactly.
     */
    private long hash(MetadataImage image) {
        return predatesClusterClock ? ImageHash.withoutAbsences(image) : ImageHash.of(image);
    }

    /** Checks that the final image survives being written as a snapshot and read back. */
    private void readsBackTheSame() {
        MetadataImage image = invariants.image();
        ImageLoader loader = new ImageLoader(ImageWriter.header(image));
        ImageWriter.write(image, loader::add);
        invariants.judge(
                2,
                ImageHash.of(loader.finish()) == ImageHash.of(image),
                "the image at offset " + image.nextOffset() + " changed when it was written as a snapshot and read "
                        + "back");
    }

    private void judge(long index, Runnable check) {
        try {
            check.run();
        } catch (InvariantBroken e) {
            broken = e;
            brokenAtIndex = index;
            brokenAtOffset = invariants.judgedOffset();
        }
    }

    // ---- results

    void print(PrintWriter out) {
        MetadataImage image = invariants.image();
        row(out, "log entries", entries + " (" + barriers + " barriers)");
        row(out, "batches", batches + ", and " + invariants.ignored() + " ignored");
        row(
                out,
                "offsets",
                batches == 0
                        ? "none after the snapshot, which covers offsets below " + firstOffset
                        : firstOffset + " to " + (image.nextOffset() - 1)
                                + (firstOffset > 0 ? ", after a snapshot of the earlier ones" : ""));
        row(out, "terms", terms.isEmpty() ? "none" : terms.size() + ", from " + terms.first() + " to " + terms.last());
        row(out, "brokers", brokers.size() + " " + brokers);
        row(out, "partitions", image.partitionCount() + " in " + image.resourceCount() + " resources");
        row(out, "snapshots compared", String.valueOf(snapshots.size()));
        for (int number = 1; number <= Invariants.LAST; number++) {
            long checks = invariants.checks().getOrDefault(number, 0L);
            String why = NOT_JUDGED.get(number);
            row(
                    out,
                    "invariant " + number,
                    why != null
                            ? "not checked: " + why
                            : checks == 0
                                    ? "not checked: this log has nothing that it applies to"
                                    : String.format(Locale.ROOT, "%,d checks", checks));
        }
        if (unfinished) {
            row(
                    out,
                    "note",
                    "the last entry is incomplete (still being written, or interrupted by a crash) and not "
                            + "committed");
        }
        row(out, "verdict", broken == null ? "no violation found" : sentence());
    }

    /** The first violation and where it is. */
    private String sentence() {
        return broken == null
                ? ""
                : broken.getMessage() + " (at offset " + brokenAtOffset
                        + (brokenAtIndex < 0 ? "" : ", log index " + brokenAtIndex) + ")";
    }

    private static void row(PrintWriter out, String name, String value) {
        out.printf(Locale.ROOT, "%-20s %s%n", name, value);
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("holds", holds());
        json.addProperty("entries", entries);
        json.addProperty("barriers", barriers);
        json.addProperty("batches", batches);
        json.addProperty("ignoredBatches", invariants.ignored());
        json.addProperty("firstOffset", firstOffset);
        json.addProperty("nextOffset", invariants.image().nextOffset());
        json.add("terms", numbers(terms));
        json.add("brokers", numbers(brokers));
        json.addProperty("partitions", invariants.image().partitionCount());
        json.addProperty("snapshotsCompared", snapshots.size());
        JsonObject checks = new JsonObject();
        invariants.checks().forEach((number, n) -> checks.addProperty(String.valueOf(number), n));
        json.add("invariantChecks", checks);
        JsonObject notJudged = new JsonObject();
        NOT_JUDGED.forEach((number, why) -> notJudged.addProperty(String.valueOf(number), why));
        json.add("notJudged", notJudged);
        InvariantBroken first = broken;
        if (first != null) {
            JsonObject violation = new JsonObject();
            violation.addProperty("invariant", first.number());
            violation.addProperty("offset", brokenAtOffset);
            violation.addProperty("index", brokenAtIndex);
            violation.addProperty("what", first.getMessage());
            json.add("violation", violation);
        }
        return json;
    }

    private static JsonArray numbers(Iterable<? extends Number> numbers) {
        JsonArray array = new JsonArray();
        numbers.forEach(array::add);
        return array;
    }
}
