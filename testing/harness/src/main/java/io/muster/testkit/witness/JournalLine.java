package io.muster.testkit.witness;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of a {@link WitnessJournal}: {@code NODE RESOURCE/PARTITION EPOCH NANOTIME}, and any text after that.
 *
 * @param node the {@code node.id} of the process that acted
 * @param partition the partition for which it acted
 * @param epoch the leader epoch of the ownership
 * @param askedNanos {@link System#nanoTime} just before the call of the guard
 * @param text the line
 */
record JournalLine(int node, WitnessedPartition partition, long epoch, long askedNanos, String text) {
    private static final Pattern FORM =
            Pattern.compile("(\\d{1,9}) ([\\w.-]+)/(\\d{1,9}) (\\d{1,18}) (-?\\d{1,18})(?: .*)?");

    /** @throws IllegalArgumentException if it is no such line; the message quotes it */
    static JournalLine parse(String text) {
        Matcher m = FORM.matcher(text);
        if (!m.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not 'NODE RESOURCE/PARTITION EPOCH NANOTIME'");
        }
        return new JournalLine(
                Integer.parseInt(m.group(1)),
                new WitnessedPartition(m.group(2), 0, Integer.parseInt(m.group(3))),
                Long.parseLong(m.group(4)),
                Long.parseLong(m.group(5)),
                text);
    }

    /** The guard allowed the action at some moment after {@code askedNanos}; a journal does not say when. */
    Beat beat() {
        return new Beat(partition, epoch, 0, askedNanos, askedNanos);
    }
}
