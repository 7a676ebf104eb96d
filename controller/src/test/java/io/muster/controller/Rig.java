package io.muster.controller;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.lease.Promises;
import io.muster.controller.liveness.SessionEnd;
import io.muster.controller.loop.DecisionMaker;
import io.muster.controller.runtime.ControllerEvents;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.controller.runtime.ControllerSettings;
import io.muster.controller.runtime.Environment;
import io.muster.controller.session.BrokerSession;
import io.muster.controller.session.ControllerWatchers;
import io.muster.controller.session.SessionPeer;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.Batch;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.log.LogListener;
import io.muster.metadata.log.memory.InMemoryMetadataLog;
import io.muster.metadata.log.memory.InMemoryQuorum;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.record.PeerVersion;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionUp;
import io.muster.rpc.v1.WatchControllerRequest;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** One voter in memory with the whole controller on fake time; the test decides when the loop, liveness and the log move. */
public final class Rig implements AutoCloseable {
    public static final String CLUSTER = "c0ffee";

    private static final long MS = 1_000_000;

    public final InMemoryQuorum quorum;
    public final InMemoryMetadataLog log;
    public final ControllerRuntime controller;
    /** Where brokers listen, and what is met there. */
    public final FakeAddresses addresses = new FakeAddresses();

    public long nowNs = 1_000 * MS;
    /** How far its wall clock is off; milliseconds. */
    public long wallOffMs;
    /** True while the decision loop is stuck. */
    public boolean loopStalled;

    /** How often the decision loop was asked to run. */
    public int loopWakeUps;

    public DecisionMaker maker = DecisionMaker.HONEST;

    /** Also hears the log. */
    public @Nullable LogListener extra;

    private final ConcurrentLinkedQueue<Runnable> loopTasks = new ConcurrentLinkedQueue<>();

    public Rig() {
        this(ControllerSettings.DEFAULTS, ControllerEvents.NONE);
    }

    public Rig(ControllerSettings settings, ControllerEvents events) {
        this(settings, events, InMemoryQuorum.single(), 1);
    }

    /** One voter of several, each with a rig and a clock of its own. */
    public Rig(ControllerSettings settings, ControllerEvents events, InMemoryQuorum quorum, int voter) {
        this.quorum = quorum;
        log = quorum.open(voter);
        Environment environment = new Environment(
                () -> nowNs,
                () -> 1_700_000_000_000L + nowNs / MS + wallOffMs,
                loopTasks::add,
                () -> loopWakeUps++,
                () -> {},
                new CurrentMaker());
        controller = new ControllerRuntime(
                settings, CLUSTER, log, addresses.signs(), environment, events, (reason, cause) -> {
                    throw new AssertionError(reason, cause);
                });
        log.start(both());
    }

    private final class CurrentMaker implements DecisionMaker {
        @Override
        public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
            return maker.decide(command, image, context);
        }

