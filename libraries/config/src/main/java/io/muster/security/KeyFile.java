package io.muster.security;

import io.muster.config.SecurityKeys;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.text.SavedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A file with certificates, a private key, or both: PEM blocks with any text between them, DER, or a PKCS #12 store. Immutable. */
public final class KeyFile {

    /** Only at the start of a line: a block that is commented out does not count. */
    private static final Pattern BLOCK =
            Pattern.compile("(?m)^-----BEGIN ([A-Z0-9 ]{1,40})-----((?:[^-]++|-(?!----))*+)-----END \\1-----");

    private final Path file;
    private final byte[] bytes;
    private final @Nullable Path passwordFile;

    private KeyFile(Path file, byte[] bytes, @Nullable Path passwordFile) {
        this.file = file;
        this.bytes = bytes;
        this.passwordFile = passwordFile;
    }

    /**
     * Reads a file. This and all other methods throw a {@link MusterException} that names the file and what is wrong with it.
     *
     * @param passwordFile holds the password of a store; null if that is empty
     */
    public static KeyFile read(Path file, @Nullable Path passwordFile) {
        return new KeyFile(file, bytes(file), passwordFile);
    }

    private static byte[] bytes(Path file) {
        try {
            return SavedText.bytes(file);
        } catch (NoSuchFileException e) {
            throw unusable(file, "it does not exist", e);
        } catch (IOException e) {
            throw unusable(file, "it cannot be read (" + SavedText.why(e) + ")", e);
        }
    }

    /** The certificates in the order of the file; of a store, the chain of its key. Never empty. */
    public List<X509Certificate> all() {
        List<X509Certificate> found = Der.isPkcs12(bytes) ? storedChain(store()) : certificates();
        if (found.isEmpty()) {
            throw unusable(file, "it contains no certificate", null);
        }
        return found;
    }

    /** The holder's certificate, followed by those of its issuers. A chain that begins with its authority is reversed. */
    List<X509Certificate> chain() {
        List<X509Certificate> chain = new ArrayList<>(all());
        if (isAuthority(chain.get(0)) && !isAuthority(chain.getLast())) {
            Collections.reverse(chain);
        }
        return List.copyOf(chain);
    }

    /** The certificates to trust. Of a store, these are its trusted entries, or else the last authority of its chain. */
    List<X509Certificate> authorities() {
        List<X509Certificate> found = Der.isPkcs12(bytes) ? storedAuthorities(store()) : certificates();
        if (found.isEmpty()) {
            throw unusable(file, "it contains no certificate", null);
        }
        return found;
    }

    /** The private key, of the algorithm of {@code certified}. The caller checks that the two belong together. */
    public PrivateKey key(PublicKey certified) {
        if (!Set.of("EC", "RSA").contains(certified.getAlgorithm())) {
            throw unusable(
                    file,
                    "the certificate is for a key of type " + certified.getAlgorithm() + "; use an EC or RSA key",
                    null);
        }
        if (Der.isPkcs12(bytes)) {
            return storedKey(store());
        }
        MatchResult block = blocks().filter(found -> found.group(1).endsWith("PRIVATE KEY"))
                .findFirst()
                .orElseThrow(() -> unusable(file, "it contains no private key in PEM format", null));
        if (block.group(1).startsWith("ENCRYPTED") || block.group(2).contains("ENCRYPTED")) {
            throw unusable(file, "its key is encrypted; decrypt it with 'openssl pkey', or use a PKCS #12 store", null);
        }
        try {
            byte[] pkcs8 = block.group(1).equals("PRIVATE KEY") ? body(block) : Der.toPkcs8(body(block), certified);
            return KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw unusable(
                    file,
                    "its key is damaged, or does not belong to the certificate, which is for an "
                            + certified.getAlgorithm() + " key",
                    e);
        }
    }

    private Stream<MatchResult> blocks() {
        return BLOCK.matcher(SavedText.decode(bytes)).results();
    }

