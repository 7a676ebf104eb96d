package io.muster.it.kubernetes;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/** The Kubernetes cluster of a lab. */
final class Cluster {
    private final Path logs;
    private final Endpoints endpoints;
    private final Kubelet kubelet;
    private @Nullable Shop shop;

    Cluster(Path logs) {
        this.logs = logs;
        Image.buildMuster();
        Sandbox.createNetwork();
        ControlPlane api = new ControlPlane(logs);
        endpoints = new Endpoints(api);
        kubelet = new Kubelet(api, endpoints, logs);
    }

    Kubelet kubelet() {
        return kubelet;
    }

    /** The example, which the first call deploys. */
    Shop shop() {
        if (shop == null) {
            Image.buildShop();
            shop = new Shop(kubelet, endpoints, logs);
            shop.deploy();
        }
        return shop;
    }

    static ConditionFactory await(String what) {
        return Awaitility.await(what).atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(500));
    }

    static void log(String text) {
        System.err.println(Instant.now() + " " + text);
    }
}
