package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.muster.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;

/** The result of a {@code muster} command that ran in the test's JVM. */
public record Cli(int code, String out, String err) {
    /** Runs a command that must succeed, and returns its stdout. */
    public static String ok(String words, Object... more) {
        Cli result = run(words, more);
        assertThat(result.code()).as("muster %s: %s", words, result).isZero();
        return result.out();
    }

    /** Splits {@code words} at spaces; each of {@code more} is one argument. A watch ends after its first line, as in a closed pipe. */
    public static Cli run(String words, Object... more) {
        List<String> args = new ArrayList<>(Splitter.on(' ').splitToList(words));
        Stream.of(more).forEach(arg -> args.add(arg.toString()));
        return execute(args);
    }

    /** Runs a command with exactly these arguments. Not for {@code node}, which may halt the JVM. */
    public static Cli of(String... args) {
        return execute(List.of(args));
    }

    /** The exit code and both streams, for messages. */
    public String all() {
        return "exit " + code + "\n--- out\n" + out + "--- err\n" + err;
    }

    private static Cli execute(List<String> args) {
        StringWriter text = new StringWriter();
        StringWriter err = new StringWriter();
        PrintWriter pipe = new PrintWriter(text) {
            @Override
            public boolean checkError() {
                return args.contains("watch") && text.toString().contains("\n");
            }
        };
        Method run = ReflectionSupport.findMethod(
                        Main.class, "run", PrintWriter.class, PrintWriter.class, String[].class)
                .orElseThrow();
        Object code =
                ReflectionSupport.invokeMethod(run, null, pipe, new PrintWriter(err), args.toArray(String[]::new));
        return new Cli((Integer) Objects.requireNonNull(code), text.toString(), err.toString());
    }
}
