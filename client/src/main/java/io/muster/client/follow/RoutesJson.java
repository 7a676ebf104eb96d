package io.muster.client.follow;

import com.google.gson.stream.JsonWriter;
import io.muster.routes.Leader;
import io.muster.routes.Member;
import io.muster.routes.Replica;
import io.muster.routes.Routes;
import io.muster.routes.RoutesChange;
import io.muster.routes.RoutesChange.LeaderChange;
import io.muster.routes.RoutesChange.MemberChange;
import io.muster.routes.RoutesChange.ReplicasChange;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Routes as JSON, the same over HTTP and on the command line. Stateless. */
public final class RoutesJson {
    private RoutesJson() {}

    /**
     * Writes {@code {"offset": 41, "resources": {"orders": [{"partition": 0, "leader": 2, …}, …]}}}. A partition's place in the list is its
     * number.
     *
     * @param resource writes only this one; empty for all
     * @param indent of each level; empty for a single line
     * @throws IOException only if {@code out} does
     */
    public static void write(Routes routes, String resource, String indent, Writer out) throws IOException {
        Cursor cursor = new Cursor(routes, resource.isEmpty() ? routes.resources() : List.of(resource), out);
        cursor.json.setIndent(indent);
        while (!cursor.isDone()) {
            cursor.writeNext();
        }
    }

    /** Writes the same document as {@link #write}, at most one partition per step. Not thread-safe. */
    public static final class Cursor {
        private final Routes routes;
        private final Iterator<String> names;
        private final JsonWriter json;
        private @Nullable String name;
        private int partition;
        private int partitions;
        private boolean isReplicated;
        private boolean isDone;

        public Cursor(Routes routes, List<String> resources, Writer out) {
            this.routes = routes;
            this.names = resources.iterator();
            this.json = new JsonWriter(out);
        }

        public boolean isDone() {
            return isDone;
        }

        public void writeNext() throws IOException {
            if (name == null) {
                json.beginObject().name("offset").value(routes.offset());
                json.name("resources").beginObject();
                nextResource();
            } else if (partition == partitions) {
                json.endArray();
                nextResource();
            } else {
                json.beginObject().name("partition").value(partition);
                leader(routes.leaderOf(name, partition).orElse(null), json);
                if (isReplicated) {
                    replicas(routes.replicasOf(name, partition), json);
                }
                json.endObject();
                partition++;
            }
        }

        private void nextResource() throws IOException {
            if (names.hasNext()) {
                name = names.next();
                partition = 0;
                partitions = routes.partitionsOf(name);
                isReplicated = routes.isReplicated(name);
                json.name(name).beginArray();
            } else {
                json.endObject().endObject().flush();
                isDone = true;
            }
        }
    }

    /**
     * What has changed, on one line.
     *
     * @param resource shows only its leaders, and no members; empty for everything
     */
    public static String line(RoutesChange change, String resource) {
        StringWriter out = new StringWriter();
        try {
            JsonWriter json = new JsonWriter(out);
            json.beginObject().name("offset").value(change.routes().offset());
            json.name("leaders").beginArray();
            for (LeaderChange led : resource.isEmpty() ? change.leaders() : change.leadersOf(resource)) {
                json.beginObject().name("resource").value(led.resource());
                json.name("partition").value(led.partition());
                leader(led.after(), json);
                json.endObject();
            }
            json.endArray();
            replicaChanges(resource.isEmpty() ? change.replicas() : change.replicasOf(resource), json);
            if (resource.isEmpty()) {
                json.name("members").beginArray();
                for (MemberChange member : change.members()) {
                    member(member, json);
                }
                json.endArray();
            }
            json.endObject().flush();
        } catch (IOException e) { // a string takes everything
            throw new UncheckedIOException(e);
        }
        return out.toString();
    }

    private static void leader(@Nullable Leader leader, JsonWriter json) throws IOException {
        json.name("leader");
        if (leader == null) {
            json.nullValue();
            return;
        }
        json.value(leader.nodeId()).name("epoch").value(leader.epoch());
        place(leader.address(), leader.endpoints(), json);
    }

    private static void replicaChanges(List<ReplicasChange> changes, JsonWriter json) throws IOException {
        if (changes.isEmpty()) {
            return;
        }
        json.name("partitions").beginArray();
        for (ReplicasChange change : changes) {
            json.beginObject().name("resource").value(change.resource());
            json.name("partition").value(change.partition());
            replicas(change.after(), json);
            json.endObject();
        }
        json.endArray();
    }

    private static void replicas(List<Replica> replicas, JsonWriter json) throws IOException {
        json.name("replicas").beginArray();
        for (Replica replica : replicas) {
            json.beginObject()
                    .name("node")
                    .value(replica.nodeId())
                    .name("ready")
                    .value(replica.isReady());
            place(replica.member().address(), replica.member().endpoints(), json);
            json.endObject();
        }
        json.endArray();
    }

    private static void member(MemberChange change, JsonWriter json) throws IOException {
        json.beginObject().name("node").value(change.nodeId()).name("state");
        Member member = change.after();
        if (member == null) {
            json.value("REMOVED");
        } else {
            json.value(member.state().name());
            place(member.address(), member.endpoints(), json);
        }
        json.endObject();
    }

    private static void place(String address, Map<String, String> endpoints, JsonWriter json) throws IOException {
        json.name("address").value(address).name("endpoints").beginObject();
        for (Map.Entry<String, String> endpoint : new TreeMap<>(endpoints).entrySet()) {
            json.name(endpoint.getKey()).value(endpoint.getValue());
        }
        json.endObject();
    }
}
