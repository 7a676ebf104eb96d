package io.muster.cli.cert;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.storage.FileModes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Set;

/** Writes keys and certificates in PEM format. Never overwrites a file. Stateless. */
final class PemFiles {
    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

    private PemFiles() {}

    /** Writes a key that only its owner can read. */
    static void write(Path file, PrivateKey key) {
        create(file, pem("PRIVATE KEY", key.getEncoded()), "rw-------");
    }

    static void write(Path file, X509Certificate certificate) {
        create(file, pem(certificate), "rw-r--r--");
    }

    static void write(Path file, String text) {
        create(file, text, "rw-r--r--");
    }

    static String pem(X509Certificate certificate) {
        try {
            return pem("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a certificate that was just made has no encoding", e);
        }
    }

    private static String pem(String type, byte[] bytes) {
        return "-----BEGIN " + type + "-----\n" + LINES.encodeToString(bytes) + "\n-----END " + type + "-----\n";
    }

    private static void create(Path file, String text, String permissions) {
        FileAttribute<?>[] attributes = FileModes.of(file, permissions);
        try {
            Path parent = file.toAbsolutePath().getParent();
            if (parent != null) {
                Files.createDirectories(parent);
            }
            try (SeekableByteChannel out = Files.newByteChannel(
                    file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), attributes)) {
                ByteBuffer rest = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
                while (rest.hasRemaining()) {
                    out.write(rest);
                }
            }
        } catch (FileAlreadyExistsException e) {
            throw exists(file);
        } catch (IOException e) {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, "Cannot write " + file + ": " + e + ".", e);
        }
    }

    /** Refuses to write any of several files if one of them exists. */
    static void requireNew(Path... files) {
        for (Path file : files) {
            if (Files.exists(file)) {
                throw exists(file);
            }
        }
    }

    private static MusterException exists(Path file) {
        return new MusterException(
                ErrorCode.ALREADY_EXISTS,
                "The file " + file
                        + " exists and was left unchanged. Choose another directory, or move the file away.");
    }
}
