package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.cli.cert.CertificateFiles;
import io.muster.cli.cert.TestCertificates;
import io.muster.security.SecurityFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigCheckTest {
    @Test
    void aMissingKeyIsAWarningUnlessTheCheckIsStrict(@TempDir Path dir) throws IOException {
        SecurityFiles files = new TestCertificates(dir).node(1);
        String config = Files.writeString(
                        dir.resolve("node.properties"),
                        "node.id=1\nprocess.roles=broker\nlistener=127.0.0.1:9090\nlog.dir=data\n"
                                + "controller.quorum.bootstrap.servers=127.0.0.1:9091\nsecurity.mode=required\n"
                                + CertificateFiles.configText(files))
                .toString();
        StringWriter err = new StringWriter();
        PrintWriter out = new PrintWriter(new StringWriter());
        assertThat(Main.run(out, new PrintWriter(err), "config", "check", "--strict", config))
                .isZero();

        Files.delete(files.key());

        assertThat(Main.run(out, new PrintWriter(err), "config", "check", config))
                .isZero();
        assertThat(err.toString()).contains("warning: ", files.key().toString(), "does not exist");
        assertThat(Main.run(out, new PrintWriter(err), "config", "check", "--strict", config))
                .isEqualTo(2);
    }
}
