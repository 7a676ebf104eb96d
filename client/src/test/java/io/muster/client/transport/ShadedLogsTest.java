package io.muster.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** An application logs everything at DEBUG, as Logback does without a configuration. */
class ShadedLogsTest {
    @TempDir
    Path dir;

    @Test
    void nettyStaysOutOfItsLog() throws Exception {
        assertThat(logWith("")).contains("application").doesNotContain("io.muster.shaded");
    }

    @Test
    void aLevelOfItsOwnApplies() throws Exception {
        assertThat(logWith("<logger name='io.muster.shaded' level='DEBUG'/>")).contains("io.muster.shaded.io.netty");
    }

    private String logWith(String logger) throws Exception {
        Path config = Files.writeString(dir.resolve("logback.xml"), """
                <configuration>
                  <appender name='out' class='ch.qos.logback.core.ConsoleAppender'><encoder><pattern>%%logger%%n%%nopex</pattern></encoder></appender>
                  <root level='DEBUG'><appender-ref ref='out'/></root>
                  %s
                </configuration>
                """.formatted(logger));
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Dlogback.configurationFile=" + config,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Application.class.getName())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String log = process.inputReader().readAllAsString();
        assertThat(process.waitFor()).isZero();
        return log;
    }

    static final class Application {
        void main() {
            EventLoops.shared().close();
            LoggerFactory.getLogger("application").debug("done");
        }
    }
}
