package io.muster.controller.liveness;

import io.muster.logging.SafeLogger;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Looks for proof that brokers without a session are gone. Death is proved by signs that agree, none of which a living process
 * gives; whoever lacks one waits for the session timeout:
 *
 * <ol>
 *   <li>the session that it had with this controller was ended by the other side, with a FIN or a reset;
 *   <li>that connection or its idle one to this voter ended with a FIN ({@link ReceivedFins}), which no firewall sends;
 *   <li>every address that its name means now refuses connections, and so does each at which this very process answered
 *       before ({@link ListenerAddress}); there is at least one of those. Whoever else answers there proves nothing;
 *   <li>nothing contradicts: no session, no heartbeat, no later registration;
 *   <li>of a process that votes, its Raft port refuses too, and nothing was heard from it;
 *   <li>another voter, if there is one, has received a FIN too ({@link SecondVoter}).
 * </ol>
 *
 * <p>Only direct connections give these signs ({@link SessionEnd#over}).
 *
 * <p>A new controller has had no session with anybody. For a voter, the end of its Raft streams stands in for it
 * ({@link VoterSigns#isGone}); a process that is only a broker waits. Probing is started by the liveness thread; answers come on
 * any.
 */
final class DeathProver {
    private static final SafeLogger LOG = SafeLogger.of(DeathProver.class);
    private static final String PROOF = "Process died (connections closed, ports refused).";
    private static final long MS = 1_000_000;
    /** A kernel needs a moment to close what a killed process had open; then there is no hurry. */
    private static final long FIRST_GAP_NS = 5 * MS;

    private static final long LONGEST_GAP_NS = 100 * MS;
    /** Between two looks at signs that need no connection. */
    private static final long LOOK_GAP_NS = 20 * MS;
    /** A voter is silent when nothing came for so long although it was just sent something. */
    private static final long RAFT_SILENCE_NS = 10 * MS;
    /** Probes under way at once. */
    private static final int MAX_PROBES = 64;

    private final Supplier<LivenessSettings> settings;
    private final DeathSigns signs;
    private final ReceivedFins fins;
    private final Runnable wake;
    private final Runnable wakeLoop;
    private final AtomicInteger inFlight = new AtomicInteger();

    DeathProver(
            Supplier<LivenessSettings> settings,
            DeathSigns signs,
            ReceivedFins fins,
            Runnable wake,
            Runnable wakeLoop) {
        this.settings = settings;
        this.signs = signs;
        this.fins = fins;
        this.wake = wake;
        this.wakeLoop = wakeLoop;
    }

    void probe(BrokerTracks tracks, long nowNs) {
        if (!settings.get().proofOfDeath() || tracks.withoutSession.isEmpty()) {
            return;
        }
        for (BrokerTrack track : tracks.withoutSession.values()) {
            if (inFlight.get() >= MAX_PROBES) {
                return;
            }
            boolean standsIn;
            List<String> verified;
            synchronized (track) {
                if (!mayBeDead(track) || track.probing || nowNs - track.nextProbeNs < 0) {
                    continue;
                }
                standsIn = !track.heard;
                if (!standsIn && !hasSigns(track, nowNs)) {
                    continue;
                }
                track.probing = !standsIn;
                track.nextProbeNs = nowNs + (standsIn ? LOOK_GAP_NS : gapNs(track, nowNs));
                verified = List.copyOf(track.address.verified());
            }
            if (standsIn) {
                lookAtVoter(tracks, track, nowNs);
            } else {
                knock(tracks, track, verified, nowNs);
            }
        }
    }

    /** A quarter of the time that it has been without a session, within bounds. */
    private static long gapNs(BrokerTrack track, long nowNs) {
        return Math.clamp((nowNs - track.sessionLostNs) / 4, FIRST_GAP_NS, LONGEST_GAP_NS);
    }

    /** Whether a refusal would be proof. */
    private boolean hasSigns(BrokerTrack track, long nowNs) {
        return track.sessionEnd.isSignOfDeath()
                && (track.sessionEnd == SessionEnd.BY_PEER || fins.has(track.id, track.incarnation, nowNs))
                && !track.address.verified().isEmpty();
    }

    private void lookAtVoter(BrokerTracks tracks, BrokerTrack track, long nowNs) {
        if (!fins.has(track.id, track.incarnation, nowNs) || !signs.voters().isGone(track.id, track.incarnation)) {
            return;
        }
        signs.secondVoter()
                .confirmation(track.id, track.incarnation)
                .thenRun(
                        () -> prove(tracks, track, () -> !track.heard && fins.has(track.id, track.incarnation, nowNs)));
    }

    private void knock(BrokerTracks tracks, BrokerTrack track, List<String> verified, long nowNs) {
        inFlight.incrementAndGet();
        long sessionLostNs = track.sessionLostNs;
        boolean votes = signs.voters().isVoter(track.id);
        CompletionStage<Dialled> own = signs.dialer().knock(track.host, track.port, verified);
        CompletionStage<List<Dialled>> raft =
                votes ? probeRaftPort(track.id).thenApply(List::of) : CompletableFuture.completedStage(List.of());
        CompletionStage<Void> confirmed = signs.secondVoter().confirmation(track.id, track.incarnation);
        own.thenCombine(raft, Probes::new).whenComplete((met, error) -> {
            if (answered(track, sessionLostNs, votes, met, nowNs)) {
                confirmed.thenRun(() -> prove(tracks, track, () -> isCurrent(track, sessionLostNs, nowNs)));
                // Probing continues meanwhile: the question may have overtaken the other voter's FIN.
                wake.run();
            }
        });
    }

    private record Probes(Dialled listener, List<Dialled> raftPorts) {}

    private CompletionStage<Dialled> probeRaftPort(int node) {
        return signs.voters()
                .raftEndpoint(node)
                .map(raft -> signs.dialer().knock(raft.host(), raft.port(), List.of()))
                .orElseGet(() -> CompletableFuture.completedStage(Dialled.nowhere()));
    }

    /** Ends a probe. Returns true if the evidence of this voter is complete. */
    private boolean answered(
            BrokerTrack track, long sessionLostNs, boolean votes, @Nullable Probes met, long startedNs) {
        inFlight.decrementAndGet();
        boolean silent = !votes || isSilent(track.id, sessionLostNs, startedNs);
        synchronized (track) {
            track.probing = false;
            boolean current = mayBeDead(track) && isCurrent(track, sessionLostNs, startedNs);
            if (met == null || !DeathRule.isProved(current, track.address.verified(), met::listener, met::raftPorts)) {
                return false;
            }
            if (!silent) {
                track.nextProbeNs = startedNs + RAFT_SILENCE_NS;
                wake.run();
            }
            return silent;
        }
    }

    /** A session that was opened since the probe began invalidates its result. */
    private boolean isCurrent(BrokerTrack track, long sessionLostNs, long startedNs) {
        return track.sessionLostNs == sessionLostNs && hasSigns(track, startedNs);
    }

    /** Whether the voter was sent something after its session ended, as every commit does, and did not answer. */
    private boolean isSilent(int node, long sessionLostNs, long nowNs) {
        OptionalLong heardNs = signs.voters().lastHeardNs(node);
        return heardNs.isPresent() && nowNs - BrokerTracks.later(heardNs.getAsLong(), sessionLostNs) >= RAFT_SILENCE_NS;
    }

    private void prove(BrokerTracks tracks, BrokerTrack track, BooleanSupplier evidenceHolds) {
        synchronized (track) {
            if (!mayBeDead(track) || !evidenceHolds.getAsBoolean()) {
                return;
            }
            track.proof = PROOF;
        }
        LOG.info("Broker {} epoch {}: {}", track.id, track.epoch, PROOF);
        tracks.attention.set(true);
        wakeLoop.run();
    }

    private static boolean mayBeDead(BrokerTrack track) {
        return track.lacksSession && track.sink == null && track.isLive() && track.proof == null;
    }

    long nextNs(BrokerTracks tracks, long latestNs, long nowNs) {
        long next = latestNs;
        if (settings.get().proofOfDeath()) {
            for (BrokerTrack track : tracks.withoutSession.values()) {
                boolean isVoter = !track.heard && signs.voters().isVoter(track.id);
                synchronized (track) {
                    boolean due = track.heard ? hasSigns(track, nowNs) : isVoter;
                    if (due && mayBeDead(track) && !track.probing) {
                        next = Math.min(next, track.nextProbeNs);
                    }
                }
            }
        }
        return next;
    }
}
