package io.muster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryCheckTest {
    @Test
    void aLossWhileTheMemberRunsIsAProblem(@TempDir Path dir) throws IOException {
        DataDirectory data = DataDirectory.forced(dir);
        data.begin("log-dir", dir.resolve("data.stamp"));
        Supplier<String> problem = data.check().problem();
        assertThat(problem.get()).isEmpty();
        Files.delete(dir.resolve("muster-data.properties"));
        assertThat(problem.get()).contains("has disappeared");
        data.reportLoss();
        assertThat(problem.get()).contains("reported a loss");
    }
}
