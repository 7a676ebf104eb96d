package io.muster.bench.kafka;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** How a node's JVM is started. Compared systems get the same heap and collector, and on two cores no optimising compiler, like {@code muster node}. */
public record Jvm(String classPath, List<String> flags) {
    public Jvm(String classPath, String... flags) {
        this(classPath, List.of(flags));
    }

    public List<String> command(String... arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(List.of(java, "-XX:+UseG1GC", "-Xms256m", "-Xmx512m", "-cp", classPath));
        if (Runtime.getRuntime().availableProcessors() <= 2) {
            command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=128m"));
        }
        command.addAll(flags);
        command.addAll(List.of(arguments));
        return command;
    }
}
