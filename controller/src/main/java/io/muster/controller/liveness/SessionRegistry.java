package io.muster.controller.liveness;

import io.muster.controller.confirm.Appends;
import io.muster.controller.lease.Promises;
import io.muster.log.v1.BrokerState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.Registration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The sessions that brokers have with this controller, and what comes over them. For RPC threads: everything is stored at once and
 * nothing waits. Thread-safe.
 */
public final class SessionRegistry {
    /** Heartbeats of one session that wait for confirmation; more are heard, but not answered. */
    private static final int MAX_WAITING = 32;

    private final CurrentTerm term;
    private final Supplier<LivenessSettings> settings;
    private final Promises promises;
    private final VoterSigns voters;
    private final Appends appends;
    private final AddressChecks addresses;
    private final Runnable wake;
    private final Runnable wakeLoop;
    private final LongAdder heartbeats = new LongAdder();

    /**
     * @param wake called when the liveness thread has work; from any thread
     * @param wakeLoop called when the decision loop has work; from any thread
     */
    SessionRegistry(
            CurrentTerm term,
            Supplier<LivenessSettings> settings,
            Promises promises,
            VoterSigns voters,
            Appends appends,
            AddressChecks addresses,
            Runnable wake,
            Runnable wakeLoop) {
        this.term = term;
        this.settings = settings;
        this.promises = promises;
        this.voters = voters;
        this.appends = appends;
        this.addresses = addresses;
        this.wake = wake;
        this.wakeLoop = wakeLoop;
    }

    /**
     * Opens a session for a registered broker; one that was open ends.
     *
     * @param arrivalNs when the broker's registration message arrived
     * @return false if {@code epoch} is not the broker's present epoch, or this voter does not lead
     */
    public boolean open(int broker, long epoch, RenewalSink sink, long arrivalNs) {
        BrokerTracks tracks = term.tracks();
        BrokerTrack track = tracks.track(broker, epoch);
        if (track == null) {
            return false;
        }
        RenewalSink old;
        synchronized (track) {
            old = track.sink;
            track.sink = sink;
            track.waiting = 0;
            track.isConfirmed = false;
            track.rest = null;
            track.lacksSession = false;
            track.proof = null;
            track.sessionEnd = SessionEnd.UNKNOWN;
            addresses.opened(tracks, track, arrivalNs);
            track.contact(arrivalNs);
            if (!track.isExcused || !track.blocksHandOver()) {
                track.progressNs = BrokerTracks.later(track.progressNs, arrivalNs);
                track.isExcused = true;
            }
            tracks.withoutSession.remove(broker);
        }
        if (old != null && old != sink) {
            old.ended(RefusalCode.STALE_EPOCH, "A newer session of broker " + broker + " replaced this one.");
        }
        if (term.tracks() != tracks) {
            end(track, RefusalCode.NOT_CONTROLLER, "This node is no longer the controller.");
        }
        wake.run();
        return true;
    }

    /** The session's stream is gone: that is no proof of death yet, however it ended. */
    public void close(int broker, long epoch, RenewalSink sink, SessionEnd how, long nowNs) {
        BrokerTracks tracks = term.tracks();
        BrokerTrack track = tracks.track(broker, epoch);
        if (track == null) {
            return;
        }
        synchronized (track) {
            if (track.sink != sink) {
                return;
            }
            track.followRest(promises);
            track.sink = null;
            track.sessionEnd = how;
            if (how == SessionEnd.ABANDONED) {
                track.late(nowNs);
            }
            if (track.isLive()) {
                track.lacksSession = true;
                track.sessionLostNs = nowNs;
                track.nextProbeNs = nowNs;
                tracks.withoutSession.put(broker, track);
            }
        }
        if (how.isSignOfDeath() && voters.isVoter(broker)) {
            // If it lives, its Raft side answers this at once.
            appends.barrier(tracks.epoch, nowNs);
        }
        wake.run();
    }

    /** Ends a session from this side, if one is open. */
    static void end(BrokerTrack track, RefusalCode code, String why) {
        RenewalSink sink;
        synchronized (track) {
            sink = track.sink;
            track.sink = null;
        }
        if (sink != null) {
            sink.ended(code, why);
        }
    }

