package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Argument files, and the value of {@code checkpoints set}. In the cases, ~ stands for the directory of the files. */
class CheckpointValueTest extends ControllerCommandTest {
    @TempDir
    Path dir;

    @BeforeEach
    void writeFiles() throws IOException {
        Files.writeString(dir.resolve("latest"), "1500\n");
        Files.writeString(dir.resolve("options"), "--timeout 20s\n");
        Files.writeString(dir.resolve("both"), "orders/3 7\n");
    }

    @ParameterizedTest
    @CsvSource({
        "checkpoints set orders/3 @@42, @@42",
        "checkpoints set orders/3 @, @",
        "checkpoints set orders/3 @~/latest, @~/latest",
        "checkpoints set orders/3 @~/missing, @~/missing",
        "--verbose checkpoints set --request-id r orders/3 --timeout=20s -o json @@42, @@42",
        "checkpoints set orders/3 --request-id @~/latest @@42, @@42",
        "checkpoints set @~/options orders/3 @@42 @~/options2, @@42",
        "checkpoints set orders/3 @~/options 42, 42",
        "checkpoints set orders/3 -5 @~/options, -5",
        "checkpoints set @~/both, 7"
    })
    void theValueIsStoredAsTyped(String line, String value) throws IOException {
        Files.writeString(dir.resolve("options2"), "--dry-run\n");

        Outcome outcome = run(line);

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(controller.checkpoints).containsExactly(value.replace("~", dir.toString()));
    }

    @Test
    void aValueAfterTheEndOfOptionsIsStoredAsTyped() {
        Outcome.muster("checkpoints", "set", "--bootstrap", controller.address(), "--", "orders/3", "@@42");

        assertThat(controller.checkpoints).containsExactly("@@42");
    }

    @Test
    void otherCommandsReadArgumentFiles() {
        assertThat(run("settings set a=b @~/options --reason @~/latest").code()).isZero();

        assertThat(controller.set.get(0).getReason()).isEqualTo("1500");
    }

    private Outcome run(String line) {
        return Outcome.at(
                controller.address(),
                Arrays.stream(line.split(" "))
                        .map(word -> word.replace("~", dir.toString()))
                        .toArray(String[]::new));
    }
}
