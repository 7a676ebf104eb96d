package io.muster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The Spring Boot example in the cluster, and its PostgreSQL outside of it. */
final class Shop {
    private static final int PARTITIONS = 13;
    private static final Pattern LED = Pattern.compile("(?m)^muster_agent_partitions_owned\\S* (\\d+)");

    private final Kubelet kubelet;
    private final Endpoints endpoints;
    private final Path logs;

    Shop(Kubelet kubelet, Endpoints endpoints, Path logs) {
        this.kubelet = kubelet;
        this.endpoints = endpoints;
        this.logs = logs;
    }

    void deploy() {
        startDatabase();
        CertManager.apply(Manual.EXAMPLE.resolve("kubernetes/certificates.yaml"));
        Manual.run("DATABASE_URL='jdbc:postgresql://" + Sandbox.GATEWAY + "/postgres?user=shop'\n"
                + Manual.block("deploy"));
        awaitServing(3);
    }

    private void startDatabase() {
        Shell.run(
                """
                bin=$(printf '%s\\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
                as_postgres() { setpriv --reuid postgres --regid postgres --clear-groups "$bin/$1" "${@:2}"; }
                install -d -o postgres ~/postgres
                cd ~/postgres
                as_postgres initdb --no-sync -A trust -U shop .
                echo 'host all shop samenet trust' >>pg_hba.conf
                # A kill would leave System V and POSIX shared memory behind.
                as_postgres postgres -D . -h "$1" -k '' -c shared_memory_type=mmap -c dynamic_shared_memory_type=mmap &>"$3" &
                until "$bin/pg_isready" -h "$1" -U shop -d postgres; do kill -0 $!; sleep 0.1; done
                "$bin/psql" -h "$1" -U shop -v ON_ERROR_STOP=1 -f "$2" postgres
                """,
                Sandbox.GATEWAY, Manual.EXAMPLE.resolve("src/main/resources/schema.sql"), logs.resolve("postgres.log"));
    }

    /** The pods of the StatefulSet, including terminating ones. */
    List<RunningPod> pods() {
        return kubelet.running("shop-").stream()
                .filter(pod -> pod.image().startsWith("shop:"))
                .toList();
    }

    /** Waits until there are exactly so many pods, each leads partitions and is in the Service, and the cluster is healthy. */
    void awaitServing(int count) {
        Cluster.await(count + " pods serve").untilAsserted(() -> {
            List<Integer> led = pods().stream().map(Shop::partitionsLed).toList();
            assertThat(led).hasSize(count).doesNotContain(0);
            assertThat(led.stream().mapToInt(each -> each).sum()).isEqualTo(PARTITIONS);
            assertThat(endpoints.targets("shop")).hasSize(count);
        });
        muster("health --wait 1m");
    }

    private static int partitionsLed(RunningPod pod) {
        Matcher gauge = LED.matcher(pod.get("/metrics").text());
        return gauge.find() ? Integer.parseInt(gauge.group(1)) : 0;
    }

    /** Runs the command line as the operator. */
    String muster(String arguments) {
        return Manual.run("kubectl exec shop-admin -- muster " + arguments);
    }

    /** Sends orders through the Service meanwhile, and fails unless all of them succeed. */
    void withoutFailedRequests(Runnable event) {
        Customers customers = new Customers(endpoints);
        event.run();
        customers.stopAndCheck();
    }
}