    /**
     * A heartbeat arrived. Never waits.
     *
     * @param appliedOffset the broker's image holds every batch below this
     * @return false if the session is not the broker's present one: it must register again
     */
    public boolean heartbeat(
            int broker, long epoch, RenewalSink sink, long sequence, long appliedOffset, long arrivalNs) {
        BrokerTracks tracks = term.tracks();
        BrokerTrack track = tracks.track(broker, epoch);
        if (track == null) {
            return false;
        }
        heartbeats.increment();
        PendingHeartbeat heartbeat = new PendingHeartbeat(track, sink, sequence, arrivalNs);
        boolean isUrgent;
        synchronized (track) {
            if (track.sink != sink) {
                return false;
            }
            track.followRest(promises);
            track.checkGap(arrivalNs, settings.get());
            track.contact(arrivalNs);
            addresses.heard(tracks, track);
            if (tracks.majority.isUnheard(track, settings.get().leaseNs())) {
                tracks.poller.hurry(); // the voters may hear it again too
            }
            if (appliedOffset > track.appliedOffset || appliedOffset >= tracks.image.nextOffset()) {
                track.progressNs = BrokerTracks.later(track.progressNs, arrivalNs);
                track.isExcused = false;
            }
            track.appliedOffset = appliedOffset;
            if (track.isConfirmed) {
                // One confirmation has shown that this controller is not older than the broker's previous one.
                HeartbeatAnswers.send(tracks, heartbeat);
                return true;
            }
            if (track.waiting >= MAX_WAITING) {
                return true;
            }
            // The first heartbeat of a live broker's session: its reports and saves wait for the answer.
            isUrgent = track.isLive() && track.waiting == 0;
            track.waiting++;
        }
        boolean isFirst = tracks.waiting.add(heartbeat);
        if (isUrgent) {
            tracks.waiting.hurry();
        }
        if (isFirst || isUrgent) {
            wake.run();
        }
        return true;
    }

    /** Heartbeats that arrived since the start of the process. */
    long heartbeats() {
        return heartbeats.sum();
    }

    /** What the broker's application says is wrong with it; empty when it is healthy. */
    public void health(int broker, long epoch, String unhealthyReason) {
        BrokerTracks tracks = term.tracks();
        BrokerTrack track = tracks.track(broker, epoch);
        if (track == null) {
            return;
        }
        synchronized (track) {
            if (track.unhealthyReason.equals(unhealthyReason)) {
                return;
            }
            track.unhealthyReason = unhealthyReason;
        }
        tracks.attention.set(true);
        wakeLoop.run();
    }

    /**
     * A new process registers with the id of a broker, from the same directory or another one. Unless the previous process is heard
     * again, it is fenced once its session and lease are over, also during a fencing hold.
     */
    public void successorAsks(Registration next) {
        BrokerTracks tracks = term.tracks();
        BrokerTrack track = tracks.byId.get(next.getBrokerId());
        if (track == null || !isSuccessor(next, tracks.image.broker(track.id).orElse(null))) {
            return;
        }
        synchronized (track) {
            track.successorWaits = true;
        }
        tracks.attention.set(true);
        wakeLoop.run();
    }

    private static boolean isSuccessor(Registration next, @Nullable Broker old) {
        return old != null
                && !old.incarnation().equals(next.getIncarnation())
                && (!old.directoryId().equals(next.getDirectoryId()) || old.startNumber() < next.getStartNumber());
    }

    /** Whether the broker would get a lease if it were unfenced: its image is new enough, and it reaches a majority of the voters. */
    public boolean canGetLease(int broker, long epoch, long appliedOffset) {
        BrokerTracks tracks = term.tracks();
        BrokerTrack track = tracks.track(broker, epoch);
        if (track == null) {
            return false;
        }
        synchronized (track) {
            boolean awaitsReports = track.wasInheritedFenced && !tracks.majority.isReported(track);
            return !awaitsReports
                    && appliedOffset >= track.requiredOffset
                    && !tracks.majority.isUnheard(track, settings.get().leaseNs());
        }
    }

    /** Whether the broker has an open stream and was heard within the session timeout. */
    public boolean has(int broker, long nowNs) {
        BrokerTrack track = term.tracks().byId.get(broker);
        if (track == null) {
            return false;
        }
        synchronized (track) {
            return track.sink != null
                    && nowNs - track.lastContactNs < settings.get().sessionTimeoutNs();
        }
    }

    /** The state of a broker as it is known here; FENCED when it is not known. */
    public BrokerState state(int broker) {
        BrokerTrack track = term.tracks().byId.get(broker);
        return track == null ? BrokerState.FENCED : track.state;
    }

    /** Whether the broker is stopping and leads and releases nothing any more: it is granted nothing either. */
    public boolean hasStopped(int broker) {
        return state(broker) == BrokerState.STOPPING && term.tracks().image.hasNothing(broker);
    }
}
