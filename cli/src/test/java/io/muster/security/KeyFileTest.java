package io.muster.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.cli.cert.CertificateAuthority;
import io.muster.cli.cert.CertificateFiles;
import io.muster.cli.cert.TestCertificates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys and certificates in the forms that other tools write. */
class KeyFileTest {

    @TempDir
    Path dir;

    private SecurityFiles node;
    private KeyMaterial clean;

    @BeforeEach
    void issue() {
        node = new TestCertificates(dir).node(1);
        clean = KeyMaterial.read(node);
    }

    private static String traditional(PrivateKey key) throws IOException {
        byte[] der = PrivateKeyInfo.getInstance(key.getEncoded())
                .parsePrivateKey()
                .toASN1Primitive()
                .getEncoded();
        String type = key.getAlgorithm() + " PRIVATE KEY-----\n";
        return "-----BEGIN " + type + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + type;
    }

    @ParameterizedTest
    @CsvSource({"EC, 384", "RSA, 2048"})
    void sec1AndPkcs1KeysAreRead(String algorithm, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        Path file = Files.writeString(dir.resolve("key"), traditional(pair.getPrivate()));

        assertThat(KeyFile.read(file, null).key(pair.getPublic()).getEncoded())
                .isEqualTo(pair.getPrivate().getEncoded());
    }

    @Test
    void oneBundleServesAsKeyAndChainInAnyOrderAndEncoding() throws IOException {
        String bundle = "\uFEFFBag Attributes\n" + Files.readString(node.authorities()) + traditional(clean.key())
                + Files.readString(node.certificate());
        Path file = Files.writeString(dir.resolve("bundle"), bundle, StandardCharsets.UTF_16LE);

        assertThat(KeyMaterial.read(new SecurityFiles(file, file, node.authorities()))
                        .principal())
                .isEqualTo(clean.principal());
        assertThat(CertificateFiles.all(file)).hasSize(2).endsWith(clean.chain().get(0));
    }

    @Test
    void aStoreNeedsItsPassword() throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("node", clean.key(), "example".toCharArray(), new Certificate[] {
            clean.chain().get(0), clean.authorities().certificates().get(0)
        });
        Path file = dir.resolve("node.p12");
        try (var out = Files.newOutputStream(file)) {
            store.store(out, "example".toCharArray());
        }
        Path password = Files.writeString(dir.resolve("password"), "example\r\n");

        assertThat(KeyMaterial.read(new SecurityFiles(file, file, file, password))
                        .principal())
                .isEqualTo(clean.principal());
        assertThatThrownBy(() -> KeyMaterial.read(new SecurityFiles(file, file, file)))
                .hasMessageContaining("security.password.file");
    }

    @Test
    void aTruncatedBundleAndAnEncryptedKeyAreRefusedByName() throws IOException {
        String authority = Files.readString(node.authorities());
        Path cut = Files.writeString(dir.resolve("cut"), authority + authority.substring(0, 100));
        Path locked = Files.writeString(
                dir.resolve("locked"), Files.readString(node.key()).replace("PRIVATE", "ENCRYPTED PRIVATE"));

        assertThatThrownBy(() -> KeyFile.read(cut, null).authorities()).hasMessageContaining("incomplete");
        assertThatThrownBy(() ->
                        KeyFile.read(locked, null).key(clean.chain().get(0).getPublicKey()))
                .hasMessageContaining("is encrypted");
    }

    @Test
    void theExpiryWarningIsRelativeToTheLifetime() {
        long nowMs = System.currentTimeMillis();
        Authorities trusted = clean.authorities();
        X509Certificate longLived = CertificateFiles.all(
                        CertificateAuthority.create(dir.resolve("other"), "test", Duration.ofDays(900))
                                .file())
                .get(0);

        assertThat(trusted.warningMs(clean.chain()))
                .isBetween(nowMs + Duration.ofMinutes(30).toMillis(), Authorities.endMs(clean.chain()));
        assertThat(Authorities.of(List.of(longLived)).warningMs(List.of(longLived)))
                .isEqualTo(Authorities.endMs(List.of(longLived))
                        - Duration.ofDays(7).toMillis());
    }

    @Test
    void anAuthorityThatIsCommentedOutIsNotTrusted() throws IOException {
        Path retired = CertificateAuthority.create(dir.resolve("retired"), "test", Duration.ofDays(1))
                .file();
        Path file = Files.writeString(
                dir.resolve("trusted"),
                Files.readString(retired).replaceAll("(?m)^", "# ") + Files.readString(node.authorities()));

        assertThat(KeyFile.read(file, null).authorities())
                .isEqualTo(clean.authorities().certificates());
    }
}
