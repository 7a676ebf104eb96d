package io.muster.spring;

import io.muster.testkit.process.ManagedProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A process of {@link JobsApplication}. */
final class SpringNode extends ManagedProcess {
    private static final Pattern EVENT = Pattern.compile("EVENT (\\d+) (\\w+) (\\S+)\\R");

    private final List<String> arguments;
    /** The version of the next start. */
    String profiles = "";

    String classPath = System.getProperty("java.class.path");

    record Event(int node, long timeMs, String kind, String subject) {}

    SpringNode(int id, Path log, List<String> arguments) {
        super(id, log, false);
        this.arguments = arguments;
    }

    @Override
    public void start() {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dorg.springframework.boot.logging.LoggingSystem=none",
                JobsApplication.class.getName(),
                "--spring.profiles.active=" + profiles));
        command.addAll(arguments);
        launch(command, Map.of("CLASSPATH", classPath));
    }

    /** Those of all its starts. */
    Stream<Event> events() {
        return EVENT.matcher(output())
                .results()
                .map(line -> new Event(id(), Long.parseLong(line.group(1)), line.group(2), line.group(3)));
    }
}
