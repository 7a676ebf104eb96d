package io.muster.bench.cluster;

import io.muster.testkit.process.NetworkLab;
import io.muster.testkit.process.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Routes all packets between the nodes of a lab through {@code slowlink.c}, because not every kernel has netem. */
final class SlowLink {
    private static final String DEVICE = "slowlink";

    private SlowLink() {}

    /** Returns the process, which answers {@code "ONE_WAY_DELAY_MS LOSS_PERCENT"} with the number of packets since the last line. */
    static LineProcess insert(NetworkLab lab, String program, Path logs) throws IOException {
        LineProcess link = new LineProcess(inHub(lab, program, DEVICE), logs.resolve("slowlink.log"));
        link.ask("0 0"); // the device exists once it answers
        StringBuilder script = new StringBuilder()
                .append("for filter in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 > $filter; done\n")
                .append("ip link set " + DEVICE + " up\n")
                .append("ip route add default dev " + DEVICE + " table 7\n")
                .append("ip rule add to " + lab.address(0) + " lookup main pref 20000\n");
        for (int node : BrokerCluster.VOTERS) {
            // after the rules of the lab's cuts, and before the main table
            script.append("ip rule add iif n" + node + " lookup 7 pref 20001\n");
        }
        Shell.Result result = Shell.attempt(inHub(lab, "sh", "-ec", script.toString()));
        if (!result.ok()) {
            link.close();
            throw new IllegalStateException("Could not route the lab through " + program + ": " + result.output());
        }
        return link;
    }

    private static List<String> inHub(NetworkLab lab, String... command) {
        List<String> all = new ArrayList<>(lab.hubLauncher());
        all.addAll(List.of(command));
        return all;
    }
}
