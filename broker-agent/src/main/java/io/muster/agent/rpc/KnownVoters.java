package io.muster.agent.rpc;

import io.muster.client.locate.VoterView;
import io.muster.rpc.v1.ControllerNotice;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;

/**
 * Keeps a {@link VoterView} at the listeners that any voter has named. One notice may be stale or incomplete, so it removes nothing. The voters
 * of an older generation of the quorum do not count. Not thread-safe.
 */
public final class KnownVoters {
    /** A listener is forgotten when no notice has named it for this long, counted only while a controller is watched. */
    private static final long FORGET_NS = TimeUnit.SECONDS.toNanos(30);

    private record Listener(int voter, String endpoint) {}

    private final VoterView view;
    private final LongSupplier newestGeneration;
    private final Map<Listener, Long> namedNs = new LinkedHashMap<>();
    private final Set<Listener> namedNow = new HashSet<>();
    private long watchedNs;
    private long generation;

    /** @param newestGeneration the newest generation of the quorum that this broker knows */
    public KnownVoters(VoterView view, LongSupplier newestGeneration) {
        this.view = view;
        this.newestGeneration = newestGeneration;
    }

    /** @param notices the newest one of each open watch */
    public void update(List<ControllerNotice> notices, long stepNs) {
        if (generation != newestGeneration.getAsLong()) {
            generation = newestGeneration.getAsLong();
            namedNs.clear();
        }
        boolean hasController = false;
        namedNow.clear();
        for (ControllerNotice notice : notices) {
            if (notice.getGeneration() > 0 && notice.getGeneration() < generation) {
                continue;
            }
            hasController |= notice.getControllerEpoch() > 0;
            notice.getVotersMap().forEach(this::named);
            notice.getAdvertisedVotersMap().forEach(this::named);
        }
        if (hasController) {
            watchedNs += stepNs;
            namedNs.values().removeIf(atNs -> watchedNs - atNs > FORGET_NS);
        }
        view.name(namedNs.keySet().stream().map(Listener::endpoint).toList());
    }

    private void named(int voter, String endpoint) {
        Listener listener = new Listener(voter, endpoint);
        namedNow.add(listener);
        namedNs.put(listener, watchedNs);
    }

    /** True if no listener is about to be forgotten, so {@link #update} is not needed until a notice changes. */
    boolean isSettled() {
        return namedNow.size() == namedNs.size() && generation == newestGeneration.getAsLong();
    }

    /**
     * The endpoints that need a stream: the view's seeds, and for each other voter the listener at which it answers, or else all.
     *
     * @param voterAt who answers at an endpoint now; -1 for nobody
     */
    Set<String> wanted(ToIntFunction<String> voterAt) {
        Set<String> wanted = new LinkedHashSet<>(view.seeds());
        Set<Integer> reached = new HashSet<>();
        wanted.forEach(endpoint -> reached.add(voterAt.applyAsInt(endpoint)));
        for (Listener listener : namedNs.keySet()) {
            if (voterAt.applyAsInt(listener.endpoint()) == listener.voter() && reached.add(listener.voter())) {
                wanted.add(listener.endpoint());
            }
        }
        for (Listener listener : namedNs.keySet()) {
            if (!reached.contains(listener.voter())) {
                wanted.add(listener.endpoint());
            }
        }
        return wanted;
    }
}
