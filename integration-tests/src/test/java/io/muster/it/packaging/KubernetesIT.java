package io.muster.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Distribution;
import io.muster.it.Script;
import io.muster.it.lab.Skip;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What can be run of the manifest without Kubernetes: its config file, command, probes and hook, with names that resolve late. */
@Tag("packaging-1")
class KubernetesIT {
    /** In place of cert-manager, which {@code ManifestsIT} imitates. */
    private static final String CERTIFICATES = """
            sed -i 's#spiffe://cluster.local/muster#spiffe://muster/node/0#' config broker-config
            muster cert ca --dir ca
            muster cert node 0 --host '*.muster.shop.svc,muster-1.muster,muster-2.muster,muster-3.muster' --ca ca --dir node-0
            muster cert node auto --host '*.shop.pod' --ca ca --dir node-auto
            for n in node-0 node-auto; do mv $n/$n.key $n/tls.key; mv $n/$n.pem $n/tls.crt; mv $n/ca.pem $n/ca.crt; done
            """;

    @TempDir
    Path dir;

    @ParameterizedTest(name = "with the plaintext overlay: {0}")
    @ValueSource(booleans = {false, true})
    void threePodsFindEachOtherAndOneComesBackAtAnotherAddress(boolean isPlaintext) throws Exception {
        Skip.unless(System.getProperty("os.name").equals("Linux"), "only Linux has many loopback addresses");
        String manifest = Files.readString(Distribution.home().resolve("kubernetes/muster.yaml"));
        List<String> blocks = blocksOf(manifest);
        assertThat(blocks).as("config file, command, preStop").hasSize(3);
        String net = "127.77." + ThreadLocalRandom.current().nextInt(256) + ".";
        Files.writeString(dir.resolve("config"), blocks.get(0));
        Files.writeString(dir.resolve("command"), blocks.get(1).replace("/etc/muster/", "$MUSTER_NODE_ID."));
        Files.writeString(dir.resolve("preStop"), blocks.get(2));

        String deployment = Files.readString(Distribution.home().resolve("kubernetes/brokers.yaml"));
        Files.writeString(dir.resolve("broker-config"), blocksOf(deployment).get(0));
        Files.writeString(
                dir.resolve("broker-command"), blocksOf(deployment).get(1).replace("/etc/muster/", "broker."));

        String overlay = Files.readString(Distribution.home().resolve("kubernetes/overlays/plaintext.yaml"));
        String security = isPlaintext
                ? "export MUSTER_SECURITY_MODE="
                        + Script.found("mode: (.*)", overlay).get(0) + "\n"
                : CERTIFICATES;

        String printed = Script.run(
                dir,
                security + "net=" + net + "\nprobes='" + String.join(" ", Script.found("path: (/\\w+)", manifest))
                        + "'\n"
                        + "export CLUSTER_NAME=shop"
                        + " MUSTER_OPTS=\"$MUSTER_OPTS -Djdk.net.hosts.file=$PWD/hosts\"\n" + """
                trap 'kill -9 $(jobs -p); tail -n 5 ./*.log' EXIT
                export POD_NAMESPACE=shop MUSTER_NODE_ID=1 MUSTER_CONFIG=$PWD/1.node.properties
                pod() { # pod ID ADDRESS
                    sed "s/0.0.0.0/$2/; s#/var/lib/muster#$PWD/$1#; s#/etc/tls#$PWD/node-0#" config >"$1.node.properties"
                    MUSTER_NODE_ID=$1 sh -e command >>"$1.log" 2>&1 &
                }
                probe() { (exec 3<>"/dev/tcp/$1/9091" && printf 'GET %s HTTP/1.0\\r\\n\\r\\n' "$2" >&3 && grep -q '200 OK' <&3) 2>/dev/null; }
                echo "127.0.0.1 localhost $HOSTNAME" >hosts
                for n in 1 2 3; do pod $n $net$n; done
                for n in 1 2 3; do until probe $net$n /livez; do test $SECONDS -lt 120; sleep 0.5; done; done
                for n in 1 2 3; do echo "$net$n muster-$n.muster muster-$n.muster.shop.svc"; done >>hosts
                muster health --wait 2m
                for path in $probes; do until probe ${net}3 "$path"; do sleep 0.5; done; done

                POD_IP=${net}3 bash preStop
                kill $!; wait $!
                sed -i "s/${net}3 /${net}4 /" hosts
                pod 3 ${net}4
                muster health --wait 2m

                sed "s/0.0.0.0/${net}5/; s#/var/lib/muster#$PWD/broker#; s#/etc/tls#$PWD/node-auto#" broker-config >broker.node.properties
                echo "${net}5 ${net//./-}5.shop.pod" >>hosts
                POD_IP=${net}5 MUSTER_BROKER_VERSION=7c5ddbdf54 env -u MUSTER_NODE_ID sh -e broker-command >broker.log 2>&1 &
                until probe ${net}5 /readyz; do kill -0 $!; sleep 0.5; done
                muster brokers list
                kill $!; wait $!
                muster health --wait 2m
                """);

        assertThat(Script.found("(3 of 3 brokers up)", printed)).hasSize(3);
        assertThat(printed).containsPattern("100000 +UNFENCED.*7c5ddbdf54");
    }

    private static List<String> blocksOf(String yaml) {
        return Script.found("\\|\n(( +)\\S.*\n(?:\\2.*\n)*)", yaml);
    }
}
