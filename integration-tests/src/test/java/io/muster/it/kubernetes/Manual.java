package io.muster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs commands as a reader of {@code docs/kubernetes.md} does, in the example's directory. Stateless. */
final class Manual {
    static final Path EXAMPLE = Path.of("../examples/spring-boot").toAbsolutePath();

    /** {@code kubectl exec POD -- COMMAND} needs a real kubelet, so it enters the pod's sandbox instead. */
    private static final String PRELUDE = """
            kubectl() {
                if [[ $1 == exec ]]; then sh "%s/$2" "${@:4}"; else command kubectl "$@"; fi
            }
            cd "%s"
            """.formatted(Sandbox.ENTRANCES, EXAMPLE);

    private Manual() {}

    /** The code block that is marked {@code sh NAME}. */
    static String block(String name) {
        String page = TextFiles.read(Path.of("../docs/kubernetes.md"));
        Matcher block = Pattern.compile("(?s)```sh " + name + "\n(.*?)```").matcher(page);
        assertThat(block.find()).as("docs/kubernetes.md has the block %s", name).isTrue();
        return block.group(1);
    }

    /** Returns the output, and fails unless every command succeeds. */
    static String run(String commands) {
        Shell.Result result = attempt(commands);
        assertThat(result.exitCode()).as("the exit code of %s", commands).isZero();
        return result.output();
    }

    static Shell.Result attempt(String commands) {
        Cluster.log("$ " + commands.strip());
        Shell.Result result = Shell.attempt(PRELUDE + commands);
        Cluster.log(result.output() + "exit code " + result.exitCode());
        return result;
    }
}
