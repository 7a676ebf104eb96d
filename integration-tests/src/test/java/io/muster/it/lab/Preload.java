package io.muster.it.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.testkit.process.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.condition.OS;

/** C libraries of these tests that are preloaded into processes. Stateless. */
final class Preload {
    private Preload() {}

    /**
     * Compiles one. Skips the test without Linux or gcc; a compile error fails it.
     *
     * @param work where the files may be made; they are used again
     * @param name that of the source beside this class, without ".c"
     */
    static Path build(Path work, String name) {
        Path library = work.resolve(name + ".so");
        if (Files.exists(library)) {
            return library;
        }
        skipUnlessSupported();
        Path source = work.resolve(name + ".c");
        try (InputStream in = Objects.requireNonNull(Preload.class.getResourceAsStream(name + ".c"))) {
            Files.copy(in, source);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Shell.Result gcc =
                Shell.attempt(List.of("gcc", "-shared", "-fPIC", "-O2", "-o", library.toString(), source.toString()));
        assertThat(gcc.ok()).as("gcc compiles %s.c:%n%s", name, gcc.output()).isTrue();
        return library;
    }

    static void skipUnlessSupported() {
        Skip.unless(OS.LINUX.isCurrentOs(), "disk faults need Linux (LD_PRELOAD)");
        Skip.unless(Shell.attempt("gcc --version").ok(), "disk faults need a C compiler (gcc)");
    }
}
