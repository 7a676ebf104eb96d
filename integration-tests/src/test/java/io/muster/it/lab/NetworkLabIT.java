package io.muster.it.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.testkit.process.NetworkLab;
import io.muster.testkit.process.NetworkLab.Direction;
import io.muster.testkit.process.NetworkLab.Refusal;
import io.muster.testkit.process.Shell;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The lab does what it says, seen by packets. */
@Tag("faults-1")
class NetworkLabIT {
    private static final int CLOSED_PORT = 9;
    private static final int REFUSED = 1;
    private static final int NO_ANSWER = 124;

    private NetworkLab lab;

    @BeforeEach
    void create() {
        String impossible = NetworkLab.impossible().orElse("");
        Skip.unless(impossible.isEmpty(), impossible);
        lab = NetworkLab.create(3);
    }

    @AfterEach
    void close() {
        if (lab != null) {
            lab.close();
        }
    }

    private Shell.Result in(int node, String script) {
        List<String> command = new ArrayList<>(lab.launcher(node));
        command.addAll(List.of("timeout", "3", "bash", "-c", script));
        return Shell.attempt(command);
    }

    /** A closed port answers at once, if anything answers. */
    private int knock(int from, int to) {
        return connect(from, to, CLOSED_PORT);
    }

    private int connect(int from, int to, int port) {
        return in(from, "exec 2>/dev/null 3<>/dev/tcp/" + lab.address(to) + "/" + port)
                .exitCode();
    }

    @Test
    void everyNodeReachesEveryOther() {
        for (int from = 1; from <= 3; from++) {
            for (int to = 1; to <= 3; to++) {
                assertThat(knock(from, to)).as(from + " to " + to).isEqualTo(REFUSED);
            }
        }
    }

    @Test
    void aCutPairHearsNothingAndTheOthersHearAll() {
        lab.cut(new Direction(1, 2));
        assertThat(knock(1, 2)).isEqualTo(NO_ANSWER);
        assertThat(knock(2, 1)).as("the answer is what is cut").isEqualTo(NO_ANSWER);
        assertThat(knock(1, 3)).isEqualTo(REFUSED);
        assertThat(knock(3, 2)).isEqualTo(REFUSED);

        lab.cut(new Direction(1, 2));
        lab.heal(new Direction(1, 2));
        assertThat(knock(1, 2)).as("cut twice, healed once").isEqualTo(NO_ANSWER);
        lab.heal(new Direction(1, 2));
        assertThat(knock(1, 2)).isEqualTo(REFUSED);
        assertThatThrownBy(() -> lab.heal(new Direction(1, 2))).hasMessageContaining("is not cut");
    }

    @Test
    void aCutIsOneWay() throws IOException {
        try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(lab.address(0), 0))) {
            socket.setSoTimeout(500);
            lab.cut(new Direction(0, 1));
            assertThat(arrives(socket)).isTrue();
            lab.heal(new Direction(0, 1));

            lab.cut(new Direction(1, 0));
            assertThat(arrives(socket)).isFalse();
            lab.heal(new Direction(1, 0));
            assertThat(arrives(socket)).isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPortRefusesForOneAskerAndItsNodeListensForTheOthers(Refusal refusal) throws Exception {
        lab.cannotReject().ifPresent(why -> Skip.unless(false, why));
        int port = 7777;
        List<String> command = new ArrayList<>(lab.launcher(1));
        command.addAll(List.of("python3", "-m", "http.server", Integer.toString(port)));
        Process listener = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            await().until(() -> connect(3, 1, port) == 0);
            lab.reject(new Direction(2, 1), port, refusal);
            assertThat(connect(2, 1, port)).isEqualTo(REFUSED);
            assertThat(connect(3, 1, port)).isZero();
            assertThat(knock(2, 1))
                    .as("another port is a closed one, as before")
                    .isEqualTo(REFUSED);
            lab.accept(new Direction(2, 1), port);
            assertThat(connect(2, 1, port)).isZero();
            assertThatThrownBy(() -> lab.accept(new Direction(2, 1), port)).hasMessageContaining("does not refuse");
        } finally {
            listener.destroyForcibly();
        }
    }

    private boolean arrives(DatagramSocket socket) throws IOException {
        in(1, "echo hello >/dev/udp/" + lab.address(0) + "/" + socket.getLocalPort());
        try {
            socket.receive(new DatagramPacket(new byte[16], 16));
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        }
    }

    @Test
    void whatAProcessThatIsGoneHasLeftBehindIsRemoved() throws Exception {
        Process gone = new ProcessBuilder("true").start();
        gone.waitFor();
        String leftover = "mlab-" + gone.pid() + "-1-n1";
        Shell.run("ip netns add " + leftover);
        String own = "mlab-" + ProcessHandle.current().pid() + "-999-n1";
        Shell.run("ip netns add " + own);
        try (NetworkLab second = NetworkLab.create(1)) {
            assertThat(Shell.run("ip netns list")).doesNotContain(leftover).contains(own);
            assertThat(second.address(1)).isNotEqualTo(lab.address(1));
        } finally {
            Shell.run("ip netns del " + own);
        }
    }
}
