package log;

import io.muster.agent.ReplicaView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Copies one partition from its leader, on a thread of its own, for as long as the replica is open. */
final class Fetcher {
    private static final long BACKOFF_MS_MIN = 10;
    private static final long BACKOFF_MS_MAX = 320;

    private final Log log;
    private ReplicaView view;
    private String address;
    private Wire wire;
    private boolean closed;
    private long backoffMs;
    private volatile long highWatermark;

    Fetcher(Log log) {
        this.log = log;
        Wire.daemon(this::run);
    }

    /** Follows the leader of this view from now on, if there is one. */
    synchronized void follow(ReplicaView next) {
        log.fence(next.leaderEpoch());
        view = next;
        String leaders = next.leaderToFollow()
                .map(leader -> leader.endpoints().get("replica"))
                .orElse(null);
        if (leaders == null || !leaders.equals(address)) {
            disconnect(); // do not wait for a reply of the last leader
        }
        address = leaders;
        backoffMs = 0;
        notifyAll();
    }

    private void run() throws InterruptedException {
        for (String leader = awaitLeader(); leader != null; leader = awaitLeader()) {
            try (Wire connection = Wire.connect(leader)) {
                while (true) {
                    fetch(connection, current(leader, connection));
                }
            } catch (IOException e) {
                backOff();
            }
        }
    }

    /**
     * Retries are quick only after a new view, whose leader may still be starting. When a leader dies, those of hundreds
     * of fetchers would delay the failover. A new view ends the wait.
     */
    private synchronized void backOff() throws InterruptedException {
        long ms = backoffMs;
        backoffMs = Math.clamp(2 * ms, BACKOFF_MS_MIN, BACKOFF_MS_MAX);
        if (ms > 0) {
            wait(ms);
        }
    }

    /** Null when the replica is closed or has failed. */
    private synchronized String awaitLeader() throws InterruptedException {
        while (address == null && !closed) {
            wait();
        }
        return closed || !log.isOpen() ? null : address;
    }

    private synchronized ReplicaView current(String leader, Wire connection) throws IOException {
        if (closed || !leader.equals(address)) {
            throw new IOException("the leader has changed");
        }
        if (wire == connection) {
            backoffMs = BACKOFF_MS_MAX; // a fetch has succeeded
        }
        wire = connection;
        return view;
    }

    private void fetch(Wire leader, ReplicaView seen) throws IOException {
        Log.End end = log.end();
        long epoch = seen.leaderEpoch();
        List<String> reply = leader.call("FETCH", seen.partition(), seen.self().encode(), end.epoch(), end.position());
        if (reply.get(0).equals("DIVERGED")) {
            // Both logs agree at most up to the end of the last epoch that they share.
            log.truncate(
                    epoch,
                    Math.min(
                            Long.parseLong(reply.get(2)),
                            log.endOf(Long.parseLong(reply.get(1))).position()));
            highWatermark = Math.min(highWatermark, log.end().position()); // only after an unclean election
            return;
        }
        List<Log.Entry> entries = new ArrayList<>();
        for (int i = 2; i < reply.size(); i += 2) {
            entries.add(new Log.Entry(Long.parseLong(reply.get(i)), reply.get(i + 1)));
        }
        highWatermark = Math.min(Long.parseLong(reply.get(1)), log.append(epoch, end.position(), entries));
    }

    /** As the leader said last, as far as this log reaches. */
    long highWatermark() {
        return highWatermark;
    }

    synchronized void close() {
        closed = true;
        disconnect();
        notifyAll();
    }

    private void disconnect() {
        if (wire != null) {
            wire.close();
        }
    }
}
