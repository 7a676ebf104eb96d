package io.muster.agent.core;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.base.ApplicationText;
import io.muster.agent.core.base.Guarantees;
import io.muster.agent.core.base.LocalData;
import io.muster.agent.core.lease.LeaseClock;
import io.muster.agent.core.port.AgentListener;
import io.muster.agent.core.port.AgentOutputs;
import io.muster.agent.core.port.AgentState;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.ElectionEntries;
import io.muster.agent.core.port.JobPort;
import io.muster.agent.core.port.JobUpdate;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.agent.core.port.ReleaseOutcome;
import io.muster.agent.script.LogScript;
import io.muster.config.Settings;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.JobRecord;
import io.muster.rpc.v1.BrokerVitals;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.OptionalReleases;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.Registered;
import io.muster.rpc.v1.RolloutVerdict;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionRefused;
import io.muster.rpc.v1.SessionUp;
import io.muster.rpc.v1.StatusUpdate;
import io.muster.rpc.v1.VoterSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** An agent core (broker 1) with a clock, a controller, a sole voter and an application that the test plays by hand. */
final class AgentRig implements AgentOutputs, AgentListener {
    private final ElectionEntries entries = new ElectionEntries();
    static final int ME = 1;
    static final long MS = 1_000_000L;

    long nowNs = 1_000 * MS;
    final LogScript log = new LogScript();
    final List<String> connects = new ArrayList<>();
    final List<Long> closed = new ArrayList<>();
    final List<SessionUp> sent = new ArrayList<>();
    final List<Callback> calls = new ArrayList<>();
    /** Those of them that wait for a thread. */
    final List<Callback> queued = new ArrayList<>();

    final List<Callback> returnsOnTheirWay = new ArrayList<>();

    final List<OwnershipHandle> changed = new ArrayList<>();
    final List<String> reopened = new ArrayList<>();
    final List<String> reloaded = new ArrayList<>();
    final List<String> feedSwitches = new ArrayList<>();
    final List<LeaseRequest> leaseRequests = new ArrayList<>();
    final List<String> states = new ArrayList<>();
    final List<ReleaseOutcome> outcomes = new ArrayList<>();
    Runnable whileSendingLeaseRequest = () -> {};
    Runnable whileSendingToController = () -> {};
    /** What guards and leases read. */
    LeaseClock clock = () -> nowNs;

    int lapsed;
    int overlaps;
    long stream;
    long sentAtNs;

    final List<Long> generations = new ArrayList<>();
    final List<Callback> cancelled = new ArrayList<>();
    final List<String> leaseEvents = new ArrayList<>();
    /** The optional callbacks of the application. */
    final Set<CallbackKind> implemented = EnumSet.noneOf(CallbackKind.class);

    boolean hasPrepare = true;
    /** What the controller says of optional hand-overs; null if there are none. */
    @Nullable
    OptionalReleases optionalReleases;

    /** What the controller says to the rollout gate. */
    RolloutVerdict.Builder rollout = RolloutVerdict.newBuilder().setStart(RolloutVerdict.Start.ROLLING);

    final AgentSettings settings;
    final AgentCore core;

    AgentRig() {
        this(Settings.DEFAULTS);
    }

    AgentRig(Settings configured) {
        this(configured, LocalData.UNKNOWN);
    }

    AgentRig(Settings configured, LocalData data) {
        this(configured, data, Map.of());
    }

    AgentRig(Settings configured, LocalData data, Map<String, Guarantees> declared) {
        settings = AgentSettings.builder(LogScript.CLUSTER, ME, "inc-1", "dir-1")
                .advertised("host1", 7001)
                .bootstrapServers(List.of("a:1", "b:1", "c:1"))
                .configured(configured)
                .data(data)
                .declared(declared)
                .build();
        LeaseClock current = new LeaseClock() {
            @Override
            public long getAsLong() {
                return clock.getAsLong();
            }

            @Override
            public long toNanoTime(long atNs) {
                return clock.toNanoTime(atNs);
            }
        };
        core = new AgentCore(settings, current, new SplittableRandom(7), this, this);
    }

    // ---- outputs

    @Override
    public void connect(long newStream, String endpoint) {
        stream = newStream;
        connects.add(endpoint);
    }

    @Override
    public void disconnect(long stream) {
        closed.add(stream);
    }

    @Override
    public void send(long stream, SessionUp message) {
        whileSendingToController.run();
        sent.add(message);
        sentAtNs = nowNs;
    }

    @Override
    public void requestLease(LeaseRequest request) {
        leaseRequests.add(request);
        whileSendingLeaseRequest.run();
    }

    @Override
    public boolean isImplemented(CallbackKind kind, Partition partition) {
        return implemented.contains(kind);
    }

    @Override
    public boolean skipPrepare(Partition partition) {
        return !hasPrepare;
    }

    @Override
    public void run(Callback callback) {
        calls.add(callback);
    }

    @Override
    public boolean isQueued(Callback callback) {
        return queued.contains(callback);
    }

