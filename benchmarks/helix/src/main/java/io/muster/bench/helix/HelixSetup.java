package io.muster.bench.helix;

import io.muster.bench.peers.PeerApplication;
import java.util.ArrayList;
import org.apache.helix.HelixAdmin;
import org.apache.helix.controller.rebalancer.DelayedAutoRebalancer;
import org.apache.helix.controller.rebalancer.strategy.CrushEdRebalanceStrategy;
import org.apache.helix.manager.zk.ZKHelixAdmin;
import org.apache.helix.model.IdealState;
import org.apache.helix.model.InstanceConfig;
import org.apache.helix.model.LeaderStandbySMD;

/** Creates the cluster, its three instances and the resource in ZooKeeper. */
public final class HelixSetup {
    static final String CLUSTER = "peers";
    static final String STATE_MODEL = LeaderStandbySMD.name;

    private static final String RESOURCE = "work";
    /** The default of Muster's {@code replacement.delay.ms}. */
    private static final long REBALANCE_DELAY_MS = 300_000;

    private HelixSetup() {}

    /** Argument: ZooKeeper's connect string. */
    public static void main(String[] args) {
        HelixAdmin admin = new ZKHelixAdmin(args[0]);
        admin.addCluster(CLUSTER, true);
        admin.addStateModelDef(CLUSTER, STATE_MODEL, LeaderStandbySMD.build());
        for (int node = 1; node <= 3; node++) {
            InstanceConfig instance = new InstanceConfig(instance(node));
            instance.setHostName("127.0.0.1");
            instance.setPort(Integer.toString(node)); // only a name: nothing listens there
            admin.addInstance(CLUSTER, instance);
        }
        admin.addResource(CLUSTER, RESOURCE, resource());
        System.exit(0);
    }

    private static IdealState resource() {
        IdealState work = new IdealState(RESOURCE);
        work.setStateModelDefRef(STATE_MODEL);
        work.setNumPartitions(PeerApplication.PARTITIONS);
        work.setReplicas(Integer.toString(PeerApplication.REPLICAS));
        work.setMinActiveReplicas(1);
        work.setRebalanceMode(IdealState.RebalanceMode.FULL_AUTO);
        work.setRebalancerClassName(DelayedAutoRebalancer.class.getName());
        work.setRebalanceStrategy(CrushEdRebalanceStrategy.class.getName());
        work.setRebalanceDelay(REBALANCE_DELAY_MS);
        for (int partition = 0; partition < PeerApplication.PARTITIONS; partition++) {
            work.getRecord().setListField(RESOURCE + "_" + partition, new ArrayList<>());
        }
        return work;
    }

    static String instance(int node) {
        return "node_" + node;
    }

    static int number(String partition) {
        return Integer.parseInt(partition.substring(RESOURCE.length() + 1));
    }
}
