package io.muster.cli.torment;

import io.muster.cli.local.ClusterView;
import io.muster.cli.local.LocalCluster;
import io.muster.cli.local.LocalNode;
import io.muster.cli.local.LocalPlan;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Narrator;
import io.muster.config.ControllerKeys;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.testkit.witness.JournalGap;
import io.muster.testkit.witness.StaleEffect;
import io.muster.testkit.witness.WitnessJournal;
import io.muster.text.Lengths;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** Runs a torment from start to finish. Used by one thread. */
final class Torment {
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(90);
    private static final long POLL_MS = 100;
    private static final int LOG_LINES = 15;
    /** Further proofs are only counted. */
    private static final int MAX_SHOWN = 3;
    /** What means the same to a shell inside and outside of quotes. */
    private static final Pattern PLAIN_PATH = Pattern.compile("[A-Za-z0-9_./:@%+=-]+");

    private final TormentSettings settings;
    private final Narrator narrator;
    private final TormentReport report;
    private int shown;

    Torment(TormentSettings settings, Narrator narrator) {
        this.settings = settings;
        this.narrator = narrator;
        this.report = new TormentReport(settings);
    }

    /**
     * Runs it. An interrupt ends it with the results so far.
     *
     * @return the exit code
     * @throws MusterException if the program does not run as it should
     */
    int run() throws InterruptedException {
        try (WitnessJournal journal = WitnessJournal.open(settings.journal(), settings.isFenced())) {
            LocalCluster cluster = LocalCluster.prepare(plan());
            int code = ExitCodes.FAILED;
            try (ClusterView view = new ClusterView(
                    cluster.access(),
                    cluster.nodes().stream().map(LocalNode::listener).toList())) {
                code = run(cluster, view, journal);
                return code;
            } finally {
                if (cluster.end(code == ExitCodes.OK)) {
                    narrator.say("All nodes are stopped; their logs are kept in " + cluster.dir() + " (node-*.log)");
                }
            }
        }
    }

    private LocalPlan plan() {
        Map<String, String> lines = new HashMap<>();
        // a broker that is lost again and again waits ever longer, and here that only takes time
        lines.put(ControllerKeys.FLAP_WAIT_MS.name(), "500");
        lines.put(ControllerKeys.FLAP_WAIT_MAX_MS.name(), "4000");
        // a node that is killed just as it begins to lead does not get those partitions back within this window
        lines.put(ControllerKeys.PARKING_WINDOW_MS.name(), "10000");
        lines.putAll(settings.settings());
        return new LocalPlan(
                "torment", settings.dir(), settings.nodes(), node -> "127.0.0.1", lines, this::command, true, false);
    }

