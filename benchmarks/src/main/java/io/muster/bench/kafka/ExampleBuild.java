package io.muster.bench.kafka;

import io.muster.bench.EmbeddedJars;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/** Compiles {@code examples/kafka-broker} against {@code muster-embedded}. Its own POM would need Muster in the local repository. */
final class ExampleBuild {
    private ExampleBuild() {}

    /**
     * Returns the class path of the broker. It has only jars, as a class archive requires.
     *
     * @param classes a directory that may have resources; the jar is written beside it
     * @param replacements source files that take the place of the example's
     */
    static String compile(Path examples, Path distribution, Path classes, Path... replacements) throws IOException {
        String classPath = EmbeddedJars.classPath(distribution) + File.pathSeparator + kafkaClients();
        Path broker = examples.resolve("kafka-broker/src/main/java");
        String sources = broker + File.pathSeparator + examples.resolve("replicated-log/src/main/java");
        List<String> javac = new ArrayList<>(List.of("-proc:none", "-cp", classPath, "-sourcepath", sources));
        javac.addAll(List.of("-d", classes.toString(), broker + "/broker/KafkaBroker.java"));
        Stream.of(replacements).map(Path::toString).forEach(javac::add);
        run("javac", javac.toArray(String[]::new));
        String jar = classes + ".jar";
        run("jar", "--create", "--file", jar, "-C", classes.toString(), ".");
        return jar + File.pathSeparator + classPath;
    }

    private static void run(String tool, String... arguments) {
        if (ToolProvider.findFirst(tool).orElseThrow().run(System.err, System.err, arguments) != 0) {
            throw new IllegalStateException("The example cannot be built; see the output of " + tool + " above.");
        }
    }

    private static String kafkaClients() {
        String url = ApiKeys.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString();
        return Path.of(URI.create(url)).toString();
    }
}
