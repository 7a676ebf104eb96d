package io.muster.bench.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.muster.bench.peers.PeerApplication;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.pattern.Patterns;

/** {@link PeerApplication} on Pekko's cluster sharding. A partition is a shard with one entity; {@code application.conf} has the timers. */
public final class PekkoNode {
    private static final String SYSTEM = "peers";
    private static final Duration QUERY_TIMEOUT = Duration.ofMillis(500);
    private static final long POLL_MS = 50;

    private PekkoNode() {}

    /** Without its optional lease, Pekko has no check that an owner could make before its work. */
    private static final class Entity extends AbstractActor {
        private final PeerApplication application;
        private final int partition = Integer.parseInt(getSelf().path().name());

        Entity(PeerApplication application) {
            this.application = application;
        }

        @Override
        public void preStart() throws InterruptedException {
            application.start(partition, () -> true);
        }

        @Override
        public void postStop() {
            application.stop(partition);
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder().matchAny(request -> {}).build();
        }
    }

    /** A request is the number of its partition, as a string. */
    private static final class ByPartition implements ShardRegion.MessageExtractor {
        @Override
        public String entityId(Object message) {
            return message instanceof String partition ? partition : null;
        }

        @Override
        public String shardId(Object message) {
            return entityId(message);
        }

        @Override
        public Object entityMessage(Object message) {
            return message;
        }
    }

    /** Arguments: the node id, the cluster's directory, and the addresses of the three nodes. */
    public static void main(String[] args) throws IOException, InterruptedException {
        PeerApplication application = PeerApplication.launch();
        List<String> addresses = List.of(args).subList(2, args.length);
        int node = Integer.parseInt(args[0]);
        boolean isFirstStart = new File(args[1], "started" + node).createNewFile();
        ActorSystem system = ActorSystem.create(SYSTEM, config(addresses, addresses.get(node - 1), isFirstStart));
        Props entity = Props.create(Entity.class, () -> new Entity(application)).withDispatcher("starts");
        ActorRef region = ClusterSharding.get(system)
                .start("work", entity, ClusterShardingSettings.create(system), new ByPartition());
        IntConsumer request = partition -> region.tell(Integer.toString(partition), ActorRef.noSender());
        if (isFirstStart && node == 1) {
            while (regions(region) < addresses.size()) { // otherwise the first node would get all shards
                Thread.sleep(POLL_MS);
            }
            IntStream.range(0, PeerApplication.PARTITIONS).forEach(request);
        }
        application.serve(() -> isOldest(Cluster.get(system)), request);
    }

    /** The first node founds the cluster at its first start. A restarted node joins the others. */
    private static Config config(List<String> addresses, String own, boolean isFirstStart) {
        List<String> seeds = addresses.stream()
                .filter(address -> isFirstStart ? address.equals(addresses.get(0)) : !address.equals(own))
                .map(address -> "pekko://" + SYSTEM + "@" + address)
                .toList();
        String[] hostAndPort = own.split(":", -1);
        Config node = ConfigFactory.parseMap(Map.of(
                "pekko.remote.artery.canonical.hostname",
                hostAndPort[0],
                "pekko.remote.artery.canonical.port",
                Integer.parseInt(hostAndPort[1]),
                "pekko.cluster.seed-nodes",
                seeds));
        return ConfigFactory.load(node.withFallback(ConfigFactory.defaultApplication()));
    }

    private static int regions(ActorRef region) {
        return Patterns.ask(region, ShardRegion.getCurrentRegionsInstance(), QUERY_TIMEOUT)
                .handle((reply, timeout) -> reply instanceof ShardRegion.CurrentRegions current
                        ? current.getRegions().size()
                        : 0)
                .toCompletableFuture()
                .join();
    }

    /** The oldest member runs the shard coordinator. */
    private static boolean isOldest(Cluster cluster) {
        return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                .noneMatch(other -> other.isOlderThan(cluster.selfMember()));
    }
}
