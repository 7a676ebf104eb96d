package io.muster.it.quorum;

import io.muster.agent.Ownership;
import io.muster.task.Periodic;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Prints when the ownerships of a program were certainly valid, on the machine's monotonic clock. */
public final class ValiditySampler {
    private static final long INTERVAL_MS = 25;
    private static final Map<Ownership, Long> VALID_SINCE_NS = new ConcurrentHashMap<>();

    static {
        Periodic.every(INTERVAL_MS, "the sampling of ownerships", ValiditySampler::sample);
    }

    private ValiditySampler() {}

    /** One ownership. Without a grace period, it is valid for one unbroken time. */
    record Span(int partition, long epoch, long fromNs, long toNs) {}

    public static void watch(Ownership ownership) {
        VALID_SINCE_NS.put(ownership, System.nanoTime());
    }

    private static void sample() {
        VALID_SINCE_NS.forEach((ownership, sinceNs) -> {
            long nowNs = System.nanoTime();
            if (ownership.isValid()) {
                System.out.println("valid " + ownership.partition().number() + " " + ownership.epoch() + " " + sinceNs
                        + " " + nowNs + " .");
            }
        });
    }

    static Collection<Span> spans(String output) {
        return output.lines()
                .filter(line -> line.startsWith("valid ") && line.endsWith(" ."))
                .map(line -> line.split(" ", -1))
                .map(word -> new Span(
                        Integer.parseInt(word[1]),
                        Long.parseLong(word[2]),
                        Long.parseLong(word[3]),
                        Long.parseLong(word[4])))
                .collect(Collectors.toMap(
                        span -> List.of(span.partition(), span.fromNs()), span -> span, (earlier, later) -> later))
                .values();
    }
}
