package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The files that {@code write-fixtures.sh} wrote at one format level.
 *
 * @param directory "level-N" from the commit that added the level, "level-N-COMMIT" from a later release, or "level-N-HOW" from {@code interrupted/write.sh}
 */
record Fixture(int level, String directory) {
    static final String CLUSTER_ID = "6d757374-6572-4000-8000-000000000001";

    /** Fields that describe the answering process or the time of the answer, not stored data. */
    private static final Set<String> TRANSIENT =
            Set.of("file", "directory", "lastContactMs", "leaseLeftMs", "observed", "addressWasVerified");

    Fixture(int level) {
        this(level, "level-" + level);
    }

    static Fixture interrupted(int level, String how) {
        return new Fixture(level, "level-" + level + "-" + how);
    }

    static Fixture ofRelease(String commit, int level) {
        return new Fixture(level, "level-" + level + "-" + commit);
    }

    /** Without proof of death, the controller has no reason to connect to the ports that the fixture's brokers had. */
    static Path voter(Nodes nodes) throws IOException {
        return nodes.configure(1, "controller", "broker.proof.of.death.enabled=false");
    }

    /** The config files of all its voters. The Raft log has the addresses of several voters, so those listen on the recorded ports. */
    static List<Path> voters(Nodes nodes, Path dir) throws IOException {
        if (!Files.exists(dir.resolve("node-6"))) {
            return List.of(voter(nodes));
        }
        Map<Integer, String> listeners =
                new TreeMap<>(Map.of(1, nodes.bootstrap(), 6, nodes.freeAddress(), 7, nodes.freeAddress()));
        List<Path> configs = new ArrayList<>();
        for (int id : listeners.keySet()) {
            configs.add(Files.write(
                    dir.resolve(id + ".properties"),
                    List.of(
                            "node.id=" + id,
                            "process.roles=controller",
                            "log.dir=" + dir.resolve("node-" + id),
                            "listener=" + listeners.get(id),
                            "quorum.listener=127.0.0.1:" + (id == 1 ? 14700 : 14710 + id),
                            "controller.quorum.bootstrap.servers=" + String.join(",", listeners.values()),
                            "broker.proof.of.death.enabled=false")));
        }
        return configs;
    }

    /** False for an interrupted cluster, whose state changes when it starts. */
    boolean hasAnswers() {
        return Files.exists(file("").resolve("answers"));
    }

    /** True if it has the jobs and the reserved tags of {@code JobBroker}. */
    boolean hasJobs() {
        return Files.exists(file("").resolve("answers/jobs_list.json"));
    }

    Path file(String name) {
        Path file = Baseline.HOME.resolve("fixtures/" + directory).resolve(name);
        assertThat(file)
                .as("Each format level needs fixtures; see docs/compatibility-guards.md")
                .exists();
        return file;
    }

    void unpack(Path dir) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(file("nodes.zip"));
                Stream<Path> entries = Files.walk(zip.getPath("/"))) {
            for (Path entry : entries.skip(1).toList()) {
                Files.copy(entry, dir.resolve(entry.toString().substring(1)));
            }
        }
    }

    /** Repeats each command whose answer the release recorded, and returns the differences. */
    List<String> differences(Nodes nodes) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(file("answers"))) {
            for (Path answer : files.sorted().toList()) {
                String command =
                        answer.getFileName().toString().replace(".json", "").replace('_', ' ');
                Path expected = command.endsWith("--under-replicated") && countsStoppedCopies()
                        ? file("answers/partitions_list.json")
                        : answer;
                found.addAll(differences(expected, nodes.ask(command)));
            }
        }
        return found;
    }

    /** The releases before 0.6.0 did. No broker runs, so all their partitions are under-replicated. */
    private boolean countsStoppedCopies() {
        return level <= 8 && !equals(ofRelease("7e66b386", 8));
    }

    /** Each recorded value that the current JSON lacks or changes. New fields are allowed. */
    List<String> differences(Path recorded, String current) throws IOException {
        List<String> found = new ArrayList<>();
        compare("", JsonParser.parseString(Files.readString(recorded)), JsonParser.parseString(current), found);
        return found;
    }

    private void compare(String path, JsonElement recorded, JsonElement current, List<String> found) {
        if (recorded instanceof JsonObject before && current instanceof JsonObject now) {
            before.asMap().forEach((name, value) -> {
                if (!now.has(name)) {
                    found.add(path + "." + name + " is missing");
                } else if (name.equals("underReplicated") && path.startsWith(".resources[") && countsStoppedCopies()) {
                    compare(path + "." + name, before.get("partitions"), now.get(name), found);
                } else if (!TRANSIENT.contains(name)) {
                    compare(path + "." + name, value, now.get(name), found);
                }
            });
        } else if (recorded instanceof JsonArray before
                && current instanceof JsonArray now
                && before.size() == now.size()) {
            for (int i = 0; i < before.size(); i++) {
                compare(path + "[" + i + "]", before.get(i), now.get(i), found);
            }
        } else if (!matches(path, recorded, current)) {
            found.add(path + " was " + recorded + ", is " + current);
        }
    }

    private boolean matches(String path, JsonElement recorded, JsonElement current) {
        if (path.equals(".offset")) { // a new controller appends to the log
            return current.getAsLong() >= recorded.getAsLong();
        }
        if (level == 1 && path.endsWith(".phase")) { // lower case in that release
            return recorded.getAsString().replace(' ', '_').equalsIgnoreCase(current.getAsString());
        }
        return recorded.equals(current);
    }
}
