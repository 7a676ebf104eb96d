package io.muster.cli.command.restart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.client.restart.RestartPlan;
import io.muster.rpc.v1.BrokerInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestartShellTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static BrokerInfo broker(int id, String endpoint, String rack) {
        return BrokerInfo.newBuilder()
                .setId(id)
                .setEndpoint(endpoint)
                .setRack(rack)
                .build();
    }

    private static RestartShell shell(String command, BrokerInfo... brokers) {
        return new RestartShell(command, new RestartPlan(List.of(List.of(brokers)), List.of(), -1));
    }

    @Test
    void theBrokerIsFilledInAndVariablesOfTheShellAreNot() {
        BrokerInfo broker = broker(7, "[fe80::1]:9090", "eu-west-1a");

        assertThat(shell("ssh \"{host}\" restart {id} {rack} ${id} {x}", broker).commandFor(broker))
                .isEqualTo("ssh \"fe80::1\" restart 7 eu-west-1a ${id} {x}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a;reboot", "$(reboot)", "`x`", "a'b", "-oProxyCommand", "a\nb", "", "~root", "a*"})
    void aRackThatMeansSomethingToAShellIsRefused(String rack) {
        BrokerInfo broker = broker(7, "h:1", rack);

        assertThatThrownBy(() -> shell("x {rack}", broker)).hasMessageContaining("The rack of broker 7");
        assertThat(shell("x {id}", broker).commandFor(broker)).isEqualTo("x 7");
    }

    @Test
    void aCommandThatDoesTheSameForAllIsRefused() {
        BrokerInfo one = broker(1, "h:1", "");

        assertThatThrownBy(() -> shell("reboot", one, broker(2, "h:2", ""))).hasMessageContaining("{id}");
        assertThat(shell("reboot", one).commandFor(one)).isEqualTo("reboot");
    }

    @Test
    void aCommandFailsWithItsExitCodeOrWhenItTakesTooLong() throws Exception {
        BrokerInfo one = broker(3, "h:1", "");

        shell("exit 0", one).restart(one, LIMIT);
        assertThatThrownBy(() -> shell("exit {id}", one).restart(one, LIMIT))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("exit code 3");
        assertThatThrownBy(() -> shell("exec sleep 60", one).restart(one, Duration.ofMillis(20)))
                .hasMessageContaining("still running");
    }
}
