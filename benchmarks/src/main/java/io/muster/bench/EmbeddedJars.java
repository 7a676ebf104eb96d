package io.muster.bench;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The libraries of an application that depends on {@code muster-embedded}, as the README's does. Stateless. */
public final class EmbeddedJars {
    private static final String DEPENDENCIES_AND_LOGGER = "(micrometer|HdrHistogram|Paguro|jspecify|slf4j|logback)-.*";

    private EmbeddedJars() {}

    /** Prints {@link #classPath} of the distribution in the first argument. */
    public static void main(String[] args) throws IOException {
        System.out.println(classPath(Path.of(args[0])));
    }

    /** @param distribution in {@code cli/target} of a source tree whose {@code muster-embedded} is built too */
    public static String classPath(Path distribution) throws IOException {
        Path home = distribution.toAbsolutePath().normalize();
        String name = home.getFileName().toString().replace("muster-", "muster-embedded-");
        Path jar = home.resolve("../../../packaging/embedded/target/" + name + ".jar")
                .normalize();
        if (!Files.exists(jar)) {
            throw new IOException("There is no " + jar + ". Run 'mvn package' in the source tree of " + home + ".");
        }
        try (Stream<Path> files = Files.list(home.resolve("lib"))) {
            Stream<Path> dependencies = files.filter(
                            file -> file.getFileName().toString().matches(DEPENDENCIES_AND_LOGGER))
                    .sorted();
            return Stream.concat(Stream.of(jar), dependencies)
                    .map(Path::toString)
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }
}
