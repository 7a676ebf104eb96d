package io.muster.it.compat;

import com.google.common.reflect.TypeToken;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.muster.cli.MusterCommand;
import io.muster.rpc.v1.OperationInfo;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Model.CommandSpec;

/** The baseline lines of {@code -o json}. A command that has the flag and no line fails the guard. Not thread-safe. */
final class CommandJson {
    /** Output that takes minutes, a signal or a broken invariant to produce. Its field names are read from the source. */
    private static final Map<String, String> BY_SOURCE = Map.of(
            "demo", "demo/DemoReport.java",
            "demo --fault restart", "demo/RestartReport.java",
            "witness sink", "command/testing/WitnessCommand.java",
            "simulate", "command/testing/SimulateCommand.java",
            "log verify", "command/storage/LogVerifier.java");

    /** These accept the flag with the other connection options, but print text. */
    private static final Set<String> TEXT_ONLY = Set.of("muster debug bundle", "muster restart run");

    private final SampleCluster cluster;
    private final Set<String> lines = new TreeSet<>();

    private CommandJson(SampleCluster cluster) {
        this.cluster = cluster;
    }

    static Set<String> of(SampleCluster cluster) throws IOException {
        CommandJson json = new CommandJson(cluster);
        json.addFileCommands();
        json.addClusterCommands();
        for (Map.Entry<String, String> source : BY_SOURCE.entrySet()) {
            Sources.find(
                            "cli/src/main/java/io/muster/cli/" + source.getValue(),
                            "\\.add(?:Property)?\\(\\s*\"([a-z]\\w*)\",")
                    .forEach(field -> json.lines.add(source.getKey() + ": field " + field));
        }
        json.addDeclaredReplies();
        return json.lines;
    }

    private void addFileCommands() throws IOException {
        Path stored = Files.createTempDirectory(cluster.file(""), "stored");
        Fixture fixture = new Fixture(2);
        fixture.unpack(stored);
        Path voter = new Nodes(stored).configure(1, "controller");
        addOutput("config check", voter);
        addOutput("storage info", "-c", voter);
        addOutput("storage format", "--ignore-formatted", "-c", voter);
        addOutput("log dump", "--all", "-c", voter);
        addOutput("log verify", "-c", voter);
        addOutput("quorum inspect", "-c", voter);
        addOutput("backup verify", fixture.file("cluster.backup"));
        addOutput("cert show", cluster.file("node-1.pem"));
        Path restored = new Nodes(Files.createDirectory(stored.resolve("restored"))).configure(1, "controller");
        addOutput("storage restore", "--new-cluster-id", "-c", restored, "--from", fixture.file("cluster.backup"));
        addOutput("log dump", "-c", restored); // begins with a snapshot
    }

    private void addOutput(String command, Object... args) {
        lines.addAll(JsonSurface.of(command, Cli.ok(command + " -o json", args)));
    }

    private void addClusterCommands() throws IOException {
        lines.addAll(JsonSurface.of(
                "any error", cluster.run("resources describe missing").err()));
        lines.addAll(JsonSurface.of("backup create", cluster.ask("backup create", cluster.file("new.backup"))));
        for (String command : List.of("routes list", "routes watch", "restart plan")) {
            lines.addAll(JsonSurface.of(command, cluster.run(command).out()));
        }
        for (String command : List.of("brokers list", "partitions list", "history")) {
            lines.addAll(JsonSurface.ofMessage(command, cluster.ask(command)));
        }
        String plan = cluster.ask("resources alter orders --property a=b --dry-run");
        lines.addAll(JsonSurface.ofMessage("resources alter --dry-run", plan));
        lines.addAll(JsonSurface.ofMessage(
                "plan apply", cluster.ask("plan apply", Files.writeString(cluster.file("plan"), plan))));
        String started = cluster.startMaintenance();
        lines.addAll(JsonSurface.ofMessage("brokers maintenance", started));
        String id = SampleCluster.operationId(started);
        cluster.ask("operations cancel " + id);
        // A watch omits default values, so its fields vary; the strict parser identifies the message.
        var watched = OperationInfo.newBuilder();
        try {
            JsonFormat.parser().merge(cluster.run("operations watch " + id).out(), watched);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("operations watch did not print an operation", e);
        }
        lines.add("operations watch: " + watched.getDescriptorForType().getFullName());
    }

    /** Most commands print the protobuf message that is the type argument of their base class. */
    private void addDeclaredReplies() {
        Map<String, CommandSpec> commands = CommandSurface.commands(new MusterCommand().commandLine());
        Class<?> startsOperation = Objects.requireNonNull(commands.get("muster brokers maintenance"))
                .userObject()
                .getClass()
                .getSuperclass();
        List<String> unguarded = new ArrayList<>();
        commands.forEach((name, command) -> {
            if (command.findOption("--output") == null || TEXT_ONLY.contains(name)) {
                return;
            }
            String prefix = name.substring("muster ".length()) + ": ";
            for (TypeToken<?> base :
                    TypeToken.of(command.userObject().getClass()).getTypes()) {
                if (base.getType() instanceof ParameterizedType generic
                        && generic.getActualTypeArguments()[0] instanceof Class<?> reply
                        && Message.class.isAssignableFrom(reply)) {
                    lines.add(prefix + reply.getName().substring("io.".length()));
                }
            }
            if (startsOperation.isInstance(command.userObject())) {
                lines.add(prefix + "as brokers maintenance");
            }
            if (lines.stream().noneMatch(line -> line.startsWith(prefix))) {
                unguarded.add(name);
            }
        });
        Baseline.failOn(unguarded, "The JSON of these commands is not guarded. Run them in CommandJson");
    }
}