    @Override
    public boolean hasReturned(long callbackId) {
        return returnsOnTheirWay.stream().anyMatch(call -> call.id() == callbackId);
    }

    @Override
    public void cancel(Callback.Prepare callback) {
        cancelled.add(callback);
    }

    @Override
    public ElectionEntries entries() {
        return entries;
    }

    @Override
    public void complete(Runnable stages) {
        stages.run();
    }

    @Override
    public void leaseSuspended() {
        leaseEvents.add("suspended");
    }

    @Override
    public void leaseResumed() {
        leaseEvents.add("resumed");
    }

    @Override
    public void switchFeed(String endpoint) {
        feedSwitches.add(endpoint);
    }

    @Override
    public void reloadFeed(String because) {
        reloaded.add(because);
    }

    @Override
    public void reopenFeed(String because) {
        reopened.add(because);
    }

    @Override
    public void ownershipChanged(OwnershipHandle ownership) {
        changed.add(ownership);
    }

    @Override
    public void stateChanged(AgentState from, AgentState to, String because) {
        states.add(from + "->" + to);
    }

    @Override
    public void released(Ownership ownership, ReleaseOutcome outcome, long sinceClosedNs) {
        outcomes.add(outcome);
    }

    @Override
    public void quorumRecovered(long generation) {
        generations.add(generation);
    }

    @Override
    public void leaseLapsed(int owned) {
        lapsed += owned;
    }

    @Override
    public void overlapped(Ownership ownership, int otherBroker, long otherEpoch) {
        overlaps++;
    }

    private final Map<Ownership, JobRecord> jobs = new HashMap<>();

    /** A run of the ownership's periodic job has ended; {@code failure} is null if it has succeeded. */
    void endRun(Ownership ownership, @Nullable String failure) {
        JobRecord after = jobs.getOrDefault(ownership, JobRecord.NONE)
                .withOutcome(
                        Instant.EPOCH, Instant.EPOCH, failure == null ? null : ApplicationText.line(failure), null);
        jobs.put(ownership, after);
        JobPort.of(ownership)
                .report(new JobUpdate(this, after.state(), true, after.state().getFailures(), true, null, () -> {}));
    }

    // ---- time

    /** Ticks until nothing is due at this moment: when very much changes, the core takes several ticks for it. */
    void tick() {
        do {
            core.tick(nowNs);
        } while (core.nextTickNs() <= nowNs);
    }

    /** Lets time pass, ticking whenever the core wants it. */
    void pass(long ms) {
        long end = nowNs + ms * MS;
        while (core.nextTickNs() < end) {
            nowNs = Math.max(nowNs, core.nextTickNs());
            tick();
        }
        nowNs = end;
        tick();
    }

    /** Lets time pass while the controller confirms every heartbeat, and the voter renews the lease. */
    void passWithLease(long ms) {
        for (long left = ms; left > 0; left -= 100) {
            pass(Math.min(100, left));
            renew();
        }
    }

    /** Lets time pass as a stopped process sees it: nothing runs. */
    void freeze(long ms) {
        nowNs += ms * MS;
    }

    // ---- the controller

    void down(SessionDown message) {
        core.received(stream, message, nowNs);
        tick();
    }

    void refuse(RefusalCode code, String message, String controller) {
        down(SessionDown.newBuilder()
                .setRefused(SessionRefused.newBuilder()
                        .setCode(code)
                        .setMessage(message)
                        .setController(controller))
                .build());
    }

    /** Waits for the next attempt to register, and refuses it. */
    void refuseNext(RefusalCode code, String message, String controller) {
        pass(500);
        connect();
        refuse(code, message, controller);
    }

    final List<Long> leaderlessResources = new ArrayList<>();

    long controllersLogId;

    void registered(long epoch) {
        down(SessionDown.newBuilder()
                .setRegistered(Registered.newBuilder()
                        .setBrokerEpoch(epoch)
                        .setLogId(controllersLogId)
                        .setControllerEpoch(1)
                        .setControllerId(0)
                        .setHeartbeatIntervalMs(500)
                        .addAllLeaderlessResources(leaderlessResources)
                        .setLeaseMs(2000))
                .build());
    }

    LeaseRenewal.Builder renewal(long sequence) {
        long offset = log.image().nextOffset();
        return LeaseRenewal.newBuilder()
                .setSequence(sequence)
                .setOptionalReleases(Objects.requireNonNullElse(
                        optionalReleases,
                        OptionalReleases.newBuilder().setOffset(offset).build()))
                .setRollout(rollout)
                .setState(BrokerState.UNFENCED)
                .setSessionTimeoutMs(settings.sessionTimeoutMs())
                .setCommittedOffset(offset);
    }

    /** The voter's answer to the newest lease request. */
    LeasePromise.Builder promise() {
        return LeasePromise.newBuilder()
                .setSequence(leaseRequests.get(leaseRequests.size() - 1).getSequence())
                .setRaftId("a")
                .addVoterSets(VoterSet.newBuilder().addRaftIds("a"))
                .setLogId(controllersLogId)
                .setLeaseMs(2000)
                .setAppliedOffset(log.image().nextOffset());
    }

