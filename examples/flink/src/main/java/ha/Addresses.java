package ha;

import io.muster.client.MusterClient;
import io.muster.routes.Leader;
import io.muster.routes.RoutesWatch;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.apache.flink.runtime.leaderelection.LeaderInformation;
import org.apache.flink.runtime.leaderretrieval.DefaultLeaderRetrievalService;
import org.apache.flink.runtime.leaderretrieval.LeaderRetrievalService;

/** Finds the leader's components: its dispatcher, resource manager, REST server and jobs. Each is an endpoint of its member. */
final class Addresses implements AutoCloseable {
    /** Endpoints belong to a process and outlive an ownership, so this one names the epoch for which the others hold. */
    private static final String EPOCH = "epoch";

    private static final String SESSION = "session";

    private final MusterClient cluster;

    Addresses(String bootstrapServers) {
        cluster = MusterClient.start(bootstrapServers);
    }

    /** The endpoints for a leader to announce. */
    static Map<String, String> endpoints(long epoch, UUID session, Map<String, String> addressByComponent) {
        Map<String, String> endpoints = new HashMap<>(addressByComponent);
        endpoints.put(EPOCH, Long.toString(epoch));
        endpoints.put(SESSION, session.toString());
        return endpoints;
    }

    static LeaderInformation read(Leader leader, String component) {
        Map<String, String> endpoints = leader.endpoints();
        boolean isCurrent = Long.toString(leader.epoch()).equals(endpoints.get(EPOCH));
        return isCurrent && endpoints.containsKey(component)
                ? LeaderInformation.known(UUID.fromString(endpoints.get(SESSION)), endpoints.get(component))
                : LeaderInformation.empty();
    }

    /** Reports every change of the routes; Flink's service drops the repetitions. */
    LeaderRetrievalService follow(String component) {
        return new DefaultLeaderRetrievalService((flink, errors) -> {
            RoutesWatch watch = cluster.watch(change -> flink.notifyLeaderAddress(find(component)));
            return watch::close;
        });
    }

    LeaderInformation find(String component) {
        var leader = cluster.leaderOf(Election.RESOURCE, 0);
        return leader.map(known -> read(known, component)).orElse(LeaderInformation.empty());
    }

    @Override
    public void close() {
        cluster.close();
    }
}
