package io.muster.cli.command;

import io.muster.rpc.v1.ChangeOptions;
import io.muster.text.OneLine;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options shared by all commands that change the cluster. */
public final class ChangeArguments {
    static final String DRY_RUN = "--dry-run";

    private static final int ACTOR_CHARS_MAX = 100;

    @Option(names = DRY_RUN, description = "Show the result without applying it.")
    private boolean dryRun;

    @Option(
            names = "--request-id",
            paramLabel = "ID",
            description =
                    "Makes a change safe to retry. If a change with this id was already applied, its original result is "
                            + "returned. A different change with the same id is rejected. Default: a new id, which is printed if the "
                            + "outcome is unknown.")
    private @Nullable String requestId;

    @Option(
            names = "--expected-offset",
            paramLabel = "OFFSET",
            description = "Apply the change only if the metadata log is still exactly at this offset.")
    private long expectedOffset;

    /** True if nothing is to be changed. */
    public boolean isDryRun() {
        return dryRun;
    }

    /** Leaves the request id empty if none was given; the client then generates one. */
    public ChangeOptions toOptions() {
        return ChangeOptions.newBuilder()
                .setRequestId(requestId == null ? "" : requestId)
                .setDryRun(dryRun)
                .setExpectedOffset(expectedOffset)
                .setActor(OneLine.of(System.getProperty("user.name", "unknown"), ACTOR_CHARS_MAX))
                .build();
    }
}