        @Override
        public boolean delaysRests() {
            return maker.delaysRests();
        }
    }

    private LogListener both() {
        return (LogListener) Proxy.newProxyInstance(
                Rig.class.getClassLoader(), new Class<?>[] {LogListener.class}, (proxy, method, args) -> {
                    LogListener other = extra;
                    if (other != null) {
                        method.invoke(other, args);
                    }
                    return method.invoke(controller, args);
                });
    }

    /** Leads, and bootstraps. */
    public Rig lead() {
        quorum.lead(1);
        settle();
        return this;
    }

    /** Runs the loop once, without letting the log commit. */
    public void loop() {
        if (!loopStalled) {
            runTasks();
            controller.poll();
            runTasks();
        }
    }

    private void runTasks() {
        Runnable task;
        while ((task = loopTasks.poll()) != null) {
            task.run();
        }
    }

    /** Runs everything until nothing moves, at one moment. */
    public void settle() {
        int before;
        do {
            before = quorum.committed().size();
            loop();
            controller.tick();
            quorum.settle();
            loop();
            controller.tick();
        } while (quorum.committed().size() != before || (!loopTasks.isEmpty() && !loopStalled));
    }

    /** Lets time pass in steps of 10 ms, with everything running. */
    public void pass(long ms) {
        pass(ms, () -> {});
    }

    /** As {@link #pass(long)}, doing something at each step. */
    public void pass(long ms, Runnable each) {
        long untilNs = nowNs + ms * MS;
        while (nowNs < untilNs) {
            nowNs += 10 * MS;
            each.run();
            settle();
        }
    }

    public <R> CompletableFuture<R> submit(Command<R> command) {
        CompletionStage<R> answer = controller.submit(command);
        return answer.toCompletableFuture();
    }

    /** Submits, settles, and returns the reply. */
    public <R> R ask(Command<R> command) {
        CompletableFuture<R> answer = submit(command);
        settle();
        return answer.join();
    }

    public static @Nullable ErrorCode codeOf(CompletableFuture<?> answer) {
        try {
            answer.getNow(null);
            return null;
        } catch (CompletionException e) {
            return e.getCause() instanceof MusterException m ? m.code() : ErrorCode.INTERNAL;
        }
    }

    public static Registration broker(int id, String incarnation) {
        return Registration.newBuilder()
                .setBrokerId(id)
                .setIncarnation(incarnation)
                .setDirectoryId("dir-" + id)
                .setHost("host" + id)
                .setPort(9000 + id)
                .setCapacity(100)
                .setProtocol(PeerVersion.PROTOCOL)
                .setMinFormatLevel(LogCodec.FIRST_LEVEL)
                .setMaxFormatLevel(LogCodec.NEWEST_LEVEL)
                .build();
    }

    public static LeaseRequest.Builder leaseRequest(int id, long epoch) {
        return LeaseRequest.newBuilder().setBrokerId(id).setBrokerEpoch(epoch).setIncarnation("i" + id);
    }

    /** Registers and unfences a broker without a session. */
    public long join(int id) {
        long epoch = ask(new RegisterBroker(broker(id, "i" + id), false));
        ask(new UnfenceBroker(id, epoch, "test"));
        return epoch;
    }

    public Broker brokerState(int id) {
        return log.image().broker(id).orElseThrow();
    }

    /** Committed batches of this kind. */
    public List<Batch> batches(CauseKind kind) {
        List<Batch> batches = new ArrayList<>();
        quorum.committed()
                .forEach(slot -> slot.entry().getBatchesList().stream()
                        .filter(b -> b.getCause().getKind() == kind)
                        .forEach(batches::add));
        return batches;
    }

    /** The broker's watch of this voter ends in that way. */
    public void watchEnds(int id, SessionEnd how) {
        watch(id, ConnectionPath.CONNECTION_DIRECT).closed(how, nowNs);
    }

    /** Opens a broker's watch of this voter. */
    public ControllerWatchers.Watcher watch(int id, ConnectionPath path) {
        WatchControllerRequest request = WatchControllerRequest.newBuilder()
                .setBrokerId(id)
                .setIncarnation("i" + id)
                .build();
        return controller.watchers().open(request, path, notice -> {});
    }

    /** A broker's end of a session. It reports no trouble, and agrees to every hand-over with its next heartbeat. */
    public final class Client implements SessionPeer {
        public final int id;
        public final List<SessionDown> heard = new ArrayList<>();
        public final BrokerSession session;
        public final List<LeasePromise> promised = new ArrayList<>();
        private final Promises.Stream leases = controller.promises().open(promised::add);
        public boolean ended;
        public ConnectionPath path = ConnectionPath.CONNECTION_DIRECT;
        public long epoch = -1;
        public long sequence;
        /** Fake agent: always caught up. */
        public long applied = -1;
        /** False leaves the status to the test. */
        public boolean addsStatus = true;

        private final List<Long> agreements = new ArrayList<>();

        public Client(int id) {
            this.id = id;
            this.session = controller.newSession(this);
        }

        public Client register() {
            send(Register.newBuilder());
            settle();
            return this;
        }

        /** Sends the registration without letting the controller or the log proceed. */
        public void send(Register.Builder register) {
            session.onMessage(
                    SessionUp.newBuilder()
                            .setRegister(register.setClusterId(CLUSTER).setBroker(broker(id, "i" + id)))
                            .build(),
                    nowNs);
        }

        public void beat() {
            beat(Heartbeat.newBuilder().setWantsUnfenced(true));
        }

        public void beat(Heartbeat.Builder heartbeat) {
            requestLease();
            beatWithoutLeaseRequest(heartbeat);
        }

        public void requestLease() {
            leases.onRequest(leaseRequest(id, epoch)
                    .setSequence(sequence + 1)
                    .setLeaseAgeMs(0)
                    .build());
        }

        public void beatWithoutLeaseRequest(Heartbeat.Builder heartbeat) {
            long offset = applied >= 0 ? applied : log.image().nextOffset();
            if (addsStatus && !heartbeat.hasStatus()) {
                heartbeat.getStatusBuilder().setOffset(offset);
            }
            heartbeat.addAllAgreedHandOvers(agreements);
            agreements.clear();
            session.onMessage(
                    SessionUp.newBuilder()
                            .setHeartbeat(heartbeat
                                    .setSequence(++sequence)
                                    .setBrokerEpoch(epoch)
                                    .setAppliedOffset(offset))
                            .build(),
                    nowNs);
        }

        @Override
        public void send(SessionDown message) {
            heard.add(message);
            message.getHandOverRequests().getRequestsList().forEach(request -> agreements.add(request.getId()));
            if (message.hasRegistered()) {
                epoch = message.getRegistered().getBrokerEpoch();
            }
        }

        @Override
        public ConnectionPath path() {
            return path;
        }

        /** Its host ends the session, as when its process was killed, and nobody listens any more. */
        public void die() {
            addresses.refuse(id);
            session.onClosed(SessionEnd.BY_PEER, nowNs);
        }

        /** Ends the stream as a running agent does when the answers are late. */
        public void giveUp() {
            session.onClosed(SessionEnd.GOODBYE, nowNs);
        }

        @Override
        public void end() {
            ended = true;
        }

        public SessionDown last() {
            return heard.get(heard.size() - 1);
        }

        public long renewals() {
            return promised.stream().filter(promise -> promise.getLeaseMs() > 0).count();
        }
    }

    /** A broker with an open session, unfenced, at least one lease granted. */
    public Client client(int id) {
        Client client = new Client(id).register();
        client.beat();
        settle();
        client.beat();
        pass(300);
        return client;
    }

    @Override
    public void close() {
        log.close();
    }
}
