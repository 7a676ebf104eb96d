package io.muster.cli.command.restart;

import io.muster.cli.output.ExitCodes;
import io.muster.client.restart.BrokerRestarter;
import io.muster.client.restart.RestartPlan;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.text.Lengths;
import io.muster.text.OneLine;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Restarts a broker with the operator's command, whose output goes where that of this process goes. Stateless. */
final class RestartShell implements BrokerRestarter {
    /** Not <code>${id}</code>, which is a variable of the shell. */
    private static final Pattern PLACE = Pattern.compile("(?<!\\$)\\{(id|host|rack)}");
    /** What means the same to a shell inside and outside of quotes, and is no option of a command. */
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.:%/@+=-]*|::[A-Fa-f0-9:.]*");

    /** Ctrl-C reaches the command too, which may end before this thread is interrupted. */
    private static final long INTERRUPT_MS = 500;

    private final String template;

    /** @throws MusterException INVALID_ARGUMENT if the command does not fit a broker of the plan */
    RestartShell(String template, RestartPlan plan) {
        this.template = template;
        List<BrokerInfo> brokers = plan.batches().stream().flatMap(List::stream).toList();
        if (brokers.size() > 1 && !PLACE.matcher(template).find()) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The command of --exec would do the same for each broker: name the broker in it with {id} or {host}.");
        }
        brokers.forEach(this::commandFor);
    }

    /** The command for one broker. */
    String commandFor(BrokerInfo broker) {
        return PLACE.matcher(template).replaceAll(place -> {
            String value = switch (place.group(1)) {
                case "id" -> String.valueOf(broker.getId());
                case "host" -> RestartTable.host(broker);
                default -> broker.getRack();
            };
            if (!PLAIN.matcher(value).matches()) {
                throw new MusterException(
                        ErrorCode.INVALID_ARGUMENT,
                        "The " + place.group(1) + " of broker " + broker.getId() + " is '" + OneLine.of(value)
                                + "', which is not safe in a shell command: use {id} in --exec instead.");
            }
            return Matcher.quoteReplacement(value);
        });
    }

    @Override
    public void restart(BrokerInfo broker, Duration limit) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("sh", "-c", commandFor(broker))
                .inheritIO()
                .redirectInput(new File("/dev/null"))
                .start();
        try {
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(
                        "the command was still running after " + Lengths.words(Duration.ofSeconds(limit.toSeconds())));
            }
        } finally {
            process.destroy();
        }
        if (process.exitValue() == ExitCodes.INTERRUPTED) {
            Thread.sleep(INTERRUPT_MS);
        }
        if (process.exitValue() != 0) {
            throw new IOException("the command failed with exit code " + process.exitValue());
        }
    }
}
