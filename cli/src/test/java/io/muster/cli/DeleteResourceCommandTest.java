package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.cli.output.Screen;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The resource "whole" is durable, and "new" is not. */
class DeleteResourceCommandTest extends ControllerCommandTest {
    private Outcome onTerminal(String arguments, String typed) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Main.run(
                Screen.of(out, true, Map.of()).withKeyboard(new StringReader(typed)),
                new PrintWriter(err),
                ("resources delete " + arguments + " --bootstrap " + controller.address()).split(" ", -1));
        return new Outcome(code, out.toString(), err.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "y\n", "new\n"})
    void aDurableResourceStaysUnlessItsNameIsTyped(String typed) {
        Outcome outcome = onTerminal("whole", typed);

        assertThat(controller.deleted).isEmpty();
        assertThat(outcome.code()).isEqualTo(1);
        assertThat(outcome.err()).contains("delete all of its data", "was not deleted", "--yes");
    }

    @Test
    void itsNameConfirms() {
        assertThat(onTerminal("whole", "whole\n").code()).isZero();
        assertThat(controller.deleted).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"new", "whole --yes", "whole --dry-run"})
    void nothingElseIsAsked(String arguments) {
        assertThat(onTerminal(arguments, "").err()).isEmpty();
        assertThat(controller.deleted).hasSize(1);
    }

    @Test
    void aScriptIsNotAsked() {
        assertThat(muster("resources delete whole").err()).isEmpty();
        assertThat(controller.deleted).hasSize(1);
    }
}
