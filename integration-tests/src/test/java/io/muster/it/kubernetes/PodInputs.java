package io.muster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Resolves the references of a pod to other objects: its volumes and its environment. Later changes of those objects have no effect. */
final class PodInputs {
    private final ControlPlane api;
    private final Api.Pod pod;

    PodInputs(ControlPlane api, Api.Pod pod) {
        this.api = api;
        this.pod = pod;
    }

    /** The directory of each volume, by its name; empty while the source of one is missing. */
    Optional<Map<String, Path>> volumes() {
        Map<String, Path> volumes = new HashMap<>();
        for (Api.Volume volume : pod.spec().volumes()) {
            Optional<Path> dir = directory(volume);
            if (dir.isEmpty()) {
                return Optional.empty();
            }
            volumes.put(volume.name(), dir.get());
        }
        return Optional.of(volumes);
    }

    private Optional<Path> directory(Api.Volume volume) {
        Path volumes = Lab.DIR.resolve("volumes");
        if (volume.persistentVolumeClaim() != null) {
            return api.find(
                            "persistentvolumeclaims",
                            volume.persistentVolumeClaim().claimName())
                    .map(Api.Stored::metadata)
                    .filter(claim -> claim.deletionTimestamp() == null)
                    .map(claim -> writable(volumes.resolve(claim.uid())));
        }
        Path own = volumes.resolve(pod.metadata().uid() + "-" + volume.name());
        if (volume.configMap() != null) {
            return configMap(volume.configMap().name()).map(files -> filled(own, files));
        }
        if (volume.secret() != null) {
            return secret(volume.secret().secretName()).map(files -> filled(own, files));
        }
        return Optional.of(writable(own));
    }

    /** Like the root of a new file system, it is not empty. */
    private static Path writable(Path dir) {
        Shell.run("install -d -m 777 \"$1\" && mkdir -p \"$1/lost+found\"", dir);
        return dir;
    }

    private static Path filled(Path dir, Map<String, String> files) {
        files.forEach((name, text) -> TextFiles.write(dir.resolve(name), text));
        return dir;
    }

    Map<String, String> environment(String address) {
        Map<String, String> environment = new HashMap<>();
        for (Api.Variable variable : pod.spec().containers().get(0).env()) {
            Api.Source source = variable.valueFrom();
            (source == null ? Optional.of(variable.value()) : value(source, address))
                    .ifPresent(value -> environment.put(variable.name(), value));
        }
        return environment;
    }

    private Optional<String> value(Api.Source source, String address) {
        if (source.fieldRef() != null) {
            Map<String, String> fields =
                    new HashMap<>(Map.of("metadata.namespace", Api.NAMESPACE, "status.podIP", address));
            pod.metadata().labels().forEach((key, value) -> fields.put("metadata.labels['" + key + "']", value));
            String path = source.fieldRef().fieldPath();
            return Optional.of(Objects.requireNonNull(fields.get(path), path));
        }
        boolean isSecret = source.secretKeyRef() != null;
        Api.KeyRef key = Objects.requireNonNull(isSecret ? source.secretKeyRef() : source.configMapKeyRef());
        Optional<String> value =
                (isSecret ? secret(key.name()) : configMap(key.name())).map(data -> data.get(key.key()));
        assertThat(value.isPresent() || key.optional()).as("%s exists", key).isTrue();
        return value;
    }

    private Optional<Map<String, String>> configMap(String name) {
        return api.find("configmaps", name).map(Api.Stored::data);
    }

    private Optional<Map<String, String>> secret(String name) {
        return api.find("secrets", name).map(secret -> {
            Map<String, String> data = new HashMap<>(secret.data());
            data.replaceAll((key, value) -> new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8));
            return data;
        });
    }
}
