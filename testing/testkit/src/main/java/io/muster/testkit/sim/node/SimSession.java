package io.muster.testkit.sim.node;

import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.liveness.SessionEnd;
import io.muster.controller.session.BrokerSession;
import io.muster.controller.session.SessionPeer;
import io.muster.log.v1.CauseKind;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionUp;
import io.muster.testkit.invariant.ActionOverlaps;
import io.muster.testkit.sim.world.Channel;
import io.muster.testkit.sim.world.ConnectionEnd;
import java.util.function.Consumer;

/** Connects a broker with the real session code of a controller, as the gRPC service does. */
final class SimSession implements SessionPeer {
    private final PlantedBugs bugs;
    private final SimVoter voter;
    private final Channel channel;
    private final Consumer<SessionDown> toBroker;
    private final BrokerSession session;
    private int broker = -1;
    private long lastSequence = -1;
    private boolean open = true;

    private final ActionOverlaps actions;

    SimSession(Shared shared, SimVoter voter, Channel channel, Consumer<SessionDown> toBroker) {
        this.actions = shared.checks().invariants().actions();
        this.bugs = shared.bugs();
        this.voter = voter;
        this.channel = channel;
        this.toBroker = toBroker;
        this.session = voter.unit().newSession(this);
    }

    boolean isOpen() {
        return open;
    }

    /** @param sentNs in true time */
    void received(SessionUp message, long sentNs) {
        SessionUp arrived = bugs.up(message);
        if (arrived.hasRegister() && bugs.sameDirectoryTakesOver()) {
            displace(arrived.getRegister().getBroker());
        }

        if (arrived.hasRegister()) {
            broker = arrived.getRegister().getBroker().getBrokerId();
        } else if (arrived.hasHeartbeat() && open) {
            long sequence = arrived.getHeartbeat().getSequence();
            voter.heartbeats().arrived(broker, this, sentNs, sequence == lastSequence);
            lastSequence = sequence;
            actions.confirmed(broker, arrived.getHeartbeat().getAppliedOffset());
        }
        voter.messageSentNs = sentNs;
        session.onMessage(arrived, voter.nowNs());
    }

    private void displace(Registration next) {
        voter.image()
                .broker(next.getBrokerId())
                .filter(last -> last.directoryId().equals(next.getDirectoryId())
                        && !last.incarnation().equals(next.getIncarnation()))
                .ifPresent(last -> voter.unit()
                        .submit(new FenceBroker(
                                        last.id(),
                                        last.epoch(),
                                        CauseKind.PROOF_OF_DEATH,
                                        "a new process has its directory")
                                .withoutWait()));
    }

    /** The stream was closed. */
    void broken(ConnectionEnd how) {
        open = false;
        session.onClosed(bugs.sessionEnd(seen(how)), voter.nowNs());
    }

    static SessionEnd seen(ConnectionEnd how) {
        return switch (how) {
            case CLOSED -> SessionEnd.GOODBYE;
            case FIN -> SessionEnd.BY_PEER;
            case RESET -> SessionEnd.RESET;
            case LOST -> SessionEnd.UNKNOWN;
        };
    }

    @Override
    public void send(SessionDown message) {
        voter.heartbeats().answered(broker, message);
        SessionDown sent = bugs.down(message);
        channel.downAtLeastOnce(() -> toBroker.accept(sent));
    }

    @Override
    public void end() {
        open = false;
        channel.closeByServer();
        session.onClosed(SessionEnd.BY_THIS_NODE, voter.nowNs());
    }

    @Override
    public ConnectionPath path() {
        return bugs.path(channel.isProxied());
    }
}
