package io.muster.it.kubernetes;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The fields of Kubernetes's objects that the imitations read. The API server has filled in the defaults, but omits empty lists. */
final class Api {
    static final String NAMESPACE = "retail";

    private Api() {}

    private static <T> List<T> orEmpty(@Nullable List<T> list) {
        return Objects.requireNonNullElse(list, List.of());
    }

    record Metadata(
            String name,
            String uid,
            Map<String, String> labels,
            @Nullable String deletionTimestamp) {}

    /** A ConfigMap, a Secret or a PersistentVolumeClaim. */
    record Stored(Metadata metadata, Map<String, String> data) {}

    record Pod(Metadata metadata, PodSpec spec) {}

    record PodSpec(
            List<Container> containers,
            List<Volume> volumes,
            SecurityContext securityContext,
            int terminationGracePeriodSeconds) {}

    record SecurityContext(int runAsUser) {}

    record Container(
            String image,
            List<String> command,
            List<Variable> env,
            List<Mount> volumeMounts,
            @Nullable Probe startupProbe,
            @Nullable Probe livenessProbe,
            @Nullable Probe readinessProbe,
            @Nullable Lifecycle lifecycle) {
        Container {
            command = orEmpty(command);
        }
    }

    record Variable(String name, String value, @Nullable Source valueFrom) {}

    record Source(
            @Nullable FieldRef fieldRef,
            @Nullable KeyRef configMapKeyRef,
            @Nullable KeyRef secretKeyRef) {}

    record FieldRef(String fieldPath) {}

    record KeyRef(String name, String key, boolean optional) {}

    record Mount(String name, String mountPath) {}

    /** Without a source, it is an emptyDir. */
    record Volume(
            String name,
            @Nullable ConfigMapRef configMap,
            @Nullable SecretRef secret,
            @Nullable ClaimRef persistentVolumeClaim) {}

    record ConfigMapRef(String name) {}

    record SecretRef(String secretName) {}

    record ClaimRef(String claimName) {}

    record Probe(HttpGet httpGet, int periodSeconds, int timeoutSeconds, int failureThreshold) {}

    record HttpGet(String path, int port) {}

    record Lifecycle(Hook preStop) {}

    record Hook(@Nullable Exec exec, @Nullable Sleep sleep) {}

    record Exec(List<String> command) {}

    record Sleep(int seconds) {}

    record EndpointSlice(Metadata metadata, List<Endpoint> endpoints) {
        EndpointSlice {
            endpoints = orEmpty(endpoints);
        }
    }

    /** @param hostname set if the pod has a DNS name in this Service */
    record Endpoint(List<String> addresses, @Nullable String hostname, Conditions conditions) {}

    record Conditions(boolean ready) {}
}