    void grant(LeasePromise.Builder promise) {
        core.noteExit(promise.build(), nowNs);
        core.promised(promise.build(), nowNs);
        tick();
    }

    /** Answers a heartbeat, which renews no lease. */
    void answer(LeaseRenewal.Builder renewal) {
        down(SessionDown.newBuilder().setRenewal(renewal).build());
    }

    /** Answers a heartbeat, and grants the newest lease request. */
    void renew(LeaseRenewal.Builder renewal) {
        core.received(stream, SessionDown.newBuilder().setRenewal(renewal).build(), nowNs);
        grant(promise());
    }

    /** The same for the newest heartbeat. */
    void renew() {
        renew(renewal(heartbeat().getSequence()));
    }

    /** The newest heartbeat. */
    Heartbeat heartbeat() {
        for (int i = sent.size() - 1; i >= 0; i--) {
            if (sent.get(i).hasHeartbeat()) {
                return sent.get(i).getHeartbeat();
            }
        }
        throw new AssertionError("no heartbeat was sent");
    }

    List<Heartbeat> heartbeats() {
        return sent.stream()
                .filter(SessionUp::hasHeartbeat)
                .map(SessionUp::getHeartbeat)
                .toList();
    }

    void connect() {
        tick();
        core.connected(stream, nowNs);
        tick();
    }

    void apply(Applied applied) {
        core.applied(applied, nowNs);
        tick();
    }

    void feedAll() {
        core.imageReplaced(log.image(), nowNs);
        tick();
    }

    /** The session may have been given up meanwhile: finds the controller again, and has the first heartbeat confirmed. */
    void renewAfterReconnect() {
        if (core.controller().isEmpty()) {
            pass(300);
            core.connected(stream, nowNs);
            registered(core.brokerEpoch());
        }
        pass(10);
        renew();
    }

    /** Up to an unfenced broker with a lease and no work. */
    AgentRig active() {
        core.start(nowNs);
        connect();
        log.register(ME, "inc-1");
        feedAll();
        registered(log.epoch(ME));
        apply(log.setState(ME, BrokerState.UNFENCED));
        pass(10);
        renew();
        return this;
    }

    /** Up to a broker that leads every partition of "orders", alone or with broker 2 standing by. */
    AgentRig leading(int partitions, int... replicas) {
        active();
        for (int replica : replicas) {
            if (replica != ME) {
                apply(log.register(replica, "other"));
                apply(log.setState(replica, BrokerState.UNFENCED));
            }
        }
        apply(log.create("orders", StateKind.STATE_NONE, partitions, ME, replicas));
        returnAll();
        returnAll();
        return this;
    }

    // ---- the application

    Callback call() {
        return calls.get(calls.size() - 1);
    }

    <T extends Callback> T call(Class<T> type) {
        return type.cast(call());
    }

    /** Returns every call that is under way at this moment. */
    void returnAll() {
        List<Callback> now = List.copyOf(calls);
        calls.clear();
        now.forEach(call -> core.callbackReturned(call.id(), null, nowNs));
        tick();
    }

    void returns(Callback call, @Nullable Throwable failure) {
        calls.remove(call);
        core.callbackReturned(call.id(), failure, nowNs);
        tick();
    }

    List<CallbackKind> callKinds() {
        return calls.stream().map(Callback::kind).toList();
    }

    Ownership owned() {
        return core.ownerships().get(0);
    }

    /** The heartbeats of the next {@code ms}, which the controller confirms. */
    List<Heartbeat> heartbeatsDuring(long ms) {
        int before = heartbeats().size();
        passWithLease(ms);
        return heartbeats().stream().skip(before).toList();
    }

    /** Returns calls until none is left, and lists their kinds. */
    List<CallbackKind> finishCalls() {
        List<CallbackKind> kinds = new ArrayList<>();
        while (!calls.isEmpty()) {
            kinds.addAll(callKinds());
            returnAll();
        }
        return kinds;
    }

    /** Up to a replica of the replicated "log/0", which broker 2 has too; {@code prepare} is in progress. */
    AgentRig replicating(int leader) {
        active();
        apply(log.register(2, "other"));
        apply(log.setState(2, BrokerState.UNFENCED));
        log.failures =
                FailurePolicy.newBuilder().setReplicated(true).setMinReady(1).build();
        apply(log.create("log", StateKind.STATE_DURABLE, 1, leader, ME, 2));
        return this;
    }

    /** The vitals of the next heartbeat that has any. */
    BrokerVitals vitals() {
        passWithLease(600);
        return heartbeats().stream()
                .map(Heartbeat::getStatus)
                .filter(StatusUpdate::hasVitals)
                .reduce((first, last) -> last)
                .orElseThrow()
                .getVitals();
    }
}
