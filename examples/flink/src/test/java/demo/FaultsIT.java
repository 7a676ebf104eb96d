package demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.MusterClient;
import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.ListCheckpointsRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.flink.client.program.rest.RestClusterClient;
import org.apache.flink.configuration.GlobalConfiguration;
import org.apache.flink.runtime.client.JobStatusMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One job from its submission to its cancellation, through each fault of the leader. The logs are in target/faults-*. */
@Timeout(value = 8, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FaultsIT {
    private static final Path DIR = Path.of("target", "faults-" + System.currentTimeMillis());

    /** Long enough for balancing to return the leadership, as it would with a standby. */
    private static final int CHECKPOINTS_AFTER_RETURN = 10;

    @Test
    void theJobRestoresOnceForEachFaultAndItsOutputHasNoGap() throws Exception {
        try (LocalCluster cluster = new LocalCluster(Backend.MUSTER, DIR, "high-availability.max-jobs: 1");
                MusterClient muster = MusterClient.start(cluster.ports().musterListeners())) {
            cluster.start();
            for (String signal : List.of("KILL", "STOP", "TERM")) {
                awaitAllUnfenced(cluster, muster);
                int failed = cluster.failLeader(signal);
                System.out.println("SIG" + signal + " of job manager " + failed + ": "
                        + cluster.history().restore());
                int committed = cluster.output().lines().size();

                cluster.bringBack(failed);
                awaitAllUnfenced(cluster, muster);
                cluster.awaitCheckpoints(CHECKPOINTS_AFTER_RETURN);
                assertEquals(List.of(), cluster.history().problems());
                assertTrue(cluster.output().lines().size() > committed, "the output has stopped after SIG" + signal);
            }
            assertSecondJobIsRefused(cluster);
            assertCancellationEmptiesTheManifest(cluster);
            assertEquals(List.of(), cluster.stopAndCheck());
        }
    }

    private static void awaitAllUnfenced(LocalCluster cluster, MusterClient muster) throws Exception {
        cluster.await(
                "three unfenced members",
                () -> muster.routes().members().stream()
                                .filter(member -> member.state() == BrokerState.UNFENCED)
                                .count()
                        == LocalCluster.JOB_MANAGERS.size());
    }

    private static void assertSecondJobIsRefused(LocalCluster cluster) throws Exception {
        Jvm client = cluster.submitJob();
        assertNotEquals(0, client.exitCode());
        assertTrue(
                Files.readString(client.log()).contains("limit of 1 jobs (high-availability.max-jobs)"),
                "see " + client.log());
        cluster.awaitCheckpoints(1);
    }

    private static void assertCancellationEmptiesTheManifest(LocalCluster cluster) throws Exception {
        var config = GlobalConfiguration.loadConfiguration(DIR.resolve("client").toString());
        try (var flink = new RestClusterClient<>(config, "test");
                MusterAdmin admin = MusterAdmin.connect(cluster.ports().musterListeners())) {
            assertNotEquals("", manifestFile(admin));
            for (JobStatusMessage job : flink.listJobs().get()) {
                flink.cancel(job.getJobId()).get();
            }
            cluster.await("an empty manifest", () -> manifestFile(admin).isEmpty());
        }
    }

    private static String manifestFile(MusterAdmin admin) {
        var request = ListCheckpointsRequest.newBuilder().setWithValues(true).build();
        return Answers.await(admin.listCheckpoints(request))
                .getCheckpoints(0)
                .getValue()
                .toStringUtf8();
    }
}