    private static byte[] body(MatchResult block) {
        return Base64.getMimeDecoder().decode(block.group(2));
    }

    private List<X509Certificate> certificates() {
        List<MatchResult> blocks = blocks().toList();
        if (blocks.size() < SavedText.decode(bytes).split("(?m)^-----BEGIN ", -1).length - 1) {
            throw unusable(file, "one of its PEM blocks is incomplete", null);
        }
        try {
            List<byte[]> encoded = blocks.isEmpty()
                    ? List.of(bytes)
                    : blocks.stream()
                            .filter(block -> block.group(1).endsWith("CERTIFICATE")
                                    || block.group(1).equals("PKCS7"))
                            .map(KeyFile::body)
                            .toList();
            List<Certificate> found = new ArrayList<>();
            for (byte[] der : encoded) {
                found.addAll(
                        CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(der)));
            }
            return found.stream().map(X509Certificate.class::cast).toList();
        } catch (CertificateException | IllegalArgumentException e) {
            throw unusable(file, "it is not a list of certificates in PEM format", e);
        }
    }

    private static boolean isAuthority(X509Certificate certificate) {
        return certificate.getBasicConstraints() >= 0;
    }

    private char[] password() {
        return passwordFile == null
                ? new char[0]
                : SavedText.decode(bytes(passwordFile))
                        .lines()
                        .findFirst()
                        .orElse("")
                        .toCharArray();
    }

    private KeyStore store() {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(new ByteArrayInputStream(bytes), password());
            return store;
        } catch (IOException | GeneralSecurityException e) {
            throw unusable(
                    file,
                    "it is a PKCS #12 store that cannot be opened (" + e.getMessage() + "); put its password into "
                            + SecurityKeys.PASSWORD_FILE.name() + ", or convert it to PEM",
                    e);
        }
    }

    /** The aliases of the keys, or of the trusted certificates. */
    private static List<String> aliases(KeyStore store, boolean ofKeys) throws GeneralSecurityException {
        List<String> found = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.isKeyEntry(alias) == ofKeys) {
                found.add(alias);
            }
        }
        return found;
    }

    private String keyAlias(KeyStore store) throws GeneralSecurityException {
        List<String> keys = aliases(store, true);
        if (keys.size() != 1) {
            throw unusable(file, "the store contains " + keys.size() + " private keys instead of one", null);
        }
        return keys.get(0);
    }

    private PrivateKey storedKey(KeyStore store) {
        try {
            if (store.getKey(keyAlias(store), password()) instanceof PrivateKey key) {
                return key;
            }
            throw unusable(file, "the store contains no private key", null);
        } catch (GeneralSecurityException e) {
            throw unusable(file, "its key password differs from the store password", e);
        }
    }

    private List<X509Certificate> storedChain(KeyStore store) {
        try {
            return Stream.ofNullable(store.getCertificateChain(keyAlias(store)))
                    .flatMap(Stream::of)
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (GeneralSecurityException e) {
            throw unusable(file, "its certificates cannot be read", e);
        }
    }

    private List<X509Certificate> storedAuthorities(KeyStore store) {
        try {
            List<X509Certificate> trusted = new ArrayList<>();
            for (String alias : aliases(store, false)) {
                trusted.add((X509Certificate) store.getCertificate(alias));
            }
            if (trusted.isEmpty() && !aliases(store, true).isEmpty()) {
                storedChain(store).stream()
                        .filter(KeyFile::isAuthority)
                        .reduce((issued, issuer) -> issuer)
                        .ifPresent(trusted::add);
            }
            return trusted;
        } catch (GeneralSecurityException e) {
            throw unusable(file, "its certificates cannot be read", e);
        }
    }

    static MusterException unusable(Path file, String why, @Nullable Throwable cause) {
        String sentence = "The file " + file + " cannot be used for TLS: " + why + ".";
        return cause == null
                ? new MusterException(ErrorCode.INVALID_ARGUMENT, sentence)
                : new MusterException(ErrorCode.INVALID_ARGUMENT, sentence, cause);
    }
}
