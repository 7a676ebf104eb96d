package io.muster.it.faults;

import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.StoreNode;
import io.muster.it.store.StoreFiles;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.rpc.v1.ListBrokersRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Faults that come from files and from how a process ends: what a cloned machine, a restored volume, a rolled out config file and
 * a host program do to a node. Used by the nemesis's lane of processes.
 */
final class DirectoryFaults {
    /** A session timeout below and one above that of the others, both legal. */
    private static final List<String> OTHER_SESSIONS_MS = List.of("2600", "8000");

    private static final String SESSION_KEY = "broker.session.timeout.ms";
    /** After it listens, until a copy was refused; longer than a session, which it may wait for. */
    private static final long COPY_MS = 15_000;

    private static final long REFUSED_MS_MAX = 60_000;
    private static final long STEP_MS = 100;

    static final String VOTERS = "controller.quorum.voters=";

    private final ProcessCluster cluster;
    private final Nemesis nemesis;
    private final StoreFiles store;
    private int copies;

    DirectoryFaults(ProcessCluster cluster, Nemesis nemesis, StoreFiles store) {
        this.store = store;
        this.cluster = cluster;
        this.nemesis = nemesis;
    }

    /**
     * The second process has the same node id and directory id, and a port of its own. The first must go on as if nothing was, unless it
     * is cut off for so long that the second takes its place, as after a restart. Both use the same files of the store.
     */
    void copy(NodeProcess node, int holdMs) {
        nemesis.expectAlive(node);
        NodeProcess twin = cluster.twin(node, "copy-" + ++copies);
        nemesis.note("the directory of node " + node.id() + ", which runs, is copied and started as "
                + twin.dir().getFileName());
        copyTree(node.dir(), twin.dir());
        twin.startInside(StoreNode.class);
        nemesis.awaitListening(twin);
        boolean unused = waitFor(() -> !twin.isAlive(), COPY_MS + holdMs);
        nemesis.note(twin.dir().getFileName() + (twin.isAlive() ? " is killed" : " ended by itself"));
        twin.destroy();
        if (isRegistered(twin)) {
            nemesis.note(twin.dir().getFileName() + " had taken the place of node " + node.id() + ", which restarts");
            node.kill();
            // The copy has used the next start number. A real start might be killed before it has counted itself.
            try (StorageDirectory storage = StorageDirectory.open(node.dir(), node.id())) {
                storage.countStart();
            }
            node.start();
            nemesis.awaitListening(node);
        }
        deleteTree(twin.dir());
    }

    /** Asks the controller, because the process may have been killed before it received the reply. */
    private boolean isRegistered(NodeProcess process) {
        return cluster
                .controller(stub -> stub.listBrokers(
                        ListBrokersRequest.newBuilder().setStrict(true).build()))
                .getBrokersList()
                .stream()
                .anyMatch(broker ->
                        broker.getId() == process.id() && broker.getEndpoint().endsWith(":" + process.rpcPort()));
    }

    /**
     * The older directory must be refused: the voter may have forgotten a vote, or what it acknowledged. Only a voter that took part
     * after the copy was made has anything to forget.
     */
    void putBack(NodeProcess node, int holdMs) {
        nemesis.expectAlive(node);
        Path older = node.dir().resolveSibling("older-" + node.id());
        Path newest = node.dir().resolveSibling("newest-" + node.id());
        nemesis.note("the directory of voter " + node.id() + " is copied while it is down, and it goes on");
        node.stop();
        copyTree(node.dir(), older);
        boolean tookPart = takesPartAgain(node, () -> node.start());
        nemesis.rest(holdMs);
        nemesis.expectAlive(node);
        if (!tookPart) {
            nemesis.note("voter " + node.id() + " has not taken part since, so it keeps its directory");
            deleteTree(older);
            return;
        }
        node.stop();
        move(node.dir(), newest);
        move(older, node.dir());
        nemesis.note("voter " + node.id() + " starts on the older copy");
        if (takesPartAgain(node, () -> node.start())) {
            nemesis.surprise("voter " + node.id() + " took part with an older copy of its directory\n" + node.tail());
            deleteTree(newest);
            return;
        }
        // it has ended, or waits for voters that cannot answer now
        node.destroy();
        nemesis.note("voter " + node.id() + " starts on its newest directory");
        deleteTree(node.dir());
        move(newest, node.dir());
        node.start();
        nemesis.awaitListening(node);
    }

