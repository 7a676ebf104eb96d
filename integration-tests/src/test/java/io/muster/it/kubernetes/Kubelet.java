package io.muster.it.kubernetes;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Imitates the scheduler and the kubelet: starts each pod whose volumes exist, and stops each that is deleted. Thread-safe. */
final class Kubelet {
    private final ControlPlane api;
    private final Endpoints endpoints;
    private final Path logs;
    private final Set<String> unschedulable = ConcurrentHashMap.newKeySet();
    private final List<RunningPod> started = new CopyOnWriteArrayList<>();

    Kubelet(ControlPlane api, Endpoints endpoints, Path logs) {
        this.api = api;
        this.endpoints = endpoints;
        this.logs = logs;
        Periodic.every(Duration.ofMillis(300), () -> api.pods().forEach(this::reconcile));
    }

    /** Every pod that has ever started, oldest first. */
    List<RunningPod> history() {
        return List.copyOf(started);
    }

    /** The pods whose names begin with {@code prefix}, including terminating ones. */
    List<RunningPod> running(String prefix) {
        return started.stream()
                .filter(pod -> pod.name().startsWith(prefix) && !pod.hasEnded())
                .toList();
    }

    /** A new pod of this name stays Pending, as if no host were free. */
    void withholdHost(String name) {
        unschedulable.add(name);
    }

    void provideHost(String name) {
        unschedulable.remove(name);
    }

    private void reconcile(Api.Pod pod) {
        Optional<RunningPod> known = started.stream()
                .filter(each -> each.uid().equals(pod.metadata().uid()))
                .findFirst();
        if (pod.metadata().deletionTimestamp() != null) {
            known.ifPresent(RunningPod::terminate);
        } else if (known.isEmpty() && !unschedulable.contains(pod.metadata().name())) {
            new PodInputs(api, pod).volumes().ifPresent(volumes -> start(pod, volumes));
        }
    }

    private void start(Api.Pod pod, Map<String, Path> volumes) {
        if (api.bind(pod)) {
            Sandbox sandbox = new Sandbox(pod, started.size(), volumes);
            started.add(new RunningPod(api, endpoints, pod, sandbox, logs));
        }
    }
}
