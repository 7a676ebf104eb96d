package io.muster.it.soak;

import static org.junit.platform.commons.support.ReflectionSupport.findMethod;
import static org.junit.platform.commons.support.ReflectionSupport.invokeMethod;

import io.muster.it.compat.Javac;
import io.muster.routes.RouteSource;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;

/** {@code examples/replicated-log}, compiled against the given jars. Its own POM would need Muster in the local repository. */
public final class ReplicatedExample implements AutoCloseable {
    private static final Path SOURCES = Path.of("examples", "replicated-log", "src", "main", "java");

    private final Path classes;
    private final URLClassLoader loader;

    /** @param root the source tree of this build or of a release */
    public ReplicatedExample(Path root, String classPath, Path classes) throws IOException {
        this.classes = Files.createDirectories(classes);
        Path sources = root.resolve(SOURCES);
        // Demo refers to the broker and the verifier, and javac finds their sources on the class path.
        this.loader = Javac.compile(sources.resolve("log/Demo.java"), classPath + ":" + sources, classes);
    }

    public Path classes() {
        return classes;
    }

    /** Starts a producer that pauses after each acknowledged message. */
    public Writes write(RouteSource cluster, String topic, Duration pause) throws ReflectiveOperationException {
        Constructor<?> constructor = loader.loadClass("log.Verifier")
                .getDeclaredConstructor(RouteSource.class, String.class, int.class, long.class);
        constructor.setAccessible(true);
        return new Writes(topic, constructor.newInstance(cluster, topic, 1, pause.toMillis()));
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }

    /** The example's {@code Verifier} of one topic. */
    public record Writes(String topic, Object verifier) {
        public int acknowledged() {
            return (Integer) call("count");
        }

        /** Stops writing. False if an acknowledged message is lost, or if the producer had no acknowledgement for a minute. */
        public boolean verify() {
            return (Boolean) call("verify");
        }

        private Object call(String method) {
            return Objects.requireNonNull(
                    invokeMethod(findMethod(verifier.getClass(), method).orElseThrow(), verifier));
        }
    }
}
