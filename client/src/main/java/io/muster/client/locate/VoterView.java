package io.muster.client.locate;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The gRPC listeners at which a process looks for the voters, as "host:port". It includes voters that are being added, and may include some
 * that are gone. So it says only whom to dial, and never decides a majority. Thread-safe.
 */
public final class VoterView {
    private final List<String> configured;
    private volatile List<String> named = List.of();
    private volatile List<String> recalled = List.of();
    private volatile boolean awaitsRecall;
    private final Set<String> formerlyNamed = ConcurrentHashMap.newKeySet();
    private volatile Runnable onChange = () -> {};

    public VoterView(List<String> configured) {
        this.configured = List.copyOf(configured);
    }

    /** All of them, the configured ones first. */
    public List<String> endpoints() {
        return Stream.of(configured, recalled, named)
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /** Those that are dialled whatever the voters say. */
    public List<String> seeds() {
        return recalled.isEmpty()
                ? configured
                : Stream.concat(configured.stream(), recalled.stream())
                        .distinct()
                        .toList();
    }

    public List<String> configured() {
        return configured;
    }

    /** What the voters say now, sorted. */
    public List<String> named() {
        return named;
    }

    public void name(Collection<String> endpoints) {
        List<String> sorted = endpoints.stream().distinct().sorted().toList();
        if (!sorted.equals(named)) {
            named.stream().filter(configured::contains).forEach(formerlyNamed::add);
            named = sorted;
            onChange.run();
        }
    }

    /** True for a configured address that was a voter's and no longer is. It may have passed to another cluster. */
    boolean isRetired(String endpoint) {
        List<String> now = named;
        return formerlyNamed.contains(endpoint) && !now.isEmpty() && !now.contains(endpoint);
    }

    /** A call of {@link #recall} will follow. */
    public void expectRecall() {
        awaitsRecall = true;
    }

    /** True while {@link #seeds} may lack stored voters that run. */
    public boolean awaitsRecall() {
        return awaitsRecall;
    }

    /** The voters that an earlier process has stored, while this one needs them to find its cluster. */
    public void recall(List<String> endpoints) {
        recalled = List.copyOf(endpoints);
        awaitsRecall = false;
    }

    /** {@code listener} hears of each change of {@link #named}, and must return at once. */
    public void onChange(Runnable listener) {
        onChange = listener;
    }
}
