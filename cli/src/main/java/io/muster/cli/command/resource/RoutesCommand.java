package io.muster.cli.command.resource;

import io.muster.cli.cluster.ClusterOptions;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.command.Labels;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.OutputFormat;
import io.muster.cli.output.Table;
import io.muster.client.MusterClient;
import io.muster.client.follow.RoutesJson;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.routes.Leader;
import io.muster.routes.Routes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code muster routes}. */
@Command(
        description = "List or watch partition leaders and their application endpoints.",
        subcommands = {RoutesCommand.ListAll.class, RoutesCommand.Watch.class})
public final class RoutesCommand extends GroupCommand {
    /** A command that follows the log of any voter and needs no controller. */
    abstract static class Following implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Mixin
        private ClusterOptions options = new ClusterOptions();

        @Parameters(arity = "0..1", paramLabel = "RESOURCE", description = "Only this resource.")
        private String resource = "";

        @Override
        public final Integer call() throws InterruptedException {
            PrintWriter out = spec.commandLine().getOut();
            try (MusterClient client = options.follow()) {
                if (!resource.isEmpty() && client.routes().partitionsOf(resource) == 0) {
                    throw new MusterException(
                            ErrorCode.NOT_FOUND,
                            "There is no resource " + resource + "; 'muster resources list' shows those that exist.");
                }
                return run(client, resource, options.output() == OutputFormat.json, out);
            }
        }

        /** @param resource empty for all */
        abstract int run(MusterClient client, String resource, boolean asJson, PrintWriter out)
                throws InterruptedException;
    }

    @Command(
            name = "list",
            description = {
                "List partitions with their leaders and application endpoints.",
                "Any voter can respond, even without a controller."
            })
    static final class ListAll extends Following {
        private record Row(String partition, Optional<Leader> leader) {
            String show(java.util.function.Function<Leader, Object> fact) {
                return leader.map(fact).map(Object::toString).orElse("");
            }
        }

        @Override
        protected int run(MusterClient client, String resource, boolean asJson, PrintWriter out) {
            Routes routes = client.routes();
            if (asJson) {
                try {
                    RoutesJson.write(routes, resource, "  ", out);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                out.println();
            } else {
                Table<Row> table = new Table<Row>()
                        .text("PARTITION", Row::partition)
                        .number("LEADER", row -> row.show(Leader::nodeId))
                        .number("EPOCH", row -> row.show(Leader::epoch))
                        .text("ADDRESS", row -> row.show(Leader::address))
                        .text("APPLICATION", row -> row.show(leader -> Labels.show(new TreeMap<>(leader.endpoints()))));
                List<String> names = resource.isEmpty() ? routes.resources() : List.of(resource);
                for (String name : names) {
                    table.print(
                            out,
                            IntStream.range(0, routes.partitionsOf(name))
                                    .mapToObj(number -> new Row(name + "/" + number, routes.leaderOf(name, number)))
                                    .toList());
                }
            }
            out.flush();
            return ExitCodes.OK;
        }
    }

    @Command(
            name = "watch",
            description = {
                "Print the current leaders, then each change, until Ctrl-C. Without RESOURCE, brokers are shown too.",
                "With -o json, each line is one batch of changes. The watch survives restarts of all nodes."
            })
    static final class Watch extends Following {
        @Override
        protected int run(MusterClient client, String resource, boolean asJson, PrintWriter out)
                throws InterruptedException {
            return new RoutesPrinter(resource, asJson, out).follow(client);
        }
    }
}
