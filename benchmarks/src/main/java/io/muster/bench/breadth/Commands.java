package io.muster.bench.breadth;

import io.muster.cli.MusterCommand;
import io.muster.cli.command.ReadCommand;
import io.muster.cli.command.StreamCommand;
import io.muster.cli.command.status.TopCommand;
import io.muster.cli.input.NodeIds;
import io.muster.cli.output.ExitCodes;
import io.muster.client.Answers;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Runs the commands that only read, in this JVM. */
final class Commands {
    /** The reads that their class does not identify, and options that make a read do more. */
    static final List<String> FURTHER = List.of(
            "history --limit 0",
            "history --limit 0 --resource NAME",
            "routes list",
            "what-if --lose broker=3",
            "what-if --add capacity=100",
            "what-if --replay --set replacement.delay.ms=60000",
            "brokers drain 1 --dry-run",
            "restart plan",
            "backup create NEW_FILE",
            "backup verify FILE",
            "debug bundle NEW_FILE",
            "storage info -c CONFIG",
            "log dump -c CONFIG",
            "log verify -c CONFIG");

    /** Interrupts a command when it has shown its first screen. */
    private static final class FirstFrame extends PrintWriter {
        private boolean isShown;

        FirstFrame() {
            super(Writer.nullWriter());
        }

        @Override
        public void write(String text, int offset, int length) {
            if (!isShown) {
                isShown = true;
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void write(char[] text, int offset, int length) {
            write("", 0, 0);
        }
    }

    private Commands() {}

    static Stream<CommandSpec> all() {
        return leaves(new MusterCommand().commandLine());
    }

    private static Stream<CommandSpec> leaves(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec())
                : command.getSubcommands().values().stream().distinct().flatMap(Commands::leaves);
    }

    static String name(CommandSpec command) {
        return command.qualifiedName().substring("muster ".length());
    }

    /** Command lines with placeholders. Each list is also printed as JSON. */
    static List<String> reads() {
        List<String> lines = new ArrayList<>();
        all().filter(command ->
                        command.userObject() instanceof ReadCommand || command.userObject() instanceof StreamCommand)
                .forEach(command -> {
                    String line = name(command)
                            + command.positionalParameters().stream()
                                    .filter(ArgSpec::required)
                                    .map(parameter -> " " + parameter.paramLabel())
                                    .collect(Collectors.joining());
                    lines.add(line);
                    if (line.endsWith(" list")) {
                        lines.add(line + " -o json");
                    }
                });
        lines.addAll(FURTHER);
        return lines.stream().distinct().toList();
    }

    static void time(LocalMembers cluster, Timings timings) {
        String resource = cluster.names.get(0);
        String operation = newestOperation(cluster);
        var file = cluster.directory.resolve("output");
        for (String line : reads()) {
            Map<String, String> values = Map.of(
                    "NAME",
                    resource,
                    "RESOURCE/NUMBER",
                    resource + "/0",
                    "ID",
                    line.startsWith("operations ") ? operation : "1",
                    "KEY",
                    "moves.in.flight.max",
                    "CONFIG",
                    cluster.config(1).toString(),
                    "FILE",
                    file.toString(),
                    "NEW_FILE",
                    file.toString());
            List<String> words = Stream.of(line.split(" "))
                    .map(word -> values.getOrDefault(word, word))
                    .toList();
            timings.read("`muster " + line + "`", () -> {
                if (line.contains("NEW_FILE")) {
                    Files.deleteIfExists(file);
                }
                run(cluster, words);
            });
        }
    }

    static String newestOperation(LocalMembers cluster) {
        return Long.toString(Answers.await(cluster.admin().listOperations()).getOperationsList().stream()
                .mapToLong(operation -> operation.getId())
                .max()
                .orElseThrow());
    }

    static void run(LocalMembers cluster, String line) {
        run(cluster, List.of(line.split(" ")));
    }

    private static void run(LocalMembers cluster, List<String> words) {
        CommandLine root = new MusterCommand().commandLine(words.toArray(String[]::new));
        CommandLine command = root;
        for (String word : words) {
            command = command.getSubcommands().getOrDefault(word, command);
        }
        List<String> arguments = new ArrayList<>(words);
        if (command.getCommandSpec().findOption("--bootstrap") != null) {
            arguments.addAll(List.of("--bootstrap", cluster.bootstrap()));
        }
        StringWriter errors = new StringWriter();
        boolean isEndless = command.getCommand() instanceof TopCommand;
        int code = root.registerConverter(NodeIds.class, NodeIds::parse)
                .setExecutionExceptionHandler((error, failed, parsed) -> {
                    if (isEndless && error instanceof InterruptedException) {
                        return ExitCodes.OK;
                    }
                    throw error;
                })
                .setOut(isEndless ? new FirstFrame() : new PrintWriter(Writer.nullWriter()))
                .setErr(new PrintWriter(errors))
                .execute(arguments.toArray(String[]::new));
        if (code != ExitCodes.OK && code != ExitCodes.UNHEALTHY) {
            throw new IllegalStateException(words + " exited with " + code + ": " + errors);
        }
    }
}
