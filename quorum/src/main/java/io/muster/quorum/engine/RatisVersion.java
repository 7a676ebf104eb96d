package io.muster.quorum.engine;

import io.muster.logging.SafeLogger;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * Detects a version of Ratis that Muster's workarounds were not written for. Such a version may start and run, and still lose data in a crash.
 * Stateless.
 */
final class RatisVersion {
    /** The property {@code ratis.version} of the build. */
    static final String SUPPORTED = "3.3.1";

    /** Each jar of Ratis has this file. {@code muster-embedded} relocates both the file and this name, so it ignores the application's Ratis. */
    private static final String RESOURCE = "ratis-version.properties";

    private static final SafeLogger LOG = SafeLogger.of(RatisVersion.class);

    private RatisVersion() {}

    static void warnIfUnsupported(ClassLoader loader) {
        problem(loader).ifPresent(problem -> LOG.warn("{}", problem));
    }

    /** Empty if every jar that states its version has the supported one. */
    static Optional<String> problem(ClassLoader loader) {
        List<String> others = new ArrayList<>();
        try {
            for (URL resource : Collections.list(loader.getResources(RESOURCE))) {
                Properties found = read(resource);
                String version = found.getProperty("version", SUPPORTED).strip();
                if (!version.equals(SUPPORTED)) {
                    others.add(found.getProperty("name", "Apache Ratis") + " " + version);
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("Cannot read the version of Ratis: {}", e.toString());
        }
        return others.isEmpty()
                ? Optional.empty()
                : Optional.of("The class path contains " + String.join(", ", others) + ", but Muster requires Ratis "
                        + SUPPORTED + ". With another version, a voter may lose acknowledged changes in a crash. Use "
                        + SUPPORTED + " for all org.apache.ratis artifacts, or replace muster-voter with"
                        + " muster-embedded, which contains its own copy of Ratis.");
    }

    private static Properties read(URL resource) throws IOException {
        Properties properties = new Properties();
        try (InputStream in = resource.openStream()) {
            properties.load(in);
        }
        return properties;
    }
}
