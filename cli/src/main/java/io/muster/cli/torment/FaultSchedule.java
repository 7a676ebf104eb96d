package io.muster.cli.torment;

import io.muster.cli.local.ClusterView;
import io.muster.cli.local.LocalCluster;
import io.muster.cli.local.LocalNode;
import io.muster.cli.output.Narrator;
import io.muster.config.BrokerKeys;
import io.muster.testkit.process.InjectedFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Chooses faults from the seed and runs them one at a time. Used by one thread. */
final class FaultSchedule {
    private static final int HOLD_MIN_MS = 500;
    private static final int HOLD_MAX_MS = 4_000;

    /** Waits while the journal is read. */
    @FunctionalInterface
    interface Sleeper {
        void sleep(long ms) throws InterruptedException;
    }

    private final List<FaultKind> kinds;
    private final LocalCluster cluster;
    private final ClusterView view;
    private final Narrator narrator;
    private final Sleeper sleeper;
    private final Random random;
    private final List<FaultKind> next = new ArrayList<>();

    FaultSchedule(
            TormentSettings settings, LocalCluster cluster, ClusterView view, Narrator narrator, Sleeper sleeper) {
        this.kinds = settings.faults();
        this.cluster = cluster;
        this.view = view;
        this.narrator = narrator;
        this.sleeper = sleeper;
        this.random = new Random(settings.seed());
    }

    /** Injects and reverts the next fault. Every kind runs once before any repeats. */
    FaultKind runNext() throws InterruptedException {
        if (next.isEmpty()) {
            next.addAll(kinds);
            Collections.shuffle(next, random);
        }
        FaultKind kind = next.remove(0);
        // drawn for every kind, so that the next fault does not depend on this one
        LocalNode node = cluster.node(1 + random.nextInt(cluster.nodes().size()));
        long holdMs = random.nextInt(HOLD_MIN_MS, HOLD_MAX_MS);
        switch (kind) {
            case kill -> kill(node, holdMs);
            case controller -> kill(cluster.node(view.controller()), holdMs);
            case pause -> pause(node, cluster.config().get(BrokerKeys.SESSION_TIMEOUT_MS) + holdMs);
            case restart -> restart(node);
            case drain -> drain(node, holdMs);
        }
        return kind;
    }

    private void kill(LocalNode node, long holdMs) throws InterruptedException {
        narrator.say("kill -9 of node " + node.id() + name(node) + "; restarting it in " + holdMs + " ms");
        InjectedFault.kill(List.of(node)).during(() -> sleeper.sleep(holdMs));
    }

    private String name(LocalNode node) {
        return node.id() == view.controller() ? ", the controller" : "";
    }

    private void pause(LocalNode node, long holdMs) throws InterruptedException {
        narrator.say("SIGSTOP to node " + node.id() + name(node) + ", for " + holdMs + " ms");
        InjectedFault.pause(node).during(() -> sleeper.sleep(holdMs));
    }

    private void restart(LocalNode node) throws InterruptedException {
        narrator.say("SIGTERM to node " + node.id() + name(node));
        long limitMs = 2 * cluster.config().get(BrokerKeys.SHUTDOWN_TIMEOUT_MS);
        node.terminate();
        if (!node.awaitExit(Duration.ofMillis(limitMs))) {
            narrator.say("Node " + node.id() + " did not exit within " + limitMs + " ms of SIGTERM; killing it");
            node.kill();
        }
        node.start();
    }

    private void drain(LocalNode node, long holdMs) throws InterruptedException {
        narrator.say("Maintenance of node " + node.id() + " for " + holdMs + " ms: moving its leaderships");
        view.maintain(node.id(), holdMs);
        sleeper.sleep(holdMs);
    }
}
