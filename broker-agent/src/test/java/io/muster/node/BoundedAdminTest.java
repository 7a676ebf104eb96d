package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.client.MusterAdmin;
import io.muster.config.ports.FreePorts;
import io.muster.error.MusterException;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BoundedAdminTest {
    @Test
    void onlyAReplyThatHasArrivedCountsAfterTheDeadline() {
        try (MusterAdmin admin = MusterAdmin.connect("127.0.0.1:" + new FreePorts(new Random()).next())) {
            BoundedAdmin expired = new BoundedAdmin(admin, System.nanoTime());

            String reply = expired.ask(unused -> CompletableFuture.completedFuture("reply"));
            assertThat(reply).isEqualTo("reply");
            assertThatThrownBy(() -> expired.ask(unused -> new CompletableFuture<String>()))
                    .isInstanceOf(MusterException.class)
                    .hasMessageContaining("in time");
        }
    }
}
