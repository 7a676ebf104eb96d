package io.muster.it.crash;

import io.muster.it.lab.JournalledDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A program that takes a {@link FragileQuorum} through the phases in which a voter changes its files, and restarts voters that fail. It writes
 * the phase and the last acknowledged offset into files beside theirs, so that a journal has them in order. Not thread-safe.
 */
final class EventfulLife {
    static final Path PHASE = Path.of("phase");
    static final Path ACKNOWLEDGED = Path.of("acknowledged");

    private static final int ELECTIONS = 3;

    private final Path root;
    private final FragileQuorum quorum;
    private int round;

    private EventfulLife(Path root, int[] ports) {
        this.root = root;
        this.quorum = new FragileQuorum(root, ports, offset -> note(ACKNOWLEDGED, Long.toString(offset)));
        quorum.restartFailedVoters();
    }

    /** @param args the directory for all files, and the ports */
    public static void main(String[] args) {
        try {
            new EventfulLife(Path.of(args[0]), FragileQuorum.ports(args)).live();
            System.exit(0);
        } catch (Exception | AssertionError e) {
            System.out.println(e);
            Runtime.getRuntime().halt(1);
        }
    }

    private void live() throws Exception {
        Path anyVoter = root.resolve("node-");
        begin("founding", anyVoter);
        quorum.start(FragileQuorum.VOTERS);
        quorum.append(1);
        electRepeatedly();
        begin("writes", anyVoter);
        quorum.append(130);
        quorum.awaitTheSame();

        returnAfterLeading("truncation", 8);
        returnAfterLeading("snapshot", 130);

        Path volume = root.resolve("volume");
        int follower = quorum.follower();
        endFaults();
        quorum.stop(follower);
        Files.move(quorum.directory(follower), volume);
        restart("blank disk", follower);
        endFaults();
        quorum.stop(follower);
        Files.move(quorum.directory(follower), root.resolve("discarded"));
        Files.move(volume, quorum.directory(follower));
        restart("replaced disk", follower);

        begin("restart", anyVoter);
        quorum.stopAll();
        quorum.goOn(FragileQuorum.VOTERS);
        endFaults();
        quorum.goOn(FragileQuorum.VOTERS);
    }

    /** A write of the term ends at its first error, so each of its operations needs an election of its own to fail in. */
    private void electRepeatedly() throws Exception {
        begin("new terms", quorum.termFile(1));
        for (int i = 0; i < ELECTIONS; i++) {
            quorum.goOn(FragileQuorum.VOTERS);
        }
        quorum.start(FragileQuorum.VOTERS);
    }

    /** The leader stops with entries that no other voter has, and returns after so many changes. */
    private void returnAfterLeading(String phase, int changes) throws Exception {
        note(PHASE, "election");
        endFaults();
        int former = quorum.strandLeader();
        List<Integer> others =
                FragileQuorum.VOTERS.stream().filter(id -> id != former).toList();
        quorum.start(others);
        quorum.append(changes);
        restart(phase, former);
    }

    private void restart(String phase, int voter) throws Exception {
        begin(phase, quorum.directory(voter));
        quorum.start(List.of(voter));
        quorum.append(2);
        quorum.awaitTheSame();
    }

    private void begin(String phase, Path failing) throws IOException {
        System.err.println("phase: " + phase);
        note(PHASE, phase);
        JournalledDisk.failEachKindOnce(++round, failing);
    }

    private void endFaults() throws IOException {
        JournalledDisk.failEachKindOnce(++round, root.resolve("nothing"));
    }

    private void note(Path file, String text) {
        try {
            Files.writeString(root.resolve(file), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
