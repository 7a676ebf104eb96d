package io.muster.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.config.ports.FreePorts;
import io.muster.error.MusterException;
import io.muster.rpc.v1.DescribeQuorumRequest;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ConnectionAdviceTest {
    @Test
    void aRefusedConnectionPointsToTheSourceOfTheAddress() {
        String closed = "127.0.0.1:" + new FreePorts(new Random()).next();
        try (MusterAdmin admin = MusterAdmin.connect(closed)) {
            MusterException failure = catchThrowableOfType(
                    MusterException.class,
                    () -> Answers.await(admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance())));

            assertThat(ConnectionAdvice.forClient(failure))
                    .contains("--bootstrap")
                    .doesNotContain("TLS");
            assertThat(ConnectionAdvice.forNodeConfig(failure))
                    .isEqualTo("Cannot connect to " + closed
                            + ": connection refused. The addresses come from the config file.");
        }
    }
}
