package io.muster.cli.command;

import picocli.CommandLine.Option;

/** Why an operator changes something. */
public final class ReasonArgument {
    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            defaultValue = "",
            description = "The reason, recorded in the cluster's history.")
    private String text = "";

    public String text() {
        return text;
    }
}
