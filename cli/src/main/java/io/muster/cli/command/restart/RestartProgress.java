package io.muster.cli.command.restart;

import io.muster.cli.output.Times;
import io.muster.client.restart.RestartListener;
import io.muster.client.restart.RestartStep;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints how a rolling restart goes on: a line for each step, and what it waits for when that takes a while. Not thread-safe. */
final class RestartProgress implements RestartListener {
    private static final long QUIET_NS = 5_000_000_000L;

    private final PrintWriter out;
    private @Nullable RestartStep step;
    private String last = "";
    private long lastNs;
    private long beganNs;

    RestartProgress(PrintWriter out) {
        this.out = out;
    }

    @Override
    public void onProgress(RestartStep now, List<Integer> brokers, String waitsFor) {
        if (now == RestartStep.WAIT_TO_STOP && now != step) {
            beganNs = System.nanoTime();
        }
        boolean begins = waitsFor.isEmpty();
        step = now;
        if (begins) {
            lastNs = System.nanoTime();
            last = "";
            say(brokers, sentence(now));
        } else if (!waitsFor.equals(last) && System.nanoTime() - lastNs >= (last.isEmpty() ? QUIET_NS / 5 : QUIET_NS)) {
            lastNs = System.nanoTime();
            last = waitsFor;
            if (now == RestartStep.WAIT_TO_STOP) {
                say(brokers, "cannot stop yet: " + waitsFor);
            } else {
                print("  waiting: " + waitsFor);
            }
        }
    }

    private String sentence(RestartStep now) {
        return switch (now) {
            case WAIT_TO_STOP -> "";
            case HAND_OVER -> "handing over leaderships";
            case RESTART -> "restarting";
            case WAIT_FOR_RETURN -> "";
            case TAKE_BACK -> "rejoined; restoring leaderships";
            case DONE -> "done in " + Times.age(0, (System.nanoTime() - beganNs) / 1_000_000);
        };
    }

    private void say(List<Integer> brokers, String text) {
        if (!text.isEmpty()) {
            print((brokers.size() == 1 ? "Broker " : "Brokers ")
                    + brokers.stream().map(String::valueOf).collect(Collectors.joining(", ")) + ": " + text);
        }
    }

    private void print(String line) {
        out.println(line);
        out.flush();
    }
}
