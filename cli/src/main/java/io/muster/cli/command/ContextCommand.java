package io.muster.cli.command;

import io.muster.cli.cluster.Addresses;
import io.muster.cli.cluster.Contexts;
import io.muster.cli.output.Table;
import io.muster.client.Credentials;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code muster context}. */
@Command(
        description = "Manage named cluster connections, which replace --bootstrap and --config.",
        subcommands = {
            ContextCommand.Define.class,
            ContextCommand.Use.class,
            ContextCommand.ListAll.class,
            ContextCommand.Delete.class
        })
public final class ContextCommand extends GroupCommand {
    /** Changes one context. */
    abstract static class Change implements Runnable {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Parameters(paramLabel = "NAME", description = "The name of the context.")
        String name = "";

        /** Returns what was done. */
        abstract String change(Contexts contexts);

        @Override
        public final void run() {
            spec.commandLine().getOut().println(change(new Contexts(System.getenv())));
        }
    }

    @Command(name = "set", description = "Create or replace a context, in ~/.config/muster or below $XDG_CONFIG_HOME.")
    static final class Define extends Change {
        @Option(
                names = "--bootstrap",
                required = true,
                paramLabel = "HOST:PORT[,HOST:PORT...]",
                converter = Addresses.Converter.class,
                description = "gRPC addresses of some of its nodes.")
        private Addresses bootstrap = new Addresses(List.of());

        @Option(
                names = {"-c", "--config"},
                paramLabel = "FILE",
                description = "For TLS: the .properties file from 'muster cert user'.")
        private @Nullable Path config;

        @Override
        protected String change(Contexts contexts) {
            if (config != null) {
                Credentials.read(config).close();
            }
            contexts.set(name, new Contexts.Target(bootstrap.joined(), config));
            return "Context " + name + " is saved. Make it the default with 'muster context use " + name + "'.";
        }
    }

    @Command(name = "use", description = "Make a context the default of all commands.")
    static final class Use extends Change {
        @Override
        protected String change(Contexts contexts) {
            contexts.use(name);
            boolean isHidden =
                    !System.getenv().getOrDefault("MUSTER_BOOTSTRAP", "").isEmpty();
            return "Context " + name + " is the default."
                    + (isHidden ? " In this shell MUSTER_BOOTSTRAP overrides it: run 'unset MUSTER_BOOTSTRAP'." : "");
        }
    }

    @Command(name = "delete", description = "Delete a context. The cluster is not changed.")
    static final class Delete extends Change {
        @Override
        protected String change(Contexts contexts) {
            contexts.delete(name);
            return "Context " + name + " is deleted.";
        }
    }

    @Command(name = "list", description = "List all contexts.")
    static final class ListAll implements Runnable {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Override
        public void run() {
            Contexts contexts = new Contexts(System.getenv());
            new Table<String>()
                    .text("NAME", name -> name)
                    .text(
                            "IN-USE",
                            name -> contexts.current().filter(name::equals).isPresent() ? "yes" : "")
                    .text("BOOTSTRAP", name -> contexts.get(name).bootstrap())
                    .text("CONFIG", name -> Objects.toString(contexts.get(name).config(), ""))
                    .print(spec.commandLine().getOut(), contexts.names());
        }
    }
}
