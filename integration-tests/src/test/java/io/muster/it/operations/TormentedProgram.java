package io.muster.it.operations;

import io.muster.Muster;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A user's program, for {@code muster torment}: each partition has a thread that writes a line every 50 ms. */
public final class TormentedProgram implements Workload {
    private static final Path JOURNAL = Path.of(System.getenv("TORMENT_JOURNAL"));
    private static final String NODE = System.getenv("TORMENT_NODE");

    private final Map<Partition, Thread> running = new ConcurrentHashMap<>();
    private final boolean isCareless;

    private TormentedProgram(boolean isCareless) {
        this.isCareless = isCareless;
    }

    /** @param args the config file; then "careless" if it is to act without its guard, as long as nobody tells it to stop */
    public static void main(String[] args) throws InterruptedException {
        try (Muster muster =
                Muster.builder(Path.of(args[0])).handlesAll().join(new TormentedProgram(args.length > 1))) {
            muster.awaitExit();
        }
    }

    @Override
    public void lead(Ownership ownership) {
        Thread thread = new Thread(() -> work(ownership), "work-" + ownership.partition());
        thread.setDaemon(true);
        running.put(ownership.partition(), thread);
        thread.start();
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) throws InterruptedException {
        Thread thread = running.remove(ownership.partition());
        if (thread != null) {
            thread.interrupt();
            thread.join(timeLeft.toMillis() + 1);
        }
    }

    private void work(Ownership ownership) {
        try {
            while (true) {
                long asked = System.nanoTime();
                if (isCareless) {
                    write(ownership, asked);
                } else {
                    ownership.guard(() -> write(ownership, asked));
                }
                Thread.sleep(50);
            }
        } catch (InterruptedException | NotOwnerException e) {
            // no longer its own
            return;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static Path write(Ownership ownership, long asked) throws IOException {
        String line = NODE + " " + ownership.partition() + " " + ownership.epoch() + " " + asked + "\n";
        return Files.writeString(JOURNAL, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
