package io.muster.cli.command.plan;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlanFileTest {
    @Test
    void aPlanInAnotherEncodingIsRefusedInsteadOfAltered(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("plan"), "{\n\"owner\": \"Zoë\"}", StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> PlanFile.read(file.toString())).hasMessageContaining("line 2 is not UTF-8");
    }
}
