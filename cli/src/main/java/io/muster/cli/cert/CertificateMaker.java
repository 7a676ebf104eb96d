package io.muster.cli.cert;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.security.Principal;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Makes X.509 certificates. Stateless. */
final class CertificateMaker {
    private static final String SIGNATURE = "SHA256withECDSA";
    private static final String SPIFFE = "spiffe://";
    private static final int URI_NAME = GeneralName.uniformResourceIdentifier;
    private static final int SERIAL_BITS = 127;
    /** For clocks that are behind. */
    private static final Duration BEFORE_NOW = Duration.ofMinutes(5);

    private static final SecureRandom RANDOM = new SecureRandom();

    private CertificateMaker() {}

    /** The certificate of a new authority, signed by itself. */
    static X509Certificate authority(KeyPair keys, String domain, Instant end) {
        X500Name name = new X500Name("CN=Muster CA of " + checkedDomain(domain));
        return made(keys.getPrivate(), () -> {
            X509v3CertificateBuilder builder = builder(name, name, keys.getPublic(), end);
            JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
            return builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
                    .addExtension(
                            Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(keys.getPublic()))
                    .addExtension(
                            Extension.subjectAlternativeName,
                            false,
                            new GeneralNames(new GeneralName(URI_NAME, SPIFFE + domain)));
        });
    }

    private static String checkedDomain(String domain) {
        if (!domain.matches("[a-z0-9._-]{1,200}")) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "'" + domain + "' is not a valid trust domain: use lower-case letters, digits, dots and hyphens.");
        }
        return domain;
    }

    /** The trust domain that an authority was made for. */
    static String domainOf(X509Certificate authority) {
        try {
            for (List<?> name :
                    Objects.requireNonNullElse(authority.getSubjectAlternativeNames(), List.<List<?>>of())) {
                String text = String.valueOf(name.get(1));
                if (name.get(0).equals(URI_NAME) && text.startsWith(SPIFFE)) {
                    return text.substring(SPIFFE.length());
                }
            }
        } catch (CertificateParsingException e) {
            throw new MusterException(ErrorCode.INVALID_ARGUMENT, "Cannot read the CA certificate: " + e + ".", e);
        }
        throw new MusterException(
                ErrorCode.INVALID_ARGUMENT,
                "The CA certificate has no trust domain. 'muster cert' requires a CA created by 'muster cert ca'.");
    }

    static X509Certificate issue(
            X509Certificate authority,
            PrivateKey signer,
            PublicKey key,
            Principal holder,
            List<String> hosts,
            Instant end) {
        List<GeneralName> names = new ArrayList<>();
        names.add(new GeneralName(URI_NAME, holder.uri()));
        hosts.forEach(host -> names.add(hostName(host)));
        return issue(authority, signer, key, "CN=" + holder, new GeneralNames(names.toArray(new GeneralName[0])), end);
    }

    private static GeneralName hostName(String host) {
        boolean isAddress = host.contains(":") || host.matches("[0-9.]+");
        try {
            return new GeneralName(isAddress ? GeneralName.iPAddress : GeneralName.dNSName, host);
        } catch (IllegalArgumentException e) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "'" + host + "' is not a valid host name or address: " + e.getMessage(),
                    e);
        }
    }

    /** A certificate with the key and the names of an old one. */
    static X509Certificate renew(X509Certificate authority, PrivateKey signer, X509Certificate old, Instant end) {
        try {
            GeneralNames names = GeneralNames.fromExtensions(
                    new JcaX509CertificateHolder(old).getExtensions(), Extension.subjectAlternativeName);
            return issue(
                    authority,
                    signer,
                    old.getPublicKey(),
                    old.getSubjectX500Principal().getName(),
                    names,
                    end);
        } catch (GeneralSecurityException e) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT, "The old certificate cannot be read: " + e.getMessage() + ".", e);
        }
    }

    private static X509Certificate issue(
            X509Certificate authority,
            PrivateKey signer,
            PublicKey key,
            String subject,
            GeneralNames names,
            Instant end) {
        return made(signer, () -> {
            X500Name issuer = new JcaX509CertificateHolder(authority).getSubject();
            JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
            return builder(issuer, new X500Name(subject), key, end)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(new KeyPurposeId[] {
                        KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                    }))
                    .addExtension(
                            Extension.authorityKeyIdentifier,
                            false,
                            ids.createAuthorityKeyIdentifier(authority.getPublicKey()))
                    .addExtension(Extension.subjectAlternativeName, false, names);
        });
    }

    private static X509v3CertificateBuilder builder(X500Name issuer, X500Name subject, PublicKey key, Instant end) {
        return new JcaX509v3CertificateBuilder(
                issuer,
                new BigInteger(SERIAL_BITS, RANDOM),
                Date.from(Instant.now().minus(BEFORE_NOW)),
                Date.from(end),
                subject,
                key);
    }

    /** What is to be signed. */
    private interface Content {
        X509v3CertificateBuilder get() throws GeneralSecurityException, IOException;
    }

    private static X509Certificate made(PrivateKey signer, Content content) {
        try {
            return new JcaX509CertificateConverter()
                    .getCertificate(content.get().build(new JcaContentSignerBuilder(SIGNATURE).build(signer)));
        } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT, "The certificate cannot be issued: " + e.getMessage() + ".", e);
        }
    }
}
