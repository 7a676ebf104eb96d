package io.muster.security;

import io.muster.config.ConfigKey;
import io.muster.config.SecurityKeys;
import io.muster.config.Settings;
import io.muster.config.SharedIdentity;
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
 * @param sharedIdentity the identity of all nodes; null if each has its own
 */
public record SecurityFiles(
        Path key,
        Path certificate,
        Path authorities,
        @Nullable Path password,
        @Nullable SharedIdentity sharedIdentity) {
    private static final List<ConfigKey<Path>> FILES = List.of(
            SecurityKeys.KEY_FILE, SecurityKeys.CERTIFICATE_FILE, SecurityKeys.CA_FILE, SecurityKeys.PASSWORD_FILE);

    /** For a cluster whose nodes have their own certificates. */
    public SecurityFiles(Path key, Path certificate, Path authorities, @Nullable Path password) {
        this(key, certificate, authorities, password, null);
    }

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
                settings.find(SecurityKeys.PASSWORD_FILE).orElse(null),
                settings.find(SecurityKeys.SHARED_IDENTITY).orElse(null));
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
                Path path = read(config, key, text);
                Path beside = config.resolveSibling(path);
                settings = settings.with(key, Files.exists(beside) ? beside : path);
            }
        }
        String shared = lines.getProperty(SecurityKeys.SHARED_IDENTITY.name(), "");
        if (!shared.isBlank()) {
            settings = settings.with(SecurityKeys.SHARED_IDENTITY, read(config, SecurityKeys.SHARED_IDENTITY, shared));
        }
        return of(settings);
    }

    /** The same files by paths that hold in every working directory. */
    public SecurityFiles absolute() {
        return new SecurityFiles(
                whole(key),
                whole(certificate),
                whole(authorities),
                password == null ? null : whole(password),
                sharedIdentity);
    }

    private static Path whole(Path file) {
        return file.toAbsolutePath().normalize();
    }

    private static <T> T read(Path config, ConfigKey<T> key, String text) {
        if (text.contains("${")) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    config + ": " + key.name()
                            + " contains a variable, which only a node expands. Use a file with literal paths, such as the one that "
                            + "'muster cert user' writes.");
        }
        try {
            return key.read(text);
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
