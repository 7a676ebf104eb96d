package io.muster.it;

import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.log.v1.Batch;
import io.muster.log.v1.Cause;
import io.muster.log.v1.LogEntry;
import io.muster.metadata.log.MetadataLog;
import io.muster.metadata.record.LogCodec;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;

/** A program that embeds an idle node, and answers the questions that a test writes to a file beside its config. */
public final class GuestNode implements Workload {
    private static final int LARGEST_ENTRY_BYTES = LogCodec.MAX_ENTRY_BYTES - 100;

    /** What the program can be asked. */
    public enum Question {
        /** Appends a barrier of the largest size, which changes nothing. Answers the outcome. */
        APPEND,
        /** Allocates 2 MiB of direct memory for itself. */
        ALLOCATE,
        DIRECT_BYTES,
        PEAK_THREADS
    }

    public static void main(String[] args) throws Exception {
        Path config = Path.of(args[0]);
        Muster muster = Muster.builder(config).handlesAll().join(new GuestNode());
        Path asked = questionFile(config);
        while (true) {
            if (Files.exists(asked)) {
                Files.writeString(asked, answer(Question.valueOf(Files.readString(asked)), muster));
                Files.move(asked, answerFile(config), StandardCopyOption.ATOMIC_MOVE);
            }
            Thread.sleep(10);
        }
    }

    public static Path questionFile(Path config) {
        return Path.of(config + ".question");
    }

    public static Path answerFile(Path config) {
        return Path.of(config + ".answer");
    }

    private static String answer(Question question, Muster muster) {
        try {
            return String.valueOf(
                    switch (question) {
                        case APPEND -> append(muster);
                        case ALLOCATE -> ByteBuffer.allocateDirect(2 << 20).capacity();
                        case DIRECT_BYTES ->
                            ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                                    .filter(pool -> pool.getName().equals("direct"))
                                    .mapToLong(BufferPoolMXBean::getMemoryUsed)
                                    .sum();
                        case PEAK_THREADS -> ManagementFactory.getThreadMXBean().getPeakThreadCount();
                    });
        } catch (ReflectiveOperationException | OutOfMemoryError e) {
            return e.toString();
        }
    }

    /** The controller makes such an entry only if many changes happen to arrive at once. */
    private static Object append(Muster muster) throws ReflectiveOperationException {
        Object part = muster;
        for (String name : new String[] {"node", "voter", "log"}) {
            Field field = part.getClass().getDeclaredField(name);
            field.setAccessible(true);
            part = field.get(part);
        }
        Cause.Builder large = Cause.newBuilder().setSentence("x".repeat(LARGEST_ENTRY_BYTES));
        MetadataLog log = (MetadataLog) part;
        LogEntry barrier = LogEntry.newBuilder()
                .setFormatLevel(1)
                .setControllerEpoch(log.leadership().epoch())
                .setBarrierId(Long.MAX_VALUE)
                .addBatches(Batch.newBuilder().setCause(large))
                .build();
        return log.append(barrier).toCompletableFuture().join();
    }

    @Override
    public void lead(Ownership ownership) {}

    @Override
    public void release(Ownership ownership, Duration timeLeft) {}
}
