package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.exit.ExitHandler;
import io.muster.exit.NodeExit;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Source code written against earlier releases compiles and runs. */
class EarlierProgramsTest {
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final Path PROGRAMS = Baseline.HOME.resolve("programs");

    @TempDir
    Path dir;

    @Test
    void theFormerExitTypesWork() throws Exception {
        Path config = new Nodes(dir).configure(1, "controller,broker");
        Cli.ok("storage format -c", config);
        try (URLClassLoader loader = Javac.compile(PROGRAMS.resolve("FormerNames.java"), CLASS_PATH, dir)) {
            Class<?> program = loader.loadClass("FormerNames");
            List<String> seen = new CopyOnWriteArrayList<>();
            ExitHandler handler =
                    (ExitHandler) program.getConstructor(List.class).newInstance(seen);

            program.getMethod("run", Path.class).invoke(handler, config);
            handler.exit(new NodeExit(NodeExit.FAILED, "disk full"));

            assertThat(seen).containsExactly("unfenced true", "leader -1", "orderly true", "failed true: disk full");
        }
    }

    @Test
    @SuppressWarnings("deprecation")
    void theFormerHaltHandlerEndsTheProcess() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process = new ProcessBuilder(java, "-cp", CLASS_PATH, Halts.class.getName()).start();
        try {
            assertThat(process.onExit()).succeedsWithin(Nodes.TIMEOUT);
            assertThat(process.exitValue()).isEqualTo(7);
        } finally {
            process.destroyForcibly();
        }
        assertThat(io.muster.node.ExitHandler.haltProcess().endsProcess()).isTrue();
    }

    static final class Halts {
        private Halts() {}

        @SuppressWarnings("deprecation")
        public static void main(String[] args) {
            io.muster.node.ExitHandler.haltProcess().exit(new NodeExit(7, "failed"));
        }
    }

    @Test
    void wildcardImportsAndLambdasStayUnambiguous() throws Exception {
        Javac.compile(PROGRAMS.resolve("WildcardImports.java"), CLASS_PATH, dir).close();

        assertThat(dir.resolve("WildcardImports.class")).exists();
    }
}
