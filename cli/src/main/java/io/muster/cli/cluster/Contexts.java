package io.muster.cli.cluster;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.text.SavedText;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** The clusters that a user has given names, and the one in use, in a properties file. Not thread-safe. */
public final class Contexts {
    private static final String CURRENT = "current";
    private static final String BOOTSTRAP = "bootstrap.";
    private static final String CONFIG = "config.";

    private final Path file;
    private final Properties entries = new Properties();

    /**
     * How a cluster is reached.
     *
     * @param bootstrap as {@code --bootstrap} takes it
     * @param config as {@code --config} takes it; null without TLS
     */
    public record Target(String bootstrap, @Nullable Path config) {}

    /** Reads those of the user with this environment. */
    public Contexts(Map<String, String> environment) {
        String base = environment.getOrDefault("XDG_CONFIG_HOME", "");
        String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
        this.file = (base.isEmpty() ? Path.of(home, ".config") : Path.of(base)).resolve("muster/contexts.properties");
        if (Files.exists(file)) {
            try {
                entries.putAll(SavedText.properties(file));
            } catch (IOException e) {
                throw new MusterException(
                        ErrorCode.INVALID_ARGUMENT,
                        "The contexts in " + file + " cannot be read: " + SavedText.why(e)
                                + ". Correct the file, or delete it.",
                        e);
            }
        }
    }

    public List<String> names() {
        return entries.stringPropertyNames().stream()
                .filter(key -> key.startsWith(BOOTSTRAP))
                .map(key -> key.substring(BOOTSTRAP.length()))
                .sorted()
                .toList();
    }

    public Optional<String> current() {
        return Optional.ofNullable(entries.getProperty(CURRENT));
    }

    public Target get(String name) {
        String bootstrap = entries.getProperty(BOOTSTRAP + name);
        if (bootstrap == null) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT, "There is no context '" + name + "'. 'muster context list' shows all.");
        }
        String config = entries.getProperty(CONFIG + name);
        return new Target(bootstrap, config == null ? null : Path.of(config));
    }

    public void set(String name, Target target) {
        if (!name.matches("[\\w.-]+")) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT, "The name of a context consists of letters, digits, '.', '_' and '-'.");
        }
        entries.setProperty(BOOTSTRAP + name, target.bootstrap());
        entries.remove(CONFIG + name);
        if (target.config() != null) {
            entries.setProperty(CONFIG + name, target.config().toAbsolutePath().toString());
        }
        save();
    }

    public void use(String name) {
        var unused = get(name);
        entries.setProperty(CURRENT, name);
        save();
    }

    public void delete(String name) {
        var unused = get(name);
        entries.remove(BOOTSTRAP + name);
        entries.remove(CONFIG + name);
        entries.remove(CURRENT, name);
        save();
    }

    private void save() {
        try {
            Path unfinished = Files.createTempFile(Files.createDirectories(file.getParent()), "contexts", ".tmp");
            try (Writer out = Files.newBufferedWriter(unfinished)) {
                entries.store(out, "Written by 'muster context'.");
            }
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Cannot write " + file + ". Check its permissions, or set XDG_CONFIG_HOME.",
                    e);
        }
    }
}
