package io.muster.bench.peers;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

/**
 * The application of all three systems. A partition takes 100 ms to start, and then works once in each round of 10 ms. It uses only the JDK,
 * because it runs on the peers' class paths. Thread-safe.
 */
public final class PeerApplication {
    public static final int PARTITIONS = 300;
    public static final int REPLICAS = 2;

    /** The default of {@code broker.lead.concurrency}. */
    private static final int CONCURRENT_STARTS = 16;

    private static final long START_MS = 100;
    private static final long ROUND_NS = 10_000_000;

    /** The first word of a line on standard input. */
    enum Command {
        /** Asks for {@link Report#COORDINATES}. */
        WHO,
        /** No round runs for so many nanoseconds, so that only the system uses the processor. */
        REST,
        /** A client has a request for each partition of this set. */
        REQUEST
    }

    /** The first word of a line on standard output. */
    enum Report {
        /** The node has joined, and reads commands. */
        UP,
        /** A partition has started. */
        STARTED,
        /** Other partitions worked than in the previous round: the times of both rounds, and the new set. */
        WORK,
        /** Whether this node assigns the partitions. */
        COORDINATES
    }

    private final PrintStream reports = System.out;
    private final Map<Integer, BooleanSupplier> held = new ConcurrentHashMap<>();
    private final Semaphore starts = new Semaphore(CONCURRENT_STARTS, true);
    private volatile long restUntilNs = System.nanoTime();

    private PeerApplication() {}

    /** Begins the rounds. From now on, other output of this JVM goes to standard error. */
    public static PeerApplication launch() {
        PeerApplication application = new PeerApplication();
        System.setOut(System.err);
        Thread worker = new Thread(application::work, "worker");
        worker.setDaemon(true);
        worker.start();
        return application;
    }

    /** @param mayWork the system's check before each piece of work */
    public void start(int partition, BooleanSupplier mayWork) throws InterruptedException {
        starts.acquire();
        try {
            Thread.sleep(START_MS);
        } finally {
            starts.release();
        }
        held.put(partition, mayWork);
        reports.println(Report.STARTED);
    }

    public void stop(int partition) {
        held.remove(partition);
    }

    public boolean holdsAny() {
        return !held.isEmpty();
    }

    private void work() {
        BitSet previous = new BitSet();
        long previousNs = System.nanoTime();
        while (true) {
            long nowNs = System.nanoTime(); // before the checks, so that a pause between them is not counted as work
            BitSet worked = new BitSet();
            held.forEach((partition, mayWork) -> worked.set(partition, mayWork.getAsBoolean()));
            if (!worked.equals(previous)) {
                reports.println(Report.WORK + " " + previousNs + " " + nowNs + " " + encode(worked));
            }
            previous = worked;
            previousNs = nowNs;
            LockSupport.parkNanos(Math.max(ROUND_NS, restUntilNs - nowNs));
        }
    }

    /** Answers the measuring process, and halts when that has ended. */
    public void serve(BooleanSupplier coordinates, IntConsumer onRequest) throws IOException {
        reports.println(Report.UP);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ", -1);
            switch (Command.valueOf(words[0])) {
                case WHO -> reports.println(Report.COORDINATES + " " + coordinates.getAsBoolean());
                case REST -> restUntilNs = System.nanoTime() + Long.parseLong(words[1]);
                case REQUEST -> decode(words[1]).stream().forEach(onRequest);
            }
        }
        Runtime.getRuntime().halt(0);
    }

    static String encode(BitSet partitions) {
        return Base64.getEncoder().encodeToString(partitions.toByteArray());
    }

    static BitSet decode(String word) {
        return BitSet.valueOf(Base64.getDecoder().decode(word));
    }
}
