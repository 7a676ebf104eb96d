package io.muster.it.lab;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("storage-1")
class PreloadIT {
    @Test
    void compileErrorFailsTheTestInsteadOfSkippingIt(@TempDir Path dir) {
        Preload.skipUnlessSupported();
        assertThatThrownBy(() -> Preload.build(dir, "broken"))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("planted for PreloadIT");
    }
}
