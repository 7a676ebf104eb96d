package io.muster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The real etcd, API server and controllers, with one namespace that enforces restricted pod security. Thread-safe. */
final class ControlPlane {
    private static final String HOST = "host";
    private static final Gson GSON = new Gson();
    private static final String PROXY = "http://127.0.0.1:8001";
    private static final String CORE = "/api/v1/namespaces/" + Api.NAMESPACE + "/";
    private static final int CREATED = 201;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    ControlPlane(Path logs) {
        Shell.background(logs.resolve("etcd.log"), "exec etcd --data-dir ~/etcd");
        Shell.run("""
                cd
                openssl ecparam -genkey -name prime256v1 -noout -out api.key
                openssl req -x509 -key api.key -out api.crt -subj /CN=api -addext subjectAltName=IP:127.0.0.1
                token=$(openssl rand -hex 16)
                echo "$token,admin,admin,system:masters" >tokens.csv
                kubectl config set-cluster lab --server https://127.0.0.1:6443 --certificate-authority api.crt
                kubectl config set-credentials admin --token "$token"
                kubectl config set-context lab --cluster lab --user admin --namespace "$1"
                kubectl config use-context lab
                """, Api.NAMESPACE);
        Shell.background(logs.resolve("api-server.log"), """
                cd
                exec kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address=127.0.0.1 --advertise-address="$1" \\
                    --tls-cert-file=api.crt --tls-private-key-file=api.key --token-auth-file=tokens.csv \\
                    --service-account-issuer=lab --service-account-key-file=api.crt --service-account-signing-key-file=api.key \\
                    --service-cluster-ip-range=10.96.0.0/24 --disable-admission-plugins=ServiceAccount
                """, Sandbox.GATEWAY);
        Shell.background(logs.resolve("proxy.log"), "exec kubectl proxy");
        await("the API server")
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> send("GET", "/readyz", "").statusCode() == 200);
        Shell.background(logs.resolve("controllers.log"), """
                exec kube-controller-manager --kubeconfig="$HOME/.kube/config" --leader-elect=false --secure-port=0 \\
                    --controllers=deployment,disruption,endpointslice,garbagecollector,pvc-protection,replicaset,statefulset
                """);
        create("/api/v1/nodes", """
                {"metadata": {"name": "%s"}}""".formatted(HOST));
        create("/api/v1/namespaces", """
                {"metadata": {"name": "%s", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}}""".formatted(Api.NAMESPACE));
    }

    List<Api.Pod> pods() {
        return list(CORE + "pods", Api.Pod.class);
    }

    List<Api.EndpointSlice> endpointSlices() {
        return list(
                "/apis/discovery.k8s.io/v1/namespaces/" + Api.NAMESPACE + "/endpointslices", Api.EndpointSlice.class);
    }

    /** @param kind such as "secrets" */
    Optional<Api.Stored> find(String kind, String name) {
        HttpResponse<String> reply = send("GET", CORE + kind + "/" + name, "");
        return reply.statusCode() == NOT_FOUND
                ? Optional.empty()
                : Optional.of(GSON.fromJson(checked(reply), Api.Stored.class));
    }

    /** Returns false if the pod has been deleted or replaced meanwhile. */
    boolean bind(Api.Pod pod) {
        HttpResponse<String> reply = send("POST", path(pod) + "/binding", """
                {"metadata": {"name": "%s", "uid": "%s"}, "target": {"name": "%s"}}
                """.formatted(
                        pod.metadata().name(), pod.metadata().uid(), HOST));
        assertThat(reply.statusCode()).as(reply.body()).isIn(CREATED, NOT_FOUND, CONFLICT);
        return reply.statusCode() == CREATED;
    }

    void reportRunning(Api.Pod pod, String address, boolean isReady, String since) {
        checked(send("PATCH", path(pod) + "/status", """
                {"status": {"phase": "Running", "podIP": "%1$s", "podIPs": [{"ip": "%1$s"}],
                    "conditions": [{"type": "Ready", "status": "%2$s", "lastTransitionTime": "%3$s"}]}}
                """.formatted(address, isReady ? "True" : "False", since)));
    }

    /** Completes the deletion of a pod whose container has ended. */
    void remove(Api.Pod pod) {
        checked(send("DELETE", path(pod) + "?gracePeriodSeconds=0", ""));
    }

    private static String path(Api.Pod pod) {
        return CORE + "pods/" + pod.metadata().name();
    }

    private void create(String path, String json) {
        checked(send("POST", path, json));
    }

    private <T> List<T> list(String path, Class<T> type) {
        return GSON.fromJson(checked(send("GET", path, "")), JsonObject.class).getAsJsonArray("items").asList().stream()
                .map(item -> GSON.fromJson(item, type))
                .toList();
    }

    private static String checked(HttpResponse<String> reply) {
        assertThat(reply.statusCode())
                .as("%s: %s", reply.request(), reply.body())
                .isLessThan(300);
        return reply.body();
    }

    private HttpResponse<String> send(String method, String path, String json) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(PROXY + path))
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .timeout(Duration.ofMinutes(1))
                .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
