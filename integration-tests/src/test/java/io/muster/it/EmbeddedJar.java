package io.muster.it;

import io.muster.testkit.witness.WitnessWorkload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The jar of {@code muster-embedded} that this build has made, and the libraries that an application has beside it. Stateless. */
public final class EmbeddedJar {
    private static final String DEPENDENCIES_AND_LOGGER = "(micrometer|HdrHistogram|Paguro|jspecify|slf4j|logback)-.*";

    private EmbeddedJar() {}

    public static Path file() {
        return jarOf("embedded");
    }

    /** A class path or module path. */
    public static String path() {
        return file() + ":" + dependencies();
    }

    /** Of the harness, only the witness runs on this path: it uses no relocated library. */
    public static String pathWithTestkit() {
        return path() + ":" + jarOf("embedded-testkit") + ":" + NodeProcess.classesOf(WitnessWorkload.class);
    }

    /** The class path of the release that {@link EarlierVersion} has built in {@code home}. */
    public static String pathOfRelease(Path home) {
        return home.resolve(EarlierVersion.EMBEDDED_JAR) + ":" + dependencies(home);
    }

    /** Its dependencies and Logback, as a class path or module path. */
    public static String dependencies() {
        return dependencies(Distribution.home());
    }

    private static String dependencies(Path home) {
        return Stream.of(Distribution.classPath(home).split(":", -1))
                .map(Path::of)
                .filter(jar -> jar.getFileName().toString().matches(DEPENDENCIES_AND_LOGGER))
                .map(Path::toString)
                .collect(Collectors.joining(":"));
    }

    /** The command for a short-lived JVM. The caller may append to it. */
    public static List<String> java(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC"));
        command.addAll(List.of(arguments));
        return command;
    }

    private static Path jarOf(String module) {
        String version = Distribution.home().getFileName().toString().substring("muster-".length());
        return Path.of("../packaging", module, "target", "muster-" + module + "-" + version + ".jar")
                .toAbsolutePath()
                .normalize();
    }
}
