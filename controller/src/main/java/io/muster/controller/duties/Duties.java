package io.muster.controller.duties;

import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.controller.decide.cluster.RaiseLevel;
import io.muster.controller.decide.cluster.RecordTiming;
import io.muster.controller.liveness.FailureDetector;
import io.muster.controller.observed.ObservedStatus;
import io.muster.controller.placement.election.DormantSlots;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** What the controller does unasked, during one leadership. Not thread-safe. */
public final class Duties {
    private static final SafeLogger LOG = SafeLogger.of(Duties.class);

    private final Supplier<DutySettings> settings;
    private final FirstCommands first;
    private final DutyCommands commands;
    private final FailureDetector failures;
    private final FencingDuty fencing;
    private final ReleaseDeadlines releases;
    private final RetryDuty leaderless;
    private final ResourceDuty resources;
    private final BalancePace pace;
    private final BalanceDuty balance;
    private final StallDuty recentFailures;
    private final RetryDuty drops;
    private final OperationsDuty operations;
    private final HandOverDuty handOvers;
    private final ForgetDuty forgetting;
    private final UnusedNamesDuty unusedNames;
    private final KnownJobsDuty knownJobs;
    private final ParkingLog parking;
    private DormantSlots dormant = new DormantSlots(MetadataImage.EMPTY);

    private boolean recordingTiming;

    /**
     * @param settings as of now: operators change them while this runs
     * @param clusterId written by the first controller of a new cluster
     * @param formatLevel the level at which a new log starts
     * @param raiseCheck completes on the thread of this object
     * @param image the image with which the leadership begins
     */
    public Duties(
            Supplier<DutySettings> settings,
            String clusterId,
            int formatLevel,
            RaiseCheck raiseCheck,
            FailureDetector failures,
            ObservedStatus observed,
            DutyQueue queue,
            DutyEvents events,
            MetadataImage image,
            long nowNs) {
        this.settings = settings;
        this.commands = new DutyCommands(queue);
        this.failures = failures;
        this.first = new FirstCommands(
                commands,
                () -> new Bootstrap(clusterId, settings.get().sessionTimeoutMs(), formatLevel, failures.leaseTerms()),
                () -> new RaiseLevel(settings.get().sessionTimeoutMs(), failures.leaseTerms()),
                raiseCheck);
        this.fencing = new FencingDuty(commands, failures, settings, events);
        this.pace = new BalancePace(failures::strainNs, failures::overloadNs, observed::settledLeaders, nowNs);
        this.releases = new ReleaseDeadlines(
                commands,
                failures,
                () -> settings.get().releaseTimeoutMs(),
                observed.optionalHandOvers(),
                pace,
                events);
        this.leaderless = RetryDuty.elections(commands, () -> dormant, nowNs);
        this.resources = new ResourceDuty(commands, nowNs);
        this.balance = new BalanceDuty(commands, settings, observed.recentFailures()::current, pace, nowNs);
        this.recentFailures = new StallDuty(observed, settings, nowNs);
        this.drops = RetryDuty.drops(commands, nowNs);
        this.operations = new OperationsDuty(commands, settings, observed.recentFailures()::current, nowNs);
        this.handOvers = new HandOverDuty(commands, observed.ownerRequests(), balance, operations, nowNs);
        this.forgetting = new ForgetDuty(commands, failures, settings, nowNs);
        this.unusedNames = new UnusedNamesDuty(commands, nowNs);
        this.knownJobs = new KnownJobsDuty(commands, observed, nowNs);
        this.parking = new ParkingLog(settings);
        onImageReplaced(image, nowNs);
        first.run(image, nowNs);
    }

    /** The image was replaced by a snapshot. Commands that are under way are still answered. */
    public void onImageReplaced(MetadataImage image, long nowNs) {
        dormant = new DormantSlots(image);
        fencing.load(image);
        releases.load(image, nowNs);
        resources.load(image);
        balance.load();
    }

    /** The leadership is over. */
    public void end() {
        commands.end();
    }

    /** The outcome of appends was unknown, and is known now: a broker that was to be fenced by a lost batch may live on. */
    public void onOutcomesKnown() {
        failures.allFencingFailed();
    }

    public void onApplied(Applied applied, long nowNs) {
        dormant.follow(applied);
        parking.onApplied(applied);
        fencing.follow(applied.delta());
        releases.follow(applied, nowNs);
        recentFailures.follow(applied, nowNs);
        balance.follow(applied);
        pace.follow(applied, nowNs);
    }

    /** Does what is due. */
    public void run(MetadataImage committed, long nowNs, long clockMs) {
        first.run(committed, nowNs);
        if (RaiseLevel.isNeeded(committed)) {
            return;
        }
        recordTiming(committed, nowNs);
        fencing.run(committed, nowNs, clockMs);
        releases.run(committed, nowNs);
        leaderless.run(committed, nowNs);
        resources.run(committed, nowNs);
        recentFailures.run(committed, nowNs, clockMs);
        handOvers.run(committed, nowNs);
        operations.run(committed, nowNs);
        balance.run(committed, nowNs, clockMs);
        drops.run(committed, nowNs);
        forgetting.run(committed, nowNs, clockMs);
        unusedNames.run(committed, nowNs);
        knownJobs.run(committed, nowNs, clockMs);
    }

    /** How the brokers are, as the duties see it. */
    public FailureDetector brokers() {
        return failures;
    }

    /** When {@link #run} is due if nothing happens before. */
    public long nextDeadlineNs(MetadataImage committed, long nowNs) {
        if (RaiseLevel.isNeeded(committed)) {
            return Math.max(first.nextNs(), nowNs);
        }
        long next = Math.min(balance.nextNs(committed), leaderless.nextNs(committed));
        next = Math.min(next, Math.min(resources.nextNs(committed), operations.nextNs(committed)));
        next = Math.min(next, Math.min(fencing.nextNs(nowNs), releases.nextNs(nowNs)));
        next = Math.min(next, Math.min(drops.nextNs(committed), recentFailures.nextNs(committed)));
        next = Math.min(next, Math.min(handOvers.nextNs(nowNs), unusedNames.nextNs()));
        return Math.max(Math.min(next, forgetting.nextNs()), nowNs);
    }

    /** No lease is given before the log says what leases rest on, so this goes first. */
    private void recordTiming(MetadataImage committed, long nowNs) {
        long timeoutMs = settings.get().sessionTimeoutMs();
        long boundMs = committed.longestSessionTimeoutMs();
        boolean isSettled = timeoutMs < boundMs
                && failures.arePromisesWithin(timeoutMs, committed.leases().termsOffset());
        RecordTiming command = new RecordTiming(
                timeoutMs,
                failures.leaseTerms(),
                isSettled ? OptionalLong.of(RecordTiming.version(committed)) : OptionalLong.empty());
        if (recordingTiming || committed.nextOffset() == 0 || !command.isDue(committed)) {
            return;
        }
        recordingTiming = true;
        commands.urgent(command, nowNs, written -> recordingTiming = false, error -> {
            recordingTiming = false;
            LOG.warn("Could not record the lease timings in the log, will retry: {}", error.getMessage());
        });
    }
}
