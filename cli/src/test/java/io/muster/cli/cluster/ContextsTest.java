package io.muster.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.cli.cluster.Contexts.Target;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A command must never reach another cluster than its user thinks. */
class ContextsTest {
    private static final Target PROD = new Target("prod:1", Path.of("/anna.properties"));

    private final Map<String, String> environment = new HashMap<>();

    @BeforeEach
    void define(@TempDir Path dir) {
        environment.put("XDG_CONFIG_HOME", dir.toString());
        new Contexts(environment).set("prod", PROD);
    }

    private Target target(String... options) {
        return CommandLine.populateCommand(new BootstrapOption(), options).target(environment);
    }

    @Test
    void optionsWinOverTheEnvironmentAndThatOverTheContextInUse() {
        assertThat(target().bootstrap()).isEqualTo("127.0.0.1:9090");
        new Contexts(environment).use("prod");
        assertThat(target()).isEqualTo(PROD);
        assertThat(target("--bootstrap", "other:1")).isEqualTo(new Target("other:1", null));
        environment.put("MUSTER_BOOTSTRAP", "demo:1");
        assertThat(target()).isEqualTo(new Target("demo:1", null));
        assertThat(target("--context", "prod")).isEqualTo(PROD);
    }

    @Test
    void aFileThatAnEditorHasSavedKeepsTheCurrentContext() throws IOException {
        Files.writeString(
                Path.of(environment.get("XDG_CONFIG_HOME"), "muster/contexts.properties"),
                "\uFEFFcurrent=prod \r\nbootstrap.prod=prod:1\r\n",
                StandardCharsets.UTF_16LE);

        assertThat(target().bootstrap()).isEqualTo("prod:1");
    }

    @Test
    void whatIsUnknownOrMalformedIsRefused() {
        new Contexts(environment).use("prod");
        new Contexts(environment).delete("prod");
        assertThat(new Contexts(environment).current()).isEmpty();
        assertThatThrownBy(() -> target("--context", "prod")).hasMessageContaining("no context 'prod'");
        assertThatThrownBy(() -> new Contexts(environment).set("a b", PROD)).hasMessageContaining("letters");
        environment.put("MUSTER_BOOTSTRAP", "no-port");
        assertThatThrownBy(this::target).hasMessageContaining("MUSTER_BOOTSTRAP");
    }

    private static Path brokerFile(Path dir, String more) throws IOException {
        return Files.writeString(
                dir.resolve("broker.properties"),
                "node.id=4\nprocess.roles=broker\nlog.dir=/data\nlistener=127.0.0.1:4\n"
                        + "controller.quorum.bootstrap.servers=127.0.0.1:1,127.0.0.1:2\n" + more);
    }

    @Test
    void theFileOfANodeWithoutTlsProvidesItsAddresses(@TempDir Path dir) throws IOException {
        String file = brokerFile(dir, "").toString();
        Target ofNode = new Target("127.0.0.1:1,127.0.0.1:2", null);
        environment.put("MUSTER_CONFIG", file);
        assertThat(target()).isEqualTo(ofNode);
        environment.put("MUSTER_BOOTSTRAP", "demo:1");
        assertThat(target()).isEqualTo(new Target("demo:1", null));
        assertThat(target("-c", file)).isEqualTo(ofNode);
        assertThat(target("-c", file, "--bootstrap", "other:1")).isEqualTo(new Target("other:1", null));
        assertThat(target("-c", file, "--context", "prod").bootstrap()).isEqualTo("prod:1");

        brokerFile(dir, "listner=x\n");
        assertThatThrownBy(() -> target("-c", file)).hasMessageContaining("unknown key listner");
    }

    @Test
    void aFileWithACertificateKeepsTls(@TempDir Path dir) throws IOException {
        String files = "security.key.file=k\nsecurity.certificate.file=c\nsecurity.ca.file=a\n";
        Path node = brokerFile(dir, "security.mode=required\n" + files);
        assertThat(target("-c", node.toString())).isEqualTo(new Target("127.0.0.1:1,127.0.0.1:2", node));

        for (String text : List.of(files, files + "process.roles=broker\n")) {
            Path partial = Files.writeString(dir.resolve("partial.properties"), text);
            assertThat(target("-c", partial.toString())).isEqualTo(new Target("127.0.0.1:9090", partial));
        }

        new Contexts(environment).use("prod");
        assertThat(target("-c", node.toString())).isEqualTo(new Target("prod:1", node));
        environment.put("MUSTER_BOOTSTRAP", "tunnel:1");
        assertThat(target("-c", node.toString())).isEqualTo(new Target("tunnel:1", node));
    }
}
