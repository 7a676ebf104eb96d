package io.muster.it;

import java.util.List;
import java.util.regex.Pattern;

/** What the processes of {@code SavingBroker} have printed: the acknowledged saves, and the checkpoint with which each ownership began. */
public record SavedCheckpoints(List<Count> saved, List<Count> resumed) {
    public record Count(int partition, long epoch, long value) {}

    public static SavedCheckpoints of(String output) {
        return new SavedCheckpoints(counts("saved", output), counts("resumed", output));
    }

    /** The ownerships that began with less than had been acknowledged to an earlier one. */
    public List<Count> resumedBehind() {
        return resumed.stream()
                .filter(start -> saved.stream()
                        .anyMatch(save -> save.partition == start.partition
                                && save.epoch < start.epoch
                                && save.value > start.value))
                .toList();
    }

    private static List<Count> counts(String event, String output) {
        return Pattern.compile("checkpoint " + event + " (\\d+) (\\d+) (\\d+)\n")
                .matcher(output)
                .results()
                .map(line -> new Count(
                        Integer.parseInt(line.group(1)), Long.parseLong(line.group(2)), Long.parseLong(line.group(3))))
                .toList();
    }
}
