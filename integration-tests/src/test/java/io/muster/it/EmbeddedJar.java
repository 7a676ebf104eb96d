package io.muster.it;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The jar of {@code muster-embedded} that this build has made, and the libraries that an application has beside it. Stateless. */
final class EmbeddedJar {
    private static final String DEPENDENCIES_AND_LOGGER = "(micrometer|HdrHistogram|Paguro|jspecify|slf4j|logback)-.*";

    private EmbeddedJar() {}

    static Path file() {
        return jarOf("embedded");
    }

    /** A class path or module path. */
    static String path() {
        return file() + ":" + dependencies();
    }

    static String pathWithTestkit() {
        return path() + ":" + jarOf("embedded-testkit");
    }

    /** Its dependencies and Logback, as a class path or module path. */
    static String dependencies() {
        return Distribution.libraryFiles(".jar").stream()
                .filter(jar -> jar.getFileName().toString().matches(DEPENDENCIES_AND_LOGGER))
                .map(Path::toString)
                .collect(Collectors.joining(":"));
    }

    /** The command for a short-lived JVM. The caller may append to it. */
    static List<String> java(String... arguments) {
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
