package io.muster.cli.output;

import picocli.CommandLine.Option;

/** The {@code -o} option. */
public final class OutputOption {
    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "table or json; for lists also wide (more columns) or name. Default: ${DEFAULT-VALUE}.")
    private OutputFormat format = OutputFormat.table;

    public OutputFormat format() {
        return format;
    }

    public boolean isJson() {
        return format == OutputFormat.json;
    }
}
