package broker;

import java.util.concurrent.TimeUnit;
import log.Broker;
import log.Leadership;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** Finds the partitions that this broker leads, and wakes waiting consumers after a write. Thread-safe. */
final class Partitions {
    private final Broker logs;
    private long commits;

    Partitions(Broker logs) {
        this.logs = logs;
    }

    /** @throws ApiException with an error that makes the client refresh its metadata */
    Leadership led(String topic, int number) {
        return logs.leadership(topic, number).orElseThrow(Errors.NOT_LEADER_OR_FOLLOWER::exception);
    }

    synchronized long commits() {
        return commits;
    }

    synchronized void committed() {
        commits++;
        notifyAll();
    }

    /** Waits for a commit since {@link #commits} returned {@code seen}, at most until the deadline. */
    synchronized void awaitCommit(long seen, long deadlineNs) throws InterruptedException {
        if (commits == seen) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
        }
    }
}
