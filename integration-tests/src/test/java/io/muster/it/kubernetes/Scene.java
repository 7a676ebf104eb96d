package io.muster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** What an operator does, and what must hold. Each scene leaves the example with three healthy pods. */
enum Scene {
    SCALE {
        @Override
        void play(Cluster cluster) {
            Shop shop = cluster.shop();
            shop.withoutFailedRequests(() -> {
                Manual.run(Manual.block("scale-up"));
                shop.awaitServing(5);
                Manual.run("kubectl scale statefulset/shop --replicas 3");
                shop.awaitServing(3);
            });
        }
    },

    ROLLOUT {
        @Override
        void play(Cluster cluster) {
            Shop shop = cluster.shop();
            shop.withoutFailedRequests(() -> {
                Manual.run(Manual.block("check") + Manual.block("rollout"));
                shop.awaitServing(3);
            });
            assertThat(shop.pods()).extracting(RunningPod::image).containsOnly("shop:2");
        }
    },

    BROKEN_IMAGE {
        /** Twice the time that the gate takes to pass a process that is offered nothing. */
        private static final Duration OBSERVED = Duration.ofSeconds(20);

        @Override
        void play(Cluster cluster) {
            Shop shop = cluster.shop();
            List<RunningPod> others = shop.pods().stream()
                    .filter(pod -> !pod.name().equals("shop-3"))
                    .toList();
            shop.withoutFailedRequests(() -> {
                Manual.run("kubectl set image statefulset/shop shop=shop:broken");
                RunningPod broken = Cluster.await("the broken image starts")
                        .until(() -> newest(cluster), pod -> pod.image().equals("shop:broken") && pod.hasStarted());
                Cluster.await("the rollout stays at the first pod")
                        .failFast(() -> assertThat(others).noneMatch(RunningPod::isTerminating))
                        .during(OBSERVED)
                        .until(() -> !broken.get("/rolloutz").isSuccess());
                assertThat(broken.wasEverReady()).as("the broken pod was ready").isFalse();
                assertThat(broken.get("/rolloutz").text()).contains("orders");

                Manual.run(Manual.block("undo"));
                shop.awaitServing(3);
            });
            assertThat(shop.pods())
                    .containsAll(others)
                    .extracting(RunningPod::image)
                    .containsOnly(others.get(0).image());
        }
    },

    PENDING_POD {
        @Override
        void play(Cluster cluster) {
            Shop shop = cluster.shop();
            cluster.kubelet().withholdHost("shop-1");
            Manual.run("kubectl delete pod shop-1");

            // Kubernetes and Muster each notice it.
            assertThat(Manual.block("check").replace(" &&", "").lines())
                    .hasSize(2)
                    .allSatisfy(
                            line -> assertThat(Manual.attempt(line).exitCode()).isNotZero());

            cluster.kubelet().provideHost("shop-1");
            shop.awaitServing(3);
            Manual.run(Manual.block("check"));
        }
    },

    DRAIN {
        @Override
        void play(Cluster cluster) {
            Shop shop = cluster.shop();
            Manual.run(Manual.block("scale-up"));
            shop.awaitServing(5);
            shop.withoutFailedRequests(() -> {
                Manual.run(Manual.block("scale-down"));
                shop.awaitServing(3);
            });
            shop.muster("partitions list -o json | jq -e '[.partitions[].replicas[]] | unique == [1, 2, 3]'");
        }
    },

    LOST_MAJORITY {
        @Override
        void play(Cluster cluster) {
            Shop shop = cluster.shop();
            shop.muster("settings set parking.owners=7");
            Manual.run("kubectl delete pod/shop-1 pod/shop-3 pvc/data-shop-1 pvc/data-shop-3 --wait=false");
            Cluster.await("two new pods start with empty volumes")
                    .until(() -> shop.pods().stream()
                                    .filter(pod -> pod.hasStarted() && !pod.wasEverReady())
                                    .count()
                            == 2);

            Manual.run(Manual.block("recover"));

            shop.awaitServing(3);
            assertThat(shop.muster("settings list")).containsPattern("parking\\.owners +7");
            Manual.run(Manual.block("check"));
        }
    },

    /** The manifests of the distribution. */
    PLAIN_NODES {
        @Override
        void play(Cluster cluster) {
            Path certificates = Lab.DIR.resolve("certificates.yaml");
            TextFiles.write(
                    certificates,
                    TextFiles.read(Image.DISTRIBUTION.resolve("kubernetes/certificates.yaml"))
                            .replace("NAMESPACE", Api.NAMESPACE));
            CertManager.apply(certificates);
            Manual.run("cd '" + Image.DISTRIBUTION + "'\n" + Manual.block("plain") + """
                    kubectl scale statefulset/muster --replicas 5
                    kubectl apply -f kubernetes/brokers.yaml
                    kubectl rollout status statefulset/muster
                    kubectl rollout status deployment/muster-broker
                    """);
            assertThat(Manual.run("kubectl exec muster-5 -- muster health --wait 1m"))
                    .contains("7 of 7 brokers up");
            assertThat(Manual.attempt("kubectl exec muster-1 -- env -u MUSTER_CONFIG muster brokers list")
                            .exitCode())
                    .as("the exit code without a certificate")
                    .isNotZero();
            Manual.run("""
                    kubectl exec muster-admin -- muster settings set parking.owners=7
                    kubectl delete pod/muster-admin
                    """);
            List<RunningPod> all = cluster.kubelet().running("muster-");

            Manual.run("""
                    kubectl scale statefulset/muster --replicas 3
                    kubectl scale deployment/muster-broker --replicas 0
                    """);

            Cluster.await("four pods stop")
                    .until(() -> cluster.kubelet().running("muster-").size() == 3);
            assertThat(all)
                    .filteredOn(RunningPod::hasEnded)
                    .extracting(RunningPod::hookExitCode)
                    .containsExactly(0, 0, 0, 0);
            Manual.run("kubectl exec muster-1 -- muster health --wait 1m");
        }
    };

    abstract void play(Cluster cluster);

    private static RunningPod newest(Cluster cluster) {
        List<RunningPod> all = cluster.kubelet().history();
        return all.get(all.size() - 1);
    }
}
