package io.muster.bench.helix;

import static io.muster.bench.helix.HelixSetup.CLUSTER;

import io.muster.bench.peers.PeerApplication;
import org.apache.helix.HelixAdmin;
import org.apache.helix.HelixManager;
import org.apache.helix.HelixManagerFactory;
import org.apache.helix.InstanceType;
import org.apache.helix.NotificationContext;
import org.apache.helix.model.Message;
import org.apache.helix.participant.statemachine.StateModel;
import org.apache.helix.participant.statemachine.StateModelFactory;
import org.apache.helix.participant.statemachine.StateModelInfo;
import org.apache.helix.participant.statemachine.Transition;

/** {@link PeerApplication} on a Helix participant that is also a candidate for controller. */
public record HelixNode(PeerApplication application, HelixManager participant, HelixManager controller) {
    /** Muster's default session timeout. */
    private static final String SESSION_TIMEOUT_MS = "3000";

    private static final long HAND_OVER_TIMEOUT_NS = 10_000_000_000L;
    private static final long POLL_MS = 20;
    /** Time for the last transitions to reach ZooKeeper, and for the controller to act on them. */
    private static final long LINGER_MS = 1_000;

    /** Helix has no check that an owner could make before its work. */
    @StateModelInfo(
            initialState = "OFFLINE",
            states = {"LEADER", "STANDBY", "OFFLINE"})
    public static final class Replica extends StateModel {
        private final PeerApplication application;
        private final int partition;

        Replica(PeerApplication application, int partition) {
            this.application = application;
            this.partition = partition;
        }

        @Transition(from = "OFFLINE", to = "STANDBY")
        public void prepare(Message message, NotificationContext context) {}

        @Transition(from = "STANDBY", to = "LEADER")
        public void lead(Message message, NotificationContext context) throws InterruptedException {
            application.start(partition, () -> true);
        }

        @Transition(from = "LEADER", to = "STANDBY")
        public void release(Message message, NotificationContext context) {
            application.stop(partition);
        }

        @Transition(from = "STANDBY", to = "OFFLINE")
        public void close(Message message, NotificationContext context) {}

        @Transition(from = "OFFLINE", to = "DROPPED")
        public void drop(Message message, NotificationContext context) {}

        @Override
        public void reset() {
            application.stop(partition);
        }
    }

    /** Arguments: the node id, the cluster's directory, and the addresses of the three ZooKeeper servers. */
    public static void main(String[] args) throws Exception {
        PeerApplication application = PeerApplication.launch();
        System.setProperty("zk.session.timeout", SESSION_TIMEOUT_MS);
        String zooKeeper = String.join(",", args[2], args[3], args[4]);
        String instance = HelixSetup.instance(Integer.parseInt(args[0]));
        HelixNode node = new HelixNode(
                application,
                HelixManagerFactory.getZKHelixManager(CLUSTER, instance, InstanceType.PARTICIPANT, zooKeeper),
                HelixManagerFactory.getZKHelixManager(
                        CLUSTER, "controller_" + args[0], InstanceType.CONTROLLER, zooKeeper));
        node.join();
        Runtime.getRuntime().addShutdownHook(new Thread(node::leave));
        application.serve(node.controller()::isLeader, partition -> {});
    }

    private void join() throws Exception {
        participant
                .getStateMachineEngine()
                .registerStateModelFactory(HelixSetup.STATE_MODEL, new StateModelFactory<Replica>() {
                    @Override
                    public Replica createNewStateModel(String resource, String partition) {
                        return new Replica(application, HelixSetup.number(partition));
                    }
                });
        participant.connect();
        HelixAdmin admin = participant.getClusterManagmentTool();
        if (!admin.getInstanceConfig(CLUSTER, participant.getInstanceName()).getInstanceEnabled()) {
            admin.enableInstance(CLUSTER, participant.getInstanceName(), true);
        }
        controller.connect();
    }

    /** Hands over the work first and the controller last, as a member of Muster does. */
    private void leave() {
        participant.getClusterManagmentTool().enableInstance(CLUSTER, participant.getInstanceName(), false);
        long deadlineNs = System.nanoTime() + HAND_OVER_TIMEOUT_NS;
        try {
            while (application.holdsAny() && System.nanoTime() - deadlineNs < 0) {
                Thread.sleep(POLL_MS);
            }
            Thread.sleep(LINGER_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        participant.disconnect();
        controller.disconnect();
    }
}
