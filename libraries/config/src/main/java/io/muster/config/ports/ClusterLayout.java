package io.muster.config.ports;

import io.muster.net.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The addresses, directories and settings of a cluster on one machine. Node ids start at 1, voters first. Immutable. */
public final class ClusterLayout {
    private final Path root;
    private final IntFunction<String> hosts;
    private final int[] raftPorts;
    private final int[] rpcPorts;

    /** @param hosts maps a node id to its IP address */
    public ClusterLayout(Path root, int voters, int nodes, IntFunction<String> hosts, IntSupplier ports) {
        this.root = root;
        this.hosts = hosts;
        this.raftPorts = IntStream.generate(ports).limit(voters).toArray();
        this.rpcPorts = IntStream.generate(ports).limit(nodes).toArray();
    }

    public int voters() {
        return raftPorts.length;
    }

    public HostPort listener(int id) {
        return new HostPort(hosts.apply(id), rpcPorts[id - 1]);
    }

    public HostPort quorumListener(int id) {
        return new HostPort(hosts.apply(id), raftPorts[id - 1]);
    }

    /** The listeners of nodes 1 to {@code count}, in the format of {@code --bootstrap}. */
    public String bootstrap(int count) {
        return join(count, id -> listener(id).toString());
    }

    /** A value for {@code controller.quorum.voters}. */
    public String voterList(IntFunction<HostPort> addresses) {
        return join(voters(), id -> id + "@" + addresses.apply(id));
    }

    private static String join(int count, IntFunction<String> entry) {
        return IntStream.rangeClosed(1, count).mapToObj(entry).collect(Collectors.joining(","));
    }

    public Path dataDir(int id) {
        return root.resolve("data-" + id);
    }

    public Path configFile(int id) {
        return root.resolve("node-" + id + ".properties");
    }

    /** Returns the settings of a node in a new, mutable map. */
    public Map<String, String> settings(int id) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("node.id", Integer.toString(id));
        settings.put("process.roles", id <= voters() ? "controller,broker" : "broker");
        if (id <= voters()) {
            settings.put("controller.quorum.voters", voterList(this::quorumListener));
            settings.put("quorum.listener", quorumListener(id).toString());
        }
        settings.put("controller.quorum.bootstrap.servers", bootstrap(voters()));
        settings.put("listener", listener(id).toString());
        settings.put("log.dir", dataDir(id).toString());
        return settings;
    }

    /** Like {@link #settings}, with an HTTP listener and escaped for {@link #write}. */
    public Map<String, String> fileSettings(int id, int httpPort) {
        Map<String, String> settings = settings(id);
        settings.put("http.listener", HostPort.format(hosts.apply(id), httpPort));
        settings.replaceAll((key, value) -> value.replace("\\", "\\\\"));
        return settings;
    }

    /** Writes a config file with the values verbatim, and returns its path. */
    public static Path write(Path file, Map<String, String> settings) {
        try {
            return Files.write(
                    file,
                    settings.entrySet().stream()
                            .map(e -> e.getKey() + "=" + e.getValue())
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
