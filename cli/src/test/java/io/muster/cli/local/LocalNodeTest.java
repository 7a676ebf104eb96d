package io.muster.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.error.MusterException;
import io.muster.net.HostPort;
import io.muster.testkit.process.InjectedFault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalNodeTest {
    /** Ctrl-C kills the nodes while a rolling restart waits for one to exit. */
    @Test
    void aPermanentlyKilledNodeCannotRestart(@TempDir Path dir) {
        LocalNode node =
                new LocalNode(7, new HostPort("127.0.0.1", 1), dir.resolve("log"), List.of("sleep", "60"), false);
        node.start();
        node.killPermanently();
        assertThat(node.awaitExit(Duration.ofSeconds(10))).isTrue();

        assertThatThrownBy(node::start).isInstanceOf(MusterException.class).hasMessageContaining("Node 7");
    }

    @Test
    void aFaultIsRevertedEvenIfItsActionThrows(@TempDir Path dir) {
        LocalNode node =
                new LocalNode(7, new HostPort("127.0.0.1", 1), dir.resolve("log"), List.of("sleep", "60"), true);
        node.start();
        try {
            assertThatThrownBy(() -> InjectedFault.kill(List.of(node)).during(() -> {
                        node.pause(); // ignored while the node is down
                        node.checkAlive();
                    }))
                    .hasMessage("Node 7 exited with code 137: its log is empty");
            assertThat(node.isAlive()).isTrue();
        } finally {
            node.kill();
        }
    }
}
