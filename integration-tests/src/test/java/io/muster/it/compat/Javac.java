package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.spi.ToolProvider;

/** Compiles a source file in the test's JVM. */
public final class Javac {
    private Javac() {}

    /** Returns a loader for the classes, which are written to {@code out}. */
    public static URLClassLoader compile(Path source, String classPath, Path out) throws IOException {
        StringWriter messages = new StringWriter();
        PrintWriter writer = new PrintWriter(messages);
        int code = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(writer, writer, "-proc:none", "-cp", classPath, "-d", out.toString(), source.toString());
        assertThat(code).as("javac: %s", messages).isZero();
        return new URLClassLoader(new URL[] {out.toUri().toURL()}, Javac.class.getClassLoader());
    }
}
