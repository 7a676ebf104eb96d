package io.muster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.ListeningConnector;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.io.BufferedReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("upgrade-3")
class DebuggedDevTest {
    /** Longer than the default session timeout. */
    private static final long BREAKPOINT_MS = 4_000;

    /** Waits in {@code lead} for a line of input, and then runs a guarded action. */
    static final class Program implements Workload {
        @Override
        public void lead(Ownership ownership) throws Exception {
            System.out.println("@leading");
            int unused = System.in.read();
            System.out.println(ownership.isValid() ? ownership.guard(() -> "@worked") : "@refused");
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}

        public static void main(String[] args) throws Exception {
            Muster.builder()
                    .dev()
                    .resource("orders", ResourceSpec.of(1, 1))
                    .join(new Program())
                    .awaitExit();
        }
    }

    @Test
    void anOwnershipOutlastsABreakpoint(@TempDir Path dir) throws Exception {
        ListeningConnector debugger = Bootstrap.virtualMachineManager().listeningConnectors().stream()
                .filter(connector -> connector.name().equals("com.sun.jdi.SocketListen"))
                .findFirst()
                .orElseThrow();
        Map<String, Connector.Argument> options = debugger.defaultArguments();
        Objects.requireNonNull(options.get("localAddress")).setValue("127.0.0.1");
        Objects.requireNonNull(options.get("timeout")).setValue("60000");
        String port = debugger.startListening(options).replaceAll(".*:", "");
        Process program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-agentlib:jdwp=transport=dt_socket,suspend=n,address=127.0.0.1:" + port,
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + dir,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader output = program.inputReader()) {
            VirtualMachine jvm = debugger.accept(options);
            assertThat(nextEvent(output)).isEqualTo("@leading");

            jvm.suspend();
            program.getOutputStream().close();
            Thread.sleep(BREAKPOINT_MS);
            jvm.resume();

            assertThat(nextEvent(output)).isEqualTo("@worked");
        } finally {
            program.destroyForcibly().waitFor();
            debugger.stopListening(options);
        }
    }

    private static String nextEvent(BufferedReader output) {
        return output.lines().filter(line -> line.startsWith("@")).findFirst().orElse("the program ended");
    }
}
