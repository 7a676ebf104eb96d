package io.muster.it;

import io.muster.quorum.engine.RatisMetadataLog;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The forms in which a program can have a voter of this build. They differ in the libraries that Ratis runs on. Stateless. */
public enum Artifact {
    /** The jars in {@code lib}: Ratis runs on Muster's libraries. */
    DISTRIBUTION,
    /** {@code muster-embedded}: the same, all relocated. */
    EMBEDDED,
    /** {@code muster-voter}: Ratis as it is published, with its own gRPC and Netty. */
    VOTER;

    /** Includes the testkit and Logback. */
    public String classPath() {
        return switch (this) {
            case DISTRIBUTION -> Distribution.classPath();
            case EMBEDDED -> EmbeddedJar.pathWithTestkit();
            case VOTER ->
                Stream.of(
                                split(Distribution.classPath())
                                        .filter(jar -> !jar.contains("muster-quorum-with-ratis")),
                                Stream.of(NodeProcess.classesOf(RatisMetadataLog.class)
                                        .toString()),
                                split(System.getProperty("java.class.path"))
                                        .filter(jar -> jar.contains("/org/apache/ratis/")))
                        .flatMap(entries -> entries)
                        .collect(Collectors.joining(":"));
        };
    }

    /** The entries of {@link #classPath}, without directories. */
    public List<Path> jars() {
        return split(classPath())
                .filter(entry -> entry.endsWith(".jar"))
                .map(Path::of)
                .toList();
    }

    private static Stream<String> split(String classPath) {
        return Stream.of(classPath.split(":", -1));
    }
}
