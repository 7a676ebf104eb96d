package io.muster.agent.rpc;

import io.muster.rpc.v1.ControllerNotice;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/** The listeners that any voter has named. One notice may be stale or incomplete, so it removes nothing. Not thread-safe. */
final class KnownVoters {
    /** A listener is forgotten when no notice has named it for this long, counted only while a controller is watched. */
    private static final long FORGET_NS = TimeUnit.SECONDS.toNanos(30);

    private record Listener(int voter, String endpoint) {}

    private final List<String> bootstrap;
    private final Map<Listener, Long> namedNs = new LinkedHashMap<>();
    private final Set<Listener> namedNow = new HashSet<>();
    private long watchedNs;

    KnownVoters(List<String> bootstrap) {
        this.bootstrap = bootstrap;
    }

    /** @param notices the newest one of each open watch */
    void update(List<ControllerNotice> notices, long stepNs) {
        boolean hasController = false;
        namedNow.clear();
        for (ControllerNotice notice : notices) {
            hasController |= notice.getControllerEpoch() > 0;
            notice.getVotersMap().forEach(this::named);
            notice.getAdvertisedVotersMap().forEach(this::named);
        }
        if (hasController) {
            watchedNs += stepNs;
            namedNs.values().removeIf(atNs -> watchedNs - atNs > FORGET_NS);
        }
    }

    private void named(int voter, String endpoint) {
        Listener listener = new Listener(voter, endpoint);
        namedNow.add(listener);
        namedNs.put(listener, watchedNs);
    }

    /** True if no listener is about to be forgotten, so {@link #update} is not needed until a notice changes. */
    boolean isSettled() {
        return namedNow.size() == namedNs.size();
    }

    /**
     * The endpoints that need a stream: the bootstrap servers, and for each other voter the listener at which it answers, or else all.
     *
     * @param voterAt who answers at an endpoint now; -1 for nobody
     */
    Set<String> wanted(ToIntFunction<String> voterAt) {
        Set<String> wanted = new LinkedHashSet<>(bootstrap);
        Set<Integer> reached = new HashSet<>();
        bootstrap.forEach(endpoint -> reached.add(voterAt.applyAsInt(endpoint)));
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
