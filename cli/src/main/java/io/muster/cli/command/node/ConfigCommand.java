package io.muster.cli.command.node;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Json;
import io.muster.cli.output.OutputOption;
import io.muster.cli.output.Table;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.node.LocalFiles;
import io.muster.node.config.EffectiveValue;
import io.muster.node.config.NodeConfig;
import io.muster.node.config.NodeConfigReader;
import io.muster.node.config.Tolerances;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code muster config}. */
@Command(description = "Check a node's config file.", subcommands = ConfigCommand.Check.class)
public final class ConfigCommand extends GroupCommand {
    @Command(
            name = "check",
            description =
                    "Validate a config file as a node would. Print all problems, or, if there are none, every effective value "
                            + "and its source. Warn if the certificates, the token or the storage directory on this machine would be "
                            + "rejected.")
    static final class Check implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Parameters(paramLabel = "FILE", description = "The node's config file.")
        private Path file = Path.of("");

        @Mixin
        private OutputOption output = new OutputOption();

        @Option(names = "--strict", description = "Fail instead of warning about the files on this machine.")
        private boolean isStrict;

        @Override
        public Integer call() {
            NodeConfig config = NodeConfigReader.read(file);
            List<String> warnings = LocalFiles.problems(config);
            if (isStrict && !warnings.isEmpty()) {
                throw new MusterException(ErrorCode.INVALID_ARGUMENT, String.join("\n", warnings));
            }
            PrintWriter err = spec.commandLine().getErr();
            config.notes().forEach(note -> err.println("note: " + note));
            warnings.forEach(warning -> err.println("warning: " + warning));
            err.flush();
            PrintWriter out = spec.commandLine().getOut();
            if (output.isJson()) {
                out.println(Json.of(toJson(config)));
            } else {
                new Table<EffectiveValue>()
                        .text("KEY", EffectiveValue::name)
                        .text("VALUE", EffectiveValue::value)
                        .text("SOURCE", EffectiveValue::source)
                        .print(out, config.effective());
                Tolerances tolerated = Tolerances.of(config);
                out.println("These timeouts tolerate a round trip of at most " + tolerated.roundTripMs()
                        + " ms, and a broker pause of " + tolerated.pauseMs() + " ms minus one round trip.");
            }
            out.flush();
            return ExitCodes.OK;
        }

        private JsonObject toJson(NodeConfig config) {
            JsonArray values = new JsonArray();
            for (EffectiveValue value : config.effective()) {
                JsonObject one = new JsonObject();
                one.addProperty("key", value.name());
                one.addProperty("value", value.value());
                one.addProperty("source", value.source());
                values.add(one);
            }
            JsonObject answer = new JsonObject();
            answer.addProperty("file", file.toString());
            answer.addProperty("nodeId", config.nodeId());
            Tolerances tolerated = Tolerances.of(config);
            answer.addProperty("bearsRoundTripMs", tolerated.roundTripMs());
            answer.addProperty("longestPauseMs", tolerated.pauseMs());
            answer.add("values", values);
            return answer;
        }
    }
}
