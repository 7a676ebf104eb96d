package log;

import io.muster.agent.Follower;
import io.muster.agent.Ownership;
import io.muster.agent.ReplicationTracker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The leader of one partition: it appends messages, answers the followers' fetches, and tells the tracker of both. */
public final class Leadership {
    private static final Duration MAX_LAG = Duration.ofSeconds(2);

    /** Below the lag, so that a follower outside the ready set is heard in time. */
    private static final long LONG_POLL_MS = 1500;

    /** Set by {@code muster torment}. */
    private static final String JOURNAL = System.getenv("TORMENT_JOURNAL");

    private final Log log;
    private final Ownership ownership;
    private final ReplicationTracker tracker;
    private final long firstEnd;

    Leadership(Log log, Ownership ownership, long highWatermark) {
        this.log = log;
        this.ownership = ownership;
        log.fence(ownership.epoch());
        this.firstEnd = end();
        this.tracker = ownership.readySet().track(Math.min(highWatermark, firstEnd), firstEnd, MAX_LAG);
    }

    /** Returns the offset of the message when every ready replica has it: acks=all. */
    long produce(String message) throws Exception {
        if (!hasMinimum()) {
            throw new IOException("too few replicas are ready");
        }
        long end = append(List.of(message));
        committed(end).get(2 * MAX_LAG.toMillis(), TimeUnit.MILLISECONDS);
        return end - 1;
    }

    /** False while a write could not be acknowledged, so it should not be stored. */
    public boolean hasMinimum() {
        return ownership.readySet().hasMinimum();
    }

    /** Stores messages at consecutive offsets, and returns the offset after them. */
    public long append(List<String> messages) throws Exception {
        long askedNs = System.nanoTime();
        long end = ownership.guard(() -> journal(askedNs, log.append(ownership.epoch(), messages)));
        tracker.appended(end);
        return end;
    }

    /** Completes when every ready replica has the messages before {@code end}. */
    public Future<?> committed(long end) {
        return tracker.committed(end).toCompletableFuture();
    }

    /** The message at an offset below the end. It is committed if the offset is below the high watermark. */
    public String read(long offset) {
        return log.read(offset, offset + 1).get(0).message();
    }

    private long journal(long askedNs, long end) throws IOException {
        if (JOURNAL != null) {
            String line = ownership.nodeId() + " " + ownership.partition() + " " + ownership.epoch() + " " + askedNs;
            Files.writeString(Path.of(JOURNAL), line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
        return end;
    }

    /** A fetch also says how much the follower has. That counts only if its log agrees with this one. */
    List<String> fetch(String sender, Log.End theirs) throws Exception {
        Follower follower = Follower.decode(sender);
        if (follower.leaderEpoch() != ownership.epoch()) {
            throw new IOException("this broker leads at another epoch");
        }
        Log.End ours = log.endOf(theirs.epoch());
        if (ours.epoch() != theirs.epoch() || ours.position() < theirs.position()) {
            return confirmed(List.of("DIVERGED", "" + ours.epoch(), "" + ours.position()));
        }
        tracker.replicated(follower, theirs.position());
        log.await(theirs.position(), LONG_POLL_MS);
        List<String> reply = new ArrayList<>(List.of("ENTRIES", "" + highWatermark()));
        for (Log.Entry entry : log.read(theirs.position(), Long.MAX_VALUE)) {
            reply.addAll(List.of("" + entry.epoch(), entry.message()));
        }
        return confirmed(reply);
    }

    /** Once released, this broker may have truncated its log for another leader. */
    private List<String> confirmed(List<String> reply) throws Exception {
        return ownership.guard(() -> reply);
    }

    public long highWatermark() {
        return tracker.highWatermark();
    }

    /** False while the high watermark may be below that of an earlier leader. */
    public boolean knowsHighWatermark() {
        return highWatermark() >= firstEnd;
    }

    public long end() {
        return log.end().position();
    }
}
