package io.muster.agent.shell;

import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.agent.core.AgentCore;
import io.muster.agent.core.ReplicaCounts;
import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.base.Guarantees;
import io.muster.agent.core.lease.SuspendAwareClock;
import io.muster.agent.core.port.AgentListener;
import io.muster.agent.core.port.AgentListeners;
import io.muster.agent.core.port.AgentState;
import io.muster.agent.core.port.ElectionEntries;
import io.muster.agent.core.port.ElectionEntry;
import io.muster.agent.core.session.Registrations;
import io.muster.agent.rpc.KnownVoters;
import io.muster.agent.rpc.OwnVoter;
import io.muster.agent.rpc.ReconnectThrottle;
import io.muster.agent.rpc.SessionClient;
import io.muster.agent.rpc.VoterConnections;
import io.muster.agent.work.Application;
import io.muster.agent.work.CallbackListener;
import io.muster.agent.work.CallbackRunner;
import io.muster.agent.work.HealthProbe;
import io.muster.agent.work.LeadMarks;
import io.muster.agent.work.LeaseNotifier;
import io.muster.client.feed.Feed;
import io.muster.client.feed.FeedClient;
import io.muster.client.feed.FeedListener;
import io.muster.client.status.RolloutGates;
import io.muster.client.transport.Channels;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ExcerptScope;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.rpc.v1.WatchControllerRequest;
import io.muster.rpc.v1.WatchRequest;
import io.muster.task.ComputeSlots;
import io.muster.task.Threads;
import io.muster.task.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A running agent: one thread that owns an {@link AgentCore}, fed through an inbox by the session stream, the feed and the
 * callback threads. Thread-safe.
 *
 * <p>For proof of death to be one, the node opens the gRPC listener at {@link AgentSettings#endpoint()} before
 * {@link #start} and closes it only after {@link #close} has returned.
 *
 * <p>An idle broker that is not a voter has six threads, of which only this one is its own. All members of a JVM share two timers and three
 * event loops, and their feeds share a pool. One timer and one loop carry only lease renewals. Other threads exit after a few idle seconds, and
 * background checks sleep until a deadline or a signal, except those that detect pauses or silence. An HTTP listener, TLS, the admin client and
 * a workload that overrides {@code unhealthyReason} each add threads.
 *
 * <p>On a busy host, the scheduler can stop an application's thread for seconds while it holds a lock. This thread shares locks with the
 * application: those of hand-overs, ready sets, callback queues, returns, the logger and the meters. So heartbeats may wait, but the threads for lease
 * renewals take none of these locks, and the lease and its clock are lock-free.
 */
public final class Agent implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(Agent.class);

    /** How long inputs are processed before the core sends, nanoseconds: a flood of inputs must not delay a heartbeat. */
    private static final long TURN_NS = 10_000_000L;

    /** The longest sleep, so that a hanging health check and an expired compute slot are noticed; nanoseconds. */
    private static final long LONGEST_SLEEP_NS = 1_000_000_000L;
    /** Time for a step that waits for nobody; nanoseconds. */
    private static final long SOON_NS = 1_000_000_000L;
    /** Pause between two checks of the guards of an agent that failed; nanoseconds. */
    private static final long LOOK_NS = 2_000_000L;

    /** How long a controller may take to read the farewell. */
    private static final Duration FAREWELL_TIMEOUT = Duration.ofMillis(500);

    /** One for all agents, because it reads a file several times a second. */
    private static final SuspendAwareClock CLOCK =
            new SuspendAwareClock(System::nanoTime, System::currentTimeMillis, new BootTime());

    private static final long WALL_OFFSET_NS =
            TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()) - CLOCK.getAsLong();

    private final AgentSettings settings;
    private final Inbox inbox = new Inbox(ComputeSlots.SHARED, this::unpark);
    private final ComputeSlots.Slot turnSlot = ComputeSlots.TURNS.slot(this::unpark);
    private final AgentCore core;
    private final LeadMarks marks;
    private final ElectionEntries entries = new ElectionEntries();
    private final Application application;
    private final CallbackRunner runner;
    private final HealthProbe health;
    private final Channels channels;
    private final SessionClient session;
    private final SessionTimer timer;
    private final LeaseNotifier leaseEvents;

    /** Completes the stages of ready sets and checkpoints; its thread exists only while it is needed. Once the agent has ended, the caller does. */
    private final ExecutorService stages = Threads.serial("muster-ready-sets", (task, pool) -> task.run());

    private final Feed feed;
    private final Thread thread;
    private final CompletableFuture<Void> controllerHeard = new CompletableFuture<>();
    private final CompletableFuture<Void> active = new CompletableFuture<>();
    private final CompletableFuture<@Nullable MusterException> stopped = new CompletableFuture<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile AgentStatus status;
    private volatile MetadataImage image = MetadataImage.EMPTY;
    private volatile Runnable onImageChange = () -> {};
    /** As the controller said last. */
    private volatile long leaseNs;

    private volatile long releaseNs;
    private volatile boolean abandoned;
    /** Nothing runs under any ownership, or nothing can be valid any more. */
    private volatile boolean harmless;

    /**
     * @param marks where it is noted which leads are under way; its owner closes it after the agent
     * @param channels how the controller and the voters are reached
     * @param ownVoter null if this node has no voter
     * @param feeds where the image comes from
     */
    public Agent(
            AgentSettings settings,
            Workload workload,
            AgentListener listener,
            CallbackListener callbacks,
            LeadMarks marks,
            Channels channels,
            @Nullable OwnVoter ownVoter,
            FeedChoice feeds) {
        this.settings = settings;
        this.channels = channels;
        this.marks = marks;
        this.application = new Application(workload, entries);
        this.runner = new CallbackRunner(
                application,
                settings.maxCallbackThreads(),
                settings.leadConcurrency(),
                settings.interruptsPrepare(),
                System::nanoTime,
                callbacks,
                marks,
                inbox::callbackReturned);
        this.health = new HealthProbe(application, System::nanoTime);
        WatchControllerRequest watching = WatchControllerRequest.newBuilder()
                .setClusterId(settings.clusterId())
                .setBrokerId(settings.nodeId())
                .setIncarnation(settings.incarnation())
                .build();
        VoterConnections voters = new VoterConnections(
                channels,
                ownVoter,
                ReconnectThrottle.SHARED,
                watching,
                new KnownVoters(settings.voters(), this::generation),
                this::announced,
                this::promised);
        this.session = new SessionClient(channels, inbox);
        this.leaseEvents = new LeaseNotifier(application);
        // A voter's node knows all brokers, also while its broker follows another voter.
        ExcerptScope scope =
                ownVoter == null ? ExcerptScope.EXCERPT_SCOPE_WORK : ExcerptScope.EXCERPT_SCOPE_UNSPECIFIED;
        this.feed = feeds.choose(inbox, listening -> follow(listening, scope));
        this.core = new AgentCore(
                settings,
                CLOCK,
                new SplittableRandom(),
                new Outputs(session, voters, feed, application, entries, runner, stages, inbox),
                new AgentListeners(listener, leaseEvents));
        this.timer = new SessionTimer(core, CLOCK, voters);
        this.leaseNs = core.leaseNs();
        this.releaseNs = core.releaseTime().toNanos();
        this.status = new AgentStatus(
                AgentState.JOINING,
                "not started",
                -1,
                "",
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                "",
                "",
                core.rollout().getProblem(),
                false,
                0,
                0);
        this.thread = Threads.daemon("muster-agent-" + settings.nodeId(), this::run);
    }

    private long generation() {
        return core.generation();
    }

    /** Why this broker gets no metadata although it has a lease; empty if it does. */
    public String feedProblem() {
        return core.feedProblem();
    }

    /** Tells the cluster why this node's config would not find it from a blank disk; empty if it would. */
    public void configChecked(String problem) {
        core.configChecked(problem);
    }

    private void announced(String endpoint, long epoch) {
        inbox.controllerAnnounced(endpoint, epoch);
        controllerHeard.complete(null);
    }

    /**
     * The voter of this process has seen a change of leader. The first one may have started after this broker last dialled it, and
     * announces itself only on an open watch. Never blocks.
     */
    public void leaderChanged() {
        if (!controllerHeard.isDone()) {
            timer.reconnect();
        }
    }

    /** Completes when a controller has announced itself or has registered this broker. Dependent actions must not block. */
    public CompletableFuture<Void> controllerHeard() {
        return controllerHeard.copy();
    }

    /** Calls {@code listener} on the agent's thread after each change of {@link #image}. It must not block. */
    public void onImageChange(Runnable listener) {
        onImageChange = listener;
    }

    /** On an I/O thread, so that a busy agent does not delay its lease, and an idle one is not woken. */
    private void promised(LeasePromise answer) {
        long nowNs = CLOCK.getAsLong();
        boolean isNews = core.noteExit(answer, nowNs);
        boolean wasHeld = core.holdsLeaseRequest(nowNs);
        if (core.promised(answer, nowNs) || isNews || (wasHeld && !core.holdsLeaseRequest(nowNs))) {
            inbox.wake();
        }
    }

    /** Follows what concerns this broker, from the other voters. */
    private Feed follow(FeedListener listening, ExcerptScope scope) {
        FeedClient client = new FeedClient(
                WatchRequest.newBuilder()
                        .setExcerptFor(settings.nodeId())
                        .setScope(scope)
                        .setClusterId(settings.clusterId())
                        .setWatcher("broker " + settings.nodeId())
                        .build(),
                settings.nodeId(),
                () -> FeedClient.othersThan(
                        settings.endpoint(), settings.voters().endpoints()),
                channels,
                listening);
        // Otherwise the feed keeps the log of the first server that responds, which may be foreign.
        settings.requiredLogId().ifPresent(client::changeLog);
        return client;
    }

    /** Follows another voter without waiting for the current feed to stall. */
    public void reopenFeed(String because) {
        feed.reopen(because);
    }

    /** Starts the agent's thread, the session and the feed; returns at once. This broker's gRPC listener must be open. */
    public void start() {
        health.start(settings.heartbeatIntervalMs(), inbox::wake);
        feed.start();
        timer.start();
        inbox.add((agent, nowNs) -> agent.start(nowNs));
        thread.start();
    }

    private void run() {
        try {
            while (!abandoned && !core.isOver(CLOCK.getAsLong())) {
                turn();
            }
            harmless = !abandoned;
        } catch (InterruptedException e) {
            LOG.debug("Broker {}: the agent's thread was interrupted", settings.nodeId(), e);
        } catch (Throwable e) {
            brokeDown(e);
        } finally {
            end();
        }
    }

    private void brokeDown(Throwable cause) {
        try {
            core.abandon();
            LOG.error("Broker {}: the agent failed; releasing all its partitions", settings.nodeId(), cause);
        } finally {
            stopped.complete(new MusterException(
                    ErrorCode.INTERNAL,
                    "The agent of broker " + settings.nodeId() + " failed (" + cause
                            + "). The log has the stack trace. Restart the process.",
                    cause));
        }
    }

    private void turn() throws InterruptedException {
        long wakeNs = Math.min(core.nextTickNs(), core.alignedRenewalNs(WALL_OFFSET_NS));
        long sleepNs = Math.clamp(wakeNs - CLOCK.getAsLong(), 0, LONGEST_SLEEP_NS);
        timer.sleeps(sleepNs);
        Inbox.Input input = inbox.take(sleepNs);
        awaitTurn();
        timer.turnBegins();
        CLOCK.logSuspensions();
        long beganNs = System.nanoTime();
        // In a busy JVM the thread hardly runs within a short turn, and would queue again for each input.
        long lengthNs =
                inbox.hasQueued() ? TimeUnit.MILLISECONDS.toNanos(settings.heartbeatIntervalMs()) * 2 / 5 : TURN_NS;
        input = input == null ? inbox.poll() : input; // what has arrived during the wait
        while (input != null) {
            input.to(core, CLOCK.getAsLong());
            input = System.nanoTime() - beganNs < lengthNs || inbox.hasSessionInput() ? inbox.poll() : null;
        }
        long nowNs = CLOCK.getAsLong();
        core.health(health.unhealthyReason(), nowNs);
        core.tick(nowNs);
        if (nowNs >= core.alignedRenewalNs(WALL_OFFSET_NS)) {
            core.renewEarly(nowNs);
        }
        if (core.brokerEpoch() >= 0) {
            marks.told();
            controllerHeard.complete(null);
        }
        publish();
        inbox.turnEnds();
        turnSlot.release();
    }

    /**
     * Hundreds of agents in one JVM take turns, or they would starve the threads that carry their leases. Each asks for its lease meanwhile.
     * One that has a slot for bulk work does not queue again, because the bulk work of all others waits for that slot.
     */
    private void awaitTurn() throws InterruptedException {
        long beganNs = CLOCK.getAsLong();
        while (!inbox.mayCompute() && !turnSlot.tryAcquire()) {
            long nowNs = CLOCK.getAsLong();
            if (nowNs >= core.alignedRenewalNs(WALL_OFFSET_NS)) {
                core.requestLeaseEarly(nowNs);
            }
            long waitNs = Math.clamp(core.alignedRenewalNs(WALL_OFFSET_NS) - nowNs, LOOK_NS, LONGEST_SLEEP_NS);
            if (nowNs - beganNs < TimeUnit.MILLISECONDS.toNanos(settings.heartbeatIntervalMs()) / 2) {
                timer.sleeps(waitNs); // later, the timer keeps the session
            }
            LockSupport.parkNanos(turnSlot, waitNs);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    private void unpark() {
        if (Thread.currentThread() != thread) {
            LockSupport.unpark(thread);
        }
    }

    private void publish() {
        ReplicaCounts replicas = core.replicaCounts();
        if (image != core.image()) {
            image = core.image();
            onImageChange.run();
        }
        leaseNs = core.leaseNs();
        releaseNs = core.releaseTime().toNanos();
        AgentState state = core.state();
        status = new AgentStatus(
                state,
                core.because(),
                core.brokerEpoch(),
                core.controller(),
                core.leaseUntilNs(),
                replicas.owned(),
                replicas.replicas(),
                core.image().nextOffset(),
                core.committedOffset(),
                runner.running(),
                runner.hung(),
                runner.delayed(),
                core.partitionsNeedingNoQuorum(),
                replicas.failing(),
                replicas.waiting(),
                core.addressProblem(),
                core.serviceProblem(),
                core.rollout().getProblem(),
                RolloutGates.hasFailed(core.rollout()),
                core.oldestPendingSaveNs(CLOCK.getAsLong()),
                core.rejectedSaves());
        if (state == AgentState.ACTIVE) {
            active.complete(null);
        } else if (state == AgentState.FAILED) {
            MusterException failure = core.failure();
            if (failure != null) {
                active.completeExceptionally(failure);
            }
            stopped.complete(failure);
        }
    }

    private void end() {
        try {
            turnSlot.release();
            core.abandon();
            timer.close();
            leaseEvents.close();
            session.close();
            feed.close();
            inbox.close();
            health.close();
            runner.close();
            stages.shutdown();
        } finally {
            stopped.complete(null);
            active.completeExceptionally(new MusterException(
                    ErrorCode.UNAVAILABLE, "Broker " + settings.nodeId() + " stopped before it became active."));
            ended.countDown();
        }
    }

    /** False while the application's health check reports a problem. */
    public boolean isApplicationHealthy() {
        return health.unhealthyReason().isEmpty();
    }

    /** The node id of the controller of the open session; -1 if that is not known. */
    public int controllerId() {
        return core.controllerId();
    }

    /** A snapshot of where the agent stands. */
    public AgentStatus status() {
        return status;
    }

    /** The newest image that the feed delivered. */
    public MetadataImage image() {
        return image;
    }

    /** Completes when the broker is unfenced and has its first lease; exceptionally if the agent ends before. */
    public CompletableFuture<Void> active() {
        return active.copy();
    }

    /**
     * Completes when the agent has ended: with null after a close; with the reason when the controller refused it for good or it
     * failed. The node should then end.
     */
    public CompletableFuture<@Nullable MusterException> stopped() {
        return stopped.copy();
    }

    /** Says where clients reach the application from now on, by protocol. */
    public void announce(Map<String, String> endpoints) {
        Map<String, String> copy = Map.copyOf(endpoints);
        Registrations.checkEndpoints(settings, copy);
        inbox.add((agent, nowNs) -> agent.announce(copy, nowNs));
    }

    /** See {@link io.muster.Muster#enter(String, Workload)}. */
    public ElectionEntry enter(String name, Workload workload) {
        ElectionEntry entry = entries.open(name, workload, CLOCK.getAsLong());
        health.start(settings.heartbeatIntervalMs(), inbox::wake);
        inbox.addUrgent((agent, nowNs) -> agent.enterElection(entry, nowNs));
        return entry;
    }

    /** Returns when the agent's thread has ended the entry. That thread never waits for the application, so a callback may call this. */
    public void leave(ElectionEntry entry) {
        if (!entry.left().isDone()) {
            inbox.addUrgent((agent, nowNs) -> agent.leaveElection(entry, nowNs));
            entry.left().join();
        }
    }

    /** The open entries. */
    public List<ElectionEntry> entries() {
        return entries.open();
    }

    /** The state of the application's data directory; a problem makes the broker unhealthy. Any thread may call this. */
    public void dataChecked(long freeBytes, long totalBytes, String problem) {
        core.dataChecked(freeBytes, totalBytes, problem);
    }

    /** The partitions whose periodic job keeps failing. */
    public int failingJobs() {
        return core.failingJobs();
    }

    /** The age of the oldest running guarded action; 0 if there is none. */
    public double oldestActionSeconds() {
        return core.oldestActionNs() / 1e9;
    }

    /** See {@link io.muster.Muster#failReplica}. */
    public void failReplica(Partition partition, boolean dataLost, String reason) {
        core.failReplica(partition, dataLost, reason, CLOCK.getAsLong());
        inbox.wake();
    }

    /** The controller has found or created a declared resource. */
    public void declarationAnswered(ResourceInfo found) {
        Guarantees existing = Guarantees.of(found.getStateKind(), found.getOwnership(), found.getFailures());
        inbox.add((agent, nowNs) -> agent.declarationAnswered(found.getName(), found.getResourceId(), existing, nowNs));
    }

    /** Tells the cluster whether the application is ready to own work; true from the start. */
    public void applicationReady(boolean ready) {
        inbox.add((agent, nowNs) -> agent.applicationReady(ready, nowNs));
    }

    /** True on a thread that is inside a call into the application. Waiting there for the end of the agent would never end. */
    public boolean isInsideCall() {
        return application.isInside();
    }

    /**
     * Leaves the cluster. Returns when nothing runs under any ownership: guards closed, the last guarded action ended, {@code
     * release} returned. If some of that hangs, returns when the last lease has expired and one more lease length has passed for the
     * actions that began under it. So when this returns, the process's port may be closed. That takes {@code timeout} and two leases
     * at most. An interrupt does not shorten it and is kept for the caller.
     *
     * @param graceful true to hand everything over first; false to close the guards at once
     */
    public void close(boolean graceful, Duration timeout) {
        close(graceful, timeout, () -> false);
    }

    /** @param hasPatience true while a graceful close may wait beyond {@code timeout} for the running work of leased partitions */
    public void close(boolean graceful, Duration timeout, BooleanSupplier hasPatience) {
        if (thread.getState() == Thread.State.NEW) {
            end();
            return;
        }
        long deadlineNs = Waits.deadlineNs(timeout);
        inbox.hurry();
        boolean done = false;
        if (graceful) {
            settings.data().stamp().raise(); // for the last lease requests
            inbox.add((agent, nowNs) -> agent.stop(nowNs));
            // Keep enough time for release() of the partitions that the controller does not take over in time.
            long reserveNs = Math.min(Waits.nanos(timeout) / 2, releaseNs);
            done = Waits.uninterruptibly(ended, deadlineNs - Math.max(Waits.nanos(timeout) / 2, 2 * reserveNs));
            if (!done) {
                inbox.add((agent, nowNs) -> agent.hurry());
                done = Waits.uninterruptibly(ended, deadlineNs - reserveNs);
            }
            if (!done) {
                inbox.add((agent, nowNs) -> agent.leave(nowNs));
                done = Waits.uninterruptibly(ended, deadlineNs)
                        || new RunningWork(settings.nodeId(), inbox, ended).await(hasPatience);
            }
        }
        if (!done) {
            quit();
        }
        awaitHarmless();
        try {
            session.awaitFarewellRead(FAREWELL_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until the lease has expired, at most. */
    private void quit() {
        core.refuseRenewals(); // at once: the agent's thread may be busy, and the timer would keep the lease
        inbox.add((agent, nowNs) -> agent.quit(nowNs));
        if (Waits.uninterruptibly(ended, System.nanoTime() + SOON_NS)) {
            return;
        }
        LOG.warn(
                "Broker {}: {} application callbacks have not returned; waiting for the lease to expire",
                settings.nodeId(),
                runner.running());
        if (!Waits.uninterruptibly(ended, leaseOverNs() + SOON_NS)) {
            LOG.error("Broker {}: timed out waiting for the agent's thread to stop", settings.nodeId());
            abandoned = true;
            thread.interrupt();
            Waits.uninterruptibly(ended, System.nanoTime() + SOON_NS);
        }
    }

    /** For an agent that failed: its core no longer runs, but guarded actions may, until the lease has expired. */
    private void awaitHarmless() {
        long overNs = leaseOverNs();
        while (!harmless && System.nanoTime() - overNs < 0) {
            harmless = core.isDrained() && runner.running() == 0;
            LockSupport.parkNanos(LOOK_NS);
        }
    }

    /** When the last lease has expired and one more lease length has passed, for the actions that began under it. */
    private long leaseOverNs() {
        long untilNs = core.leaseUntilNs();
        long nowNs = System.nanoTime();
        boolean leased = status.brokerEpoch() >= 0 && untilNs - nowNs > 0;
        return (leased ? untilNs : nowNs) + leaseNs;
    }

    /** The length of the newest lease; the controller says how long it is. */
    public Duration leaseLength() {
        return Duration.ofNanos(leaseNs);
    }

    /** Closes gracefully within ten seconds. */
    @Override
    public void close() {
        close(true, Duration.ofSeconds(10));
    }

    /** This node's voter has lost its files, so a missing controller may never return. A stop then does not wait for saves. */
    public void expectNoController() {
        inbox.add((core, _) -> core.expectNoController());
    }
}
