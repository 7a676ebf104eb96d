package demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checker finds each planted bug. */
class OutputTest {
    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "2 3, none",
                "3 6, The output has '3 6' in place of '2 3'.",
                "1 1, The output has '1 1' in place of '2 3'.",
                "2 2, The output has '2 2' in place of '2 3'."
            })
    void findsAGapARepetitionAndALostSum(String thirdLine, String expected, @TempDir Path directory)
            throws IOException {
        Files.writeString(directory.resolve("part-b-0"), "0 0\n1 1\n");
        Files.writeString(directory.resolve("part-a-0"), thirdLine + "\n");
        Files.writeString(directory.resolve(".part-b-1.inprogress"), "2 3\n");

        assertEquals(expected, Output.read(directory).problem().orElse("none"));
    }
}
