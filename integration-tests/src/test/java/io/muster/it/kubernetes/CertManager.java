package io.muster.it.kubernetes;

import com.google.gson.Gson;
import com.google.gson.JsonStreamParser;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Imitates cert-manager with openssl. As there, a certificate has only the requested names and usages, and no subject. Stateless. */
final class CertManager {
    private CertManager() {}

    private record Resource(String kind, Certificate spec) {}

    private record Certificate(
            String secretName,
            boolean isCA,
            List<String> uris,
            @Nullable List<String> dnsNames,
            List<String> usages) {}

    /** Creates the Secret of each Certificate in the manifest. One CA signs them all. */
    static void apply(Path manifest) {
        Shell.run("""
                cd
                openssl ecparam -genkey -name prime256v1 -noout -out ca.key
                openssl req -x509 -key ca.key -out ca.crt -subj /CN=shop-ca
                """);
        String json = Shell.run("kubectl label --local -f \"$1\" converted=yes -o json", manifest);
        new JsonStreamParser(json).forEachRemaining(element -> {
            Resource resource = new Gson().fromJson(element, Resource.class);
            if (resource.kind().equals("Certificate") && !resource.spec().isCA()) {
                issue(resource.spec());
            }
        });
    }

    private static void issue(Certificate certificate) {
        String names = Stream.concat(
                        certificate.uris().stream().map(uri -> "URI:" + uri),
                        Objects.requireNonNullElse(certificate.dnsNames(), List.<String>of()).stream()
                                .map(host -> "DNS:" + host))
                .collect(Collectors.joining(","));
        String usages = certificate.usages().stream()
                .filter(usage -> usage.endsWith(" auth"))
                .map(usage -> usage.replace(" auth", "Auth"))
                .collect(Collectors.joining(","));
        Shell.run("""
                cd
                openssl ecparam -genkey -name prime256v1 -noout -out tls.key
                openssl req -x509 -CA ca.crt -CAkey ca.key -key tls.key -out tls.crt -subj / -addext basicConstraints=critical,CA:FALSE \\
                    -addext "subjectAltName=critical,$2" -addext keyUsage=critical,digitalSignature -addext "extendedKeyUsage=$3"
                kubectl create secret generic "$1" --type kubernetes.io/tls --from-file tls.key --from-file tls.crt --from-file ca.crt
                """, certificate.secretName(), names, usages);
    }
}
