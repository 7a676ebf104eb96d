import io.muster.client.MusterClient;
import io.muster.client.feed.FeedFollower;
import io.muster.client.follow.RouteBoard;
import io.muster.metadata.image.MetadataImage;
import io.muster.routes.Routes;
import io.muster.rpc.v1.WatchReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/** Reads routes and describes them as text. LoadedRelease compiles it against the last release and against this build. */
public class RoutesReader {
    public static MusterClient connect(String bootstrap) {
        return MusterClient.connect(bootstrap, Duration.ofSeconds(60));
    }

    public static List<String> describeClient(MusterClient client) {
        return describe(client.routes());
    }

    public static FeedFollower follower() {
        return new FeedFollower("", new RouteBoard());
    }

    public static MetadataImage take(FeedFollower follower, byte[] reply) throws Exception {
        follower.take(WatchReply.parseFrom(reply));
        return follower.image();
    }

    public static List<String> describeImage(MetadataImage image) {
        List<String> lines = describe(RouteBoard.routesOf(image));
        for (var resource : image.resources()) {
            for (int p = 0; p < resource.partitions(); p++) {
                var state = image.partitionAt(resource.slotOf(p));
                lines.add(Arrays.toString(state.replicas()) + " ready " + state.readyMask() + " " + state.phase());
            }
        }
        return lines;
    }

    /** Everything that a client of the last release can ask. */
    private static List<String> describe(Routes routes) {
        List<String> lines = new ArrayList<>(List.of("offset " + routes.offset()));
        routes.members().forEach(member -> lines.add("member " + member.nodeId() + " " + member.state() + " "
                + member.address() + " " + member.rack() + " " + new TreeMap<>(member.endpoints())));
        for (String name : routes.resources()) {
            for (int p = 0; p < routes.partitionsOf(name); p++) {
                lines.add(name + "/" + p + " " + routes.leaderOf(name, p).map(l -> l.nodeId() + "@" + l.epoch()));
                lines.add(routes.isReplicated(name) + " " + routes.replicasOf(name, p));
            }
        }
        return lines;
    }
}
