package io.muster.controller.session;

import io.muster.controller.session.RelayTransport.Upstream;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionUp;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The sessions that this follower forwards for brokers that cannot reach the controller. A relay has one hop, and ends when either
 * stream ends or the controller changes. Thread-safe.
 */
public final class SessionRelays {
    private final ControllerStatus controller;
    private final List<Relay> open = new CopyOnWriteArrayList<>();
    private volatile int selfId;
    private volatile @Nullable RelayTransport transport;

    public SessionRelays(ControllerStatus controller) {
        this.controller = controller;
    }

    /** Nothing is relayed before this call. */
    public void enable(int voterId, RelayTransport toController) {
        selfId = voterId;
        transport = toController;
    }

    /** Ends the relays to a former controller. */
    public void onLeaderChanged() {
        open.forEach(Relay::checkController);
    }

    /**
     * Forwards a registration if its broker cannot reach the controller.
     *
     * @param onEnd gets the reason, unless the relay ends by {@link Relay#close}
     * @return null if the session is not to be relayed
     */
    @Nullable
    Relay open(Register register, Consumer<SessionDown> toBroker, Consumer<String> onEnd) {
        RelayTransport toController = transport;
        String endpoint = controller.controllerEndpoint();
        if (toController == null
                || endpoint.isEmpty()
                || !register.getUnreachableList().contains(endpoint)
                || register.hasRelayedBy()
                || register.getBroker().getBrokerId() == selfId) { // it would use the same link
            return null;
        }
        Relay relay = new Relay(endpoint, toBroker, onEnd);
        relay.start(toController, register);
        return relay;
    }

    /** One forwarded session. It takes no lock, because the two streams call it from their own threads. */
    final class Relay {
        private final String endpoint;
        private final Consumer<SessionDown> toBroker;
        private final Consumer<String> onEnd;
        private final AtomicBoolean closed = new AtomicBoolean();
        private volatile @Nullable Upstream upstream;

        private Relay(String endpoint, Consumer<SessionDown> toBroker, Consumer<String> onEnd) {
            this.endpoint = endpoint;
            this.toBroker = toBroker;
            this.onEnd = onEnd;
        }

        private void start(RelayTransport toController, Register register) {
            open.add(this);
            upstream = toController.open(endpoint, this::received, this::end);
            checkController(); // it may have changed before this relay was listed
            if (closed.get()) {
                close();
            } else {
                send(SessionUp.newBuilder()
                        .setRegister(register.toBuilder().setRelayedBy(selfId))
                        .build());
            }
        }

        private void received(SessionDown message) {
            toBroker.accept(
                    message.hasRegistered()
                            ? message.toBuilder()
                                    .setRegistered(
                                            message.getRegistered().toBuilder().setRelayedTo(endpoint))
                                    .build()
                            : message);
        }

        void send(SessionUp message) {
            withUpstream(stream -> stream.send(message));
        }

        void whenWritable(Runnable action) {
            withUpstream(stream -> stream.whenWritable(action));
        }

        void close() {
            closed.set(true);
            open.remove(this);
            withUpstream(Upstream::close);
        }

        private void checkController() {
            if (!endpoint.equals(controller.controllerEndpoint())) {
                end("the controller has changed");
            }
        }

        private void end(String reason) {
            if (closed.compareAndSet(false, true)) {
                close();
                onEnd.accept("Voter " + selfId + " stopped relaying to " + endpoint + ": " + reason);
            }
        }

        private void withUpstream(Consumer<Upstream> action) {
            Upstream stream = upstream;
            if (stream != null) {
                action.accept(stream);
            }
        }
    }
}