    /** The empty one rejoins by itself. Until that change is complete, no other disk may be lost. */
    void loseDisk(NodeProcess node) {
        nemesis.expectAlive(node);
        nemesis.note("the disk of voter " + node.id() + " is lost, and an empty one takes its place");
        node.kill();
        emptyDisk(node);
        node.start();
    }

    /** Starts a stopped node without its log and its partition data, to wait until it is added. */
    void startAsStandby(NodeProcess node) {
        emptyDisk(node);
        configure(node, List.of(VOTERS), "");
        node.start();
    }

    private void emptyDisk(NodeProcess node) {
        deleteTree(node.dir());
        store.loseDisk(node.id());
        cluster.format(node);
    }

    /** True if the voter says that it takes part after {@code start}, before it ends or the time is up. */
    private boolean takesPartAgain(NodeProcess node, Runnable start) {
        long before = timesInQuorum(node);
        start.run();
        boolean unused = waitFor(() -> !node.isAlive() || timesInQuorum(node) > before, REFUSED_MS_MAX);
        return timesInQuorum(node) > before;
    }

    /** How often the node's log says that its voter takes part. */
    private static long timesInQuorum(NodeProcess node) {
        return node.output()
                .lines()
                .filter(line -> line.contains(NodeProcess.JOINED_QUORUM))
                .count();
    }

    /** As in the middle of a rollout that nobody finishes for a while. */
    void differ(NodeProcess node, Random random, int holdMs) {
        nemesis.expectAlive(node);
        String ms = OTHER_SESSIONS_MS.get(random.nextInt(OTHER_SESSIONS_MS.size()));
        nemesis.note("voter " + node.id() + " restarts with " + SESSION_KEY + "=" + ms + " for " + holdMs + " ms");
        restartWith(node, ms);
        nemesis.rest(holdMs);
        nemesis.note("voter " + node.id() + " restarts with the settings of the others");
        restartWith(node, null);
    }

    private void restartWith(NodeProcess node, @Nullable String sessionMs) {
        nemesis.expectAlive(node);
        node.stop();
        configure(node, List.of(SESSION_KEY + "="), sessionMs == null ? "" : SESSION_KEY + "=" + sessionMs + "\n");
        node.start();
        nemesis.awaitListening(node);
    }

    /** Removes the lines of a config file that begin so, and adds others. */
    static void configure(NodeProcess node, List<String> removed, String added) {
        try {
            List<String> lines = Files.readAllLines(node.config()).stream()
                    .filter(line -> removed.stream().noneMatch(line::startsWith))
                    .toList();
            ProcessCluster.write(node.config(), String.join("\n", lines) + "\n" + added);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs the node inside another program for a while, which then closes it badly. */
    void closeInterrupted(NodeProcess node, int holdMs) {
        nemesis.expectAlive(node);
        nemesis.note("node " + node.id() + " restarts inside a program that closes it on an interrupted thread");
        node.stop();
        node.startInside(InterruptedClose.class);
        nemesis.awaitListening(node);
        nemesis.rest(holdMs);
        nemesis.expectAlive(node);
        nemesis.note("node " + node.id() + " is closed on an interrupted thread");
        node.stop();
        node.start();
        nemesis.awaitListening(node);
    }

    /** False if the time was up, or the run ended, first. */
    private boolean waitFor(BooleanSupplier condition, long limitMs) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean() && System.nanoTime() - began < TimeUnit.MILLISECONDS.toNanos(limitMs)) {
            if (nemesis.rest(STEP_MS)) {
                return false;
            }
        }
        return condition.getAsBoolean();
    }

    private static void copyTree(Path from, Path to) {
        run("cp", "-a", from.toString(), to.toString());
    }

    private static void deleteTree(Path dir) {
        run("rm", "-rf", dir.toString());
    }

    private static void move(Path from, Path to) {
        try {
            Files.move(from, to);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A file that vanishes while a living directory is copied is no error. */
    private static void run(String... command) {
        try {
            new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
