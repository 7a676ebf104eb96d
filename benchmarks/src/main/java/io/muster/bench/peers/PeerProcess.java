package io.muster.bench.peers;

import io.muster.bench.cluster.LineProcess;
import io.muster.bench.peers.PeerApplication.Command;
import io.muster.bench.peers.PeerApplication.Report;
import io.muster.task.Threads;
import io.muster.testkit.process.Shell;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** One start of a node that runs {@link PeerApplication}. Thread-safe. */
final class PeerProcess {
    final int node;
    final WorkLog log = new WorkLog();

    private final LineProcess process;
    private final AtomicInteger starts = new AtomicInteger();
    private final BlockingQueue<Boolean> answers = new LinkedBlockingQueue<>();
    private volatile boolean isUp;
    /** It is paused or stopping, so clients avoid it. */
    private volatile boolean isAway;

    PeerProcess(int node, LineProcess process) {
        this.node = node;
        this.process = process;
        Threads.daemon("node-" + node, this::readReports).start();
    }

    private void readReports() {
        try {
            while (true) {
                String[] words = process.readLine().split(" ", -1);
                switch (Report.valueOf(words[0])) {
                    case UP -> isUp = true;
                    case STARTED -> starts.incrementAndGet();
                    case WORK ->
                        log.round(Long.parseLong(words[1]), Long.parseLong(words[2]), PeerApplication.decode(words[3]));
                    case COORDINATES -> answers.add(Boolean.parseBoolean(words[1]));
                }
            }
        } catch (IllegalStateException | UncheckedIOException e) { // it has exited
            log.ended(System.nanoTime());
        }
    }

    boolean isUp() {
        return isUp;
    }

    boolean takesRequests() {
        return isUp && !isAway && !log.hasEnded();
    }

    /** How many partitions it has started. */
    int starts() {
        return starts.get();
    }

    ProcessHandle handle() {
        return process.handle();
    }

    boolean coordinates(Duration timeout) throws InterruptedException {
        process.tell(Command.WHO.name());
        Boolean answer = answers.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        if (answer == null) {
            throw new IllegalStateException("Node " + node + " does not respond.");
        }
        return answer;
    }

    void rest(Duration time) {
        process.tell(Command.REST + " " + time.toNanos());
    }

    void request(BitSet partitions) {
        process.tell(Command.REQUEST + " " + PeerApplication.encode(partitions));
    }

    /** Sends SIGSTOP, and SIGCONT after {@code time}. */
    void pause(Duration time) throws InterruptedException {
        isAway = true;
        long fromNs = System.nanoTime();
        Shell.run("kill -STOP " + handle().pid());
        Thread.sleep(time.toMillis());
        log.paused(fromNs, System.nanoTime());
        Shell.run("kill -CONT " + handle().pid());
        isAway = false;
    }

    /** Sends SIGTERM. */
    void terminate() {
        isAway = true;
        handle().destroy();
    }

    /** Sends SIGKILL, and waits for the exit. */
    void kill() {
        log.ended(System.nanoTime());
        process.close();
    }
}
