package io.muster.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SavedTextTest {

    @TempDir
    Path dir;

    private Properties read(byte[] bytes) throws IOException {
        return SavedText.properties(Files.write(dir.resolve("file"), bytes));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkLineEndsAndTrailingSpacesChangeNothing(String encoding) throws IOException {
        assertThat(read("\uFEFFcurrent=pr\u00f6d \r\nb=2\t\r\n".getBytes(Charset.forName(encoding))))
                .isEqualTo(Map.of("current", "pr\u00f6d", "b", "2"));
    }

    @Test
    void joinedFilesKeepTheirFirstLines() throws IOException {
        assertThat(read("\uFEFFa=1\r\n\uFEFFb=2\n".getBytes(StandardCharsets.UTF_8)))
                .isEqualTo(Map.of("a", "1", "b", "2"));
    }

    @Test
    void whatCannotBeReadNamesItsCause() {
        assertThatThrownBy(() -> read("a=1\nb=\u00f6\n".getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessage("line 2 is not UTF-8; save it as UTF-8");
        assertThatThrownBy(() -> read("a=1".getBytes(StandardCharsets.UTF_16LE)))
                .hasMessageContaining("save it as UTF-8");
        assertThatThrownBy(() -> read("a=C:\\users".getBytes(StandardCharsets.UTF_8)))
                .hasMessageContaining("backslash");
        assertThatThrownBy(() -> read(new byte[SavedText.BYTES_MAX + 1])).hasMessageContaining("longer than");
    }
}
