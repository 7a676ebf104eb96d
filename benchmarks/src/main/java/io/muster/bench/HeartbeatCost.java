package io.muster.bench;

import com.sun.management.OperatingSystemMXBean;
import io.muster.controller.liveness.Liveness;
import io.muster.controller.rpc.session.LeaseService;
import io.muster.controller.rpc.session.SessionService;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.node.rpc.RpcServer;
import io.muster.voter.rpc.ConnectionEnds;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/**
 * What heartbeats and lease requests over gRPC cost the voters: 1,000 brokers in another JVM send both
 * twice a second. The processor time of this JVM counts (three voters, one of them the controller), idle time and with brokers.
 */
public final class HeartbeatCost {
    private static final int BROKERS = 1_000;
    private static final long WARM_UP_MS = 30_000;
    private static final long MEASURE_MS = 20_000;
    private static final OperatingSystemMXBean SYSTEM =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

    private HeartbeatCost() {}

    /** Arguments: the number of brokers (default 1,000). */
    public static void main(String[] args) throws IOException, InterruptedException {
        Quiet.logs();
        int brokers = args.length > 0 ? Integer.parseInt(args[0]) : BROKERS;
        try (TemporaryDirectory directory = TemporaryDirectory.create("muster-bench-heartbeat");
                ControllerCommitter quorum = new ControllerCommitter(directory.path());
                RpcServer first = serve(quorum, 0);
                RpcServer second = serve(quorum, 1);
                RpcServer third = serve(quorum, 2)) {
            Thread.sleep(WARM_UP_MS / 3);
            double idle = coresUsed();
            Process fleet = fleet(first.port() + "," + second.port() + "," + third.port(), brokers, quorum.clusterId());
            try {
                awaitReady(fleet);
                Thread.sleep(WARM_UP_MS);
                Liveness liveness = quorum.unit().liveness();
                long renewals = liveness.leaseRenewals();
                long barriers = liveness.barriers();
                double busy = coresUsed();
                double perSecond = (liveness.leaseRenewals() - renewals) / (MEASURE_MS / 1e3);
                System.out.println(
                        "| heartbeats | answered | barriers | processor, idle | with brokers | for heartbeats | each |");
                System.out.println("|---|---|---|---|---|---|---|");
                System.out.printf(
                        "| %,d brokers at 2/s | %,.0f/s | %.1f/s | %.1f %% of a core | %.1f %% | %.1f %% | %.1f µs |%n",
                        brokers,
                        perSecond,
                        (liveness.barriers() - barriers) / (MEASURE_MS / 1e3),
                        idle * 100,
                        busy * 100,
                        (busy - idle) * 100,
                        (busy - idle) / perSecond * 1e6);
            } finally {
                fleet.destroy();
            }
        }
        System.exit(0);
    }

    private static RpcServer serve(ControllerCommitter quorum, int index) {
        ControllerRuntime voter = quorum.voters().get(index);
        return RpcServer.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                List.of(
                        new SessionService(voter, System::nanoTime),
                        new LeaseService(voter.promises(), quorum.clusterId(), index, Set::of, System::nanoTime)),
                ConnectionEnds::watch);
    }

    private static double coresUsed() throws InterruptedException {
        long cpuNs = SYSTEM.getProcessCpuTime();
        long startNs = System.nanoTime();
        Thread.sleep(MEASURE_MS);
        return (SYSTEM.getProcessCpuTime() - cpuNs) / (double) (System.nanoTime() - startNs);
    }

    private static Process fleet(String ports, int brokers, String clusterId) throws IOException {
        return new ProcessBuilder(
                        ProcessHandle.current().info().command().orElse("java"),
                        "-Xmx1g",
                        "-cp",
                        System.getProperty("java.class.path"),
                        BrokerFleet.class.getName(),
                        ports,
                        Integer.toString(brokers),
                        clusterId)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static void awaitReady(Process fleet) throws IOException {
        BufferedReader out = fleet.inputReader(StandardCharsets.UTF_8);
        String line = out.readLine();
        if (!BrokerFleet.READY.equals(line)) {
            throw new IllegalStateException("the brokers did not come up: " + line);
        }
    }
}
