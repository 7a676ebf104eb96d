package io.muster.cli.cluster;

import io.muster.cli.input.DurationConverter;
import io.muster.cli.output.OutputFormat;
import io.muster.cli.output.OutputOption;
import io.muster.client.MusterAdmin;
import io.muster.client.MusterClient;
import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of every command that talks to a cluster. */
public final class ClusterOptions {
    @Mixin
    private BootstrapOption bootstrap = new BootstrapOption();

    @Mixin
    private OutputOption output = new OutputOption();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            defaultValue = "10s",
            description =
                    "Timeout for the whole command, including a leader election: 10s, 500ms, 2m. For a streamed reply, the "
                            + "timeout for each chunk. Default: ${DEFAULT-VALUE}.")
    private Duration timeout = Duration.ofSeconds(10);

    public OutputFormat output() {
        return output.format();
    }

    /** Opens the client that this command uses for its one call. */
    public MusterAdmin connect() {
        return bootstrap.connect(timeout);
    }

    /** Opens a client that follows who leads what. */
    public MusterClient follow() {
        return bootstrap.follow(timeout);
    }

    /** The options that make another command reach the same cluster, each with a space before it. */
    public String repeated() {
        return bootstrap.repeated();
    }
}