    private List<String> command(int node, Path config) {
        if (!PLAIN_PATH.matcher(config.toString()).matches()) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The path " + config + " is not safe in a shell command: choose another directory with --dir.");
        }
        return List.of(
                "env",
                "TORMENT_NODE=" + node,
                "TORMENT_JOURNAL=" + settings.journal(),
                "sh",
                "-c",
                settings.command().replace(TormentSettings.CONFIG, config.toString()));
    }

    private int run(LocalCluster cluster, ClusterView view, WitnessJournal journal) throws InterruptedException {
        narrator.say("Starting " + settings.nodes() + " nodes; their logs are in " + cluster.dir());
        cluster.start();
        if (!await(START_LIMIT, cluster, journal, () -> areUnfenced(cluster, view, 0))) {
            throw neverJoined(cluster, view);
        }
        int partitions = settings.spec().partitions();
        long createdNanos = System.nanoTime();
        view.ensure(settings.resource(), settings.spec());
        if (!await(START_LIMIT, cluster, journal, () -> isServed(journal, createdNanos))) {
            throw neverActed(cluster, view, journal, createdNanos);
        }
        narrator.say("Each of the " + partitions + " partitions of '" + settings.resource()
                + "' has an active owner; injecting faults for " + Lengths.words(settings.duration()) + ", seed "
                + settings.seed());
        boolean interrupted = false;
        try {
            torment(cluster, view, journal);
        } catch (InterruptedException e) {
            narrator.say("Interrupted; these are the results so far");
            interrupted = true;
        } catch (MusterException e) {
            report.problem(String.valueOf(e.getMessage()));
        }
        int code = report.print(journal.totals(), narrator);
        return interrupted && code == ExitCodes.OK ? ExitCodes.INTERRUPTED : code;
    }

    private void torment(LocalCluster cluster, ClusterView view, WitnessJournal journal) throws InterruptedException {
        FaultSchedule faults = new FaultSchedule(settings, cluster, view, narrator, ms -> rest(ms, journal));
        long endNanos = System.nanoTime() + settings.duration().toNanos();
        int leaders = settings.spec().partitions() >= settings.nodes() ? 1 : 0;
        // A pass must not vouch for a kind of fault that was never injected.
        for (int done = 0; done < settings.faults().size() || System.nanoTime() - endNanos < 0; done++) {
            journal.takeLongestGap();
            FaultKind kind = faults.runNext();
            long repairedNanos = System.nanoTime();
            boolean recovered = await(
                    RECOVERY_LIMIT,
                    cluster,
                    journal,
                    () -> isServed(journal, repairedNanos)
                            && areUnfenced(cluster, view, leaders)
                            // a broker can lead before its voter runs, and one more fault would then cost the majority
                            && view.haveAllVotersAnsweredSince(repairedNanos));
            Optional<JournalGap> gap = journal.takeLongestGap();
            report.add(kind, gap.map(JournalGap::nanos).orElse(0L) / 1_000_000);
            gap.filter(report::isTooLong).ifPresent(this::showGap);
            if (!recovered) {
                report.problem(Lengths.words(RECOVERY_LIMIT) + " after the last fault, "
                        + journal.servedSince(settings.resource(), repairedNanos) + " of "
                        + settings.spec().partitions() + " partitions had an active owner, and "
                        + unfenced(cluster, view, leaders) + " of " + settings.nodes() + " nodes led partitions"
                        + (view.haveAllVotersAnsweredSince(repairedNanos)
                                ? ""
                                : "; a voter had not rejoined the quorum"));
                return;
            }
        }
    }

    private boolean isServed(WitnessJournal journal, long sinceNanos) {
        return journal.servedSince(settings.resource(), sinceNanos)
                >= settings.spec().partitions();
    }

    private static boolean areUnfenced(LocalCluster cluster, ClusterView view, int leaders) {
        return unfenced(cluster, view, leaders) == cluster.nodes().size();
    }

    private static long unfenced(LocalCluster cluster, ClusterView view, int leaders) {
        return cluster.nodes().stream()
                .filter(node -> view.isUnfenced(node.id(), leaders))
                .count();
    }

    /** Waits for the condition; false if the time runs out. Fails at once if a node has ended by itself. */
    private boolean await(Duration limit, LocalCluster cluster, WitnessJournal journal, BooleanSupplier condition)
            throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        do {
            rest(POLL_MS, journal);
            for (LocalNode node : cluster.nodes()) {
                if (!node.isAlive()) {
                    showLog(node);
                    node.checkAlive();
                }
            }
            if (condition.getAsBoolean()) {
                return true;
            }
        } while (System.nanoTime() - deadline < 0);
        return false;
    }

    /** Waits, and reports at once what the journal proves meanwhile. */
    private void rest(long ms, WitnessJournal journal) throws InterruptedException {
        long endNanos = System.nanoTime() + ms * 1_000_000;
        do {
            Thread.sleep(Math.min(ms, POLL_MS));
            journal.read().forEach(this::show);
        } while (System.nanoTime() - endNanos < 0);
    }

    private void show(StaleEffect stale) {
        if (shown++ < MAX_SHOWN) {
            narrator.say("TWO OWNERS of " + stale.sentence());
            narrator.detail(stale.owner());
            narrator.detail(stale.former());
        }
    }

    private void showGap(JournalGap gap) {
        report.problem("No effect on " + gap.partition() + " for " + gap.nanos() / 1_000_000 + " ms, longer than "
                + Lengths.words(settings.gapMax()) + " (--gap-max), between '" + gap.before() + "' and '" + gap.after()
                + "'");
    }

    private void showLog(LocalNode node) {
        narrator.say("Last lines of " + node.log() + ":");
        node.lastLines(LOG_LINES).forEach(narrator::detail);
    }

    private MusterException neverJoined(LocalCluster cluster, ClusterView view) {
        LocalNode node = cluster.nodes().stream()
                .filter(each -> !view.isUnfenced(each.id(), 0))
                .findFirst()
                .orElse(cluster.node(1));
        showLog(node);
        return new MusterException(
                ErrorCode.FAILED_PRECONDITION,
                "Node " + node.id() + " is running, but has not joined the cluster after " + Lengths.words(START_LIMIT)
                        + ": the program must pass the file given as " + TormentSettings.CONFIG
                        + " to Muster.builder.");
    }

    private MusterException neverActed(
            LocalCluster cluster, ClusterView view, WitnessJournal journal, long sinceNanos) {
        long led = view.partitions().stream().filter(p -> p.getLeader() > 0).count();
        int partitions = settings.spec().partitions();
        if (led < partitions) {
            showLog(cluster.node(1));
        }
        return new MusterException(
                ErrorCode.FAILED_PRECONDITION,
                journal.servedSince(settings.resource(), sinceNanos) + " of " + partitions
                        + " partitions have a line in the journal " + settings.journal() + " after "
                        + Lengths.words(START_LIMIT) + ", and " + led
                        + " have a leader. The program must append a line for each effect, and each partition must have"
                        + " one every few seconds: see docs/testkit.md.");
    }
}
