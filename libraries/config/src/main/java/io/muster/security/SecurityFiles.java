package io.muster.security;

import io.muster.config.ConfigKey;
import io.muster.config.SecurityKeys;
import io.muster.config.Settings;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.text.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Where the key material of a node or a client program is. Each file is PEM or a PKCS #12 store, and one file may serve several purposes.
 *
 * @param key the private key
 * @param certificate the certificate that belongs to it, followed by intermediate ones
 * @param authorities the certificates of all authorities that are trusted
 * @param password holds the password of the stores; null if it is empty
 */
public record SecurityFiles(
        Path key,
        Path certificate,
        Path authorities,
        @Nullable Path password) {
    private static final List<ConfigKey<Path>> FILES = List.of(
            SecurityKeys.KEY_FILE, SecurityKeys.CERTIFICATE_FILE, SecurityKeys.CA_FILE, SecurityKeys.PASSWORD_FILE);

    /** Files that need no password. */
    public SecurityFiles(Path key, Path certificate, Path authorities) {
        this(key, certificate, authorities, null);
    }

    /** @throws MusterException INVALID_ARGUMENT if a key is not set */
    public static SecurityFiles of(Settings settings) {
        return new SecurityFiles(
                required(settings, SecurityKeys.KEY_FILE),
                required(settings, SecurityKeys.CERTIFICATE_FILE),
                required(settings, SecurityKeys.CA_FILE),
                settings.find(SecurityKeys.PASSWORD_FILE).orElse(null));
    }

    /**
     * The files that a config file names, beside it or at the path that it gives. Its other keys are ignored, so the file of a node will do
     * unless it refers to variables.
     *
     * @throws MusterException INVALID_ARGUMENT if it cannot be read, or does not name them
     */
    public static SecurityFiles read(Path config) {
        Properties lines;
        try {
            lines = SavedText.properties(config);
        } catch (NoSuchFileException e) {
            throw new MusterException(ErrorCode.INVALID_ARGUMENT, "The config file " + config + " does not exist.", e);
        } catch (IOException e) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The config file " + config + " cannot be read: " + SavedText.why(e) + ".",
                    e);
        }
        Settings settings = Settings.DEFAULTS;
        for (ConfigKey<Path> key : FILES) {
            String text = lines.getProperty(key.name());
            if (text != null) {
                settings = settings.with(key, read(config, key, text));
            }
        }
        return of(settings);
    }

    /** The same files by paths that hold in every working directory. */
    public SecurityFiles absolute() {
        return new SecurityFiles(
                whole(key), whole(certificate), whole(authorities), password == null ? null : whole(password));
    }

    private static Path whole(Path file) {
        return file.toAbsolutePath().normalize();
    }

    private static Path read(Path config, ConfigKey<Path> key, String text) {
        if (text.contains("${")) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    config + ": " + key.name()
                            + " contains a variable, which only a node expands. Use a file with literal paths, such as the one that "
                            + "'muster cert user' writes.");
        }
        try {
            Path path = key.read(text);
            Path beside = config.resolveSibling(path);
            return Files.exists(beside) ? beside : path;
        } catch (IllegalArgumentException e) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT, config + ": " + key.name() + ": " + e.getMessage(), e);
        }
    }

    private static Path required(Settings settings, ConfigKey<Path> key) {
        return settings.find(key)
                .orElseThrow(() -> new MusterException(
                        ErrorCode.INVALID_ARGUMENT,
                        key.name() + " is not set, but is required for TLS. Create the files with 'muster cert'."));
    }
}
