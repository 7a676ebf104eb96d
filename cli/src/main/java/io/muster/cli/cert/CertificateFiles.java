package io.muster.cli.cert;

import io.muster.config.SecurityKeys;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.security.KeyFile;
import io.muster.security.SecurityFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Reads certificates, and writes the config lines that name them. Stateless. */
public final class CertificateFiles {
    private CertificateFiles() {}

    /** @throws MusterException INVALID_ARGUMENT if the file contains no certificate */
    public static List<X509Certificate> all(Path file) {
        if (Files.notExists(file)) {
            throw new MusterException(ErrorCode.NOT_FOUND, "The file " + file + " does not exist.");
        }
        return KeyFile.read(file, null).all();
    }

    static X509Certificate first(Path file) {
        return all(file).get(0);
    }

    /**
     * Writes a config file beside the certificate, which names the files there. Its name is that of the certificate, with the ending {@code
     * .properties}. The directory can be given to somebody as it is.
     */
    public static Path writeConfig(SecurityFiles files) {
        Path certificate = files.certificate();
        String name = String.valueOf(certificate.getFileName()).replaceFirst("\\.pem$", ".properties");
        Path config = certificate.resolveSibling(name);
        PemFiles.write(
                config,
                configText(new SecurityFiles(
                        nameOf(files.key()), nameOf(files.certificate()), nameOf(files.authorities()))));
        return config;
    }

    /** The lines of a config file that name {@code files}. */
    public static String configText(SecurityFiles files) {
        return configLines(files).entrySet().stream()
                .map(line -> line.getKey() + "=" + line.getValue() + "\n")
                .collect(Collectors.joining());
    }

    private static Path nameOf(Path file) {
        return Objects.requireNonNullElse(file.getFileName(), file);
    }

    /** The same lines by key. Backslashes are doubled, as such files want them. */
    public static Map<String, String> configLines(SecurityFiles files) {
        Map<String, String> lines = new LinkedHashMap<>();
        lines.put(SecurityKeys.KEY_FILE.name(), text(files.key()));
        lines.put(SecurityKeys.CERTIFICATE_FILE.name(), text(files.certificate()));
        lines.put(SecurityKeys.CA_FILE.name(), text(files.authorities()));
        Path password = files.password();
        if (password != null) {
            lines.put(SecurityKeys.PASSWORD_FILE.name(), text(password));
        }
        return lines;
    }

    private static String text(Path file) {
        return file.toString().replace("\\", "\\\\");
    }
}
