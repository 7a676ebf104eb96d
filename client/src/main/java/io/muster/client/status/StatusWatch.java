package io.muster.client.status;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.error.MusterException;
import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.NodeList;
import io.muster.rpc.v1.NodeStatus;
import io.muster.rpc.v1.StatusReport;
import io.muster.task.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Looks at a cluster again and again. While no controller answers, it reports that, with the last answer. Not thread-safe. */
public final class StatusWatch {
    private static final long SURVEY_MS_MIN = 2_000;
    /** Each question needs a connection, so a large cluster is asked less often: ten nodes a second. */
    private static final long SURVEY_MS_PER_NODE = 100;

    /** The connections of the survey would delay the first report. */
    private static final Executor AFTER_FIRST_REPORT =
            CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);

    private static final Duration EVIDENCE_WAIT_MAX = Duration.ofMillis(VoterStatus.SILENT_MS + 1_000);

    /** How long {@link #next} waits for the controller, and then for the nodes. */
    private static final Duration PATIENCE = Duration.ofMillis(500);

    private static final Duration EVIDENCE_POLL = Duration.ofMillis(250);

    private final MusterAdmin admin;
    private final StatusReport.Builder known = StatusReport.newBuilder();
    private @Nullable CompletableFuture<NodeList> survey;
    private final OutageWatch outage;
    private @Nullable CompletableFuture<ClusterStatus> question;
    private long askedNs;
    /** Why the last question that has ended got no answer. */
    private @Nullable MusterException lastFailure;

    private boolean hasSurveyed;
    private long surveyDueNs = System.nanoTime();

    public StatusWatch(MusterAdmin admin) {
        this.admin = admin;
        this.outage = new OutageWatch(admin);
    }

    /**
     * Asks the controller and all nodes, and waits for them.
     *
     * @throws MusterException UNAVAILABLE if no node answers
     */
    public StatusReport whole() {
        // The nodes first: one that says that it is ready is then also known to the controller.
        known.clearNodes().addAllNodes(Answers.await(admin.listNodes()).getNodesList());
        MusterException failure = askController();
        if (failure == null && hasUndecidedNodes()) {
            failure = awaitEvidence();
            updateStartedNodes();
        }
        if (failure != null) { // the nodes have answered a whole timeout ago
            outage.update(known, EVIDENCE_WAIT_MAX);
        }
        return judge(failure);
    }

    private boolean hasUndecidedNodes() {
        return !UnreachableNodes.of(known, System.currentTimeMillis())
                .undecided()
                .isEmpty();
    }

    /** Asks the controller until it has heard from each unreachable node, or misses it too. Returns as {@link #askController} does. */
    private @Nullable MusterException awaitEvidence() {
        long deadlineNs = Waits.deadlineNs(EVIDENCE_WAIT_MAX);
        MusterException failure;
        do {
            LockSupport.parkNanos(EVIDENCE_POLL.toNanos());
            failure = askController();
        } while (failure == null
                && hasUndecidedNodes()
                && System.nanoTime() - deadlineNs < 0
                && !Thread.currentThread().isInterrupted());
        return failure;
    }

    /** A node that has restarted during the wait is reachable now, and may not be ready. */
    private void updateStartedNodes() {
        for (NodeStatus now : surveyNodes().join().getNodesList()) {
            for (int i = 0; i < known.getNodesCount(); i++) {
                if (now.getFailure().isEmpty() && known.getNodes(i).getId() == now.getId()) {
                    known.setNodes(i, now);
                }
            }
        }
    }

    /** A report from the controller's reply alone. */
    public static StatusReport withoutNodes(ClusterStatus cluster) {
        return Findings.judge(StatusReport.newBuilder().setCluster(cluster), null, System.currentTimeMillis());
    }

    /**
     * Asks the controller, and returns within about a second once it has an answer or a failure to show. The nodes are asked in the background, so what
     * is said of them is some seconds old, except while the controller does not answer.
     */
    public StatusReport next() {
        if (question == null) {
            question = admin.describeStatus().toCompletableFuture();
            askedNs = System.nanoTime();
        }
        if (!hasSurveyed) {
            hasSurveyed = true;
            survey = endOf(question, Duration.ofSeconds(1)).thenComposeAsync(_ -> surveyNodes(), AFTER_FIRST_REPORT);
        }
        boolean hasNothingToShow = !known.hasCluster() && lastFailure == null;
        endOf(question, PATIENCE).join();
        if (question.isDone() || hasNothingToShow) {
            MusterException failure = take(question);
            question = null;
            if ((failure == null) != (lastFailure == null)) {
                surveyDueNs = System.nanoTime(); // the cached node states predate this change
            }
            lastFailure = failure;
        }
        if (survey == null && System.nanoTime() - surveyDueNs >= 0) {
            survey = surveyNodes();
        }
        if (survey != null && survey.isDone()) {
            known.clearNodes().addAllNodes(survey.join().getNodesList());
            survey = null;
            surveyDueNs = Waits.deadlineNs(
                    Duration.ofMillis(Math.max(SURVEY_MS_MIN, SURVEY_MS_PER_NODE * known.getNodesCount())));
        }
        if (question == null && lastFailure == null) {
            outage.end();
            return judge(null);
        }
        outage.update(known, PATIENCE);
        StatusReport.Builder report = known.clone();
        if (lastFailure == null) {
            long seconds = Math.max(1, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - askedNs));
            report.setPending(
                    "The controller has not answered for " + seconds + " s. The rest is from its last answer.");
        }
        return Findings.judge(report, lastFailure, System.currentTimeMillis());
    }

    private static CompletableFuture<Boolean> endOf(CompletableFuture<?> call, Duration limit) {
        return call.handle((_, _) -> true).completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<NodeList> surveyNodes() {
        return admin.listNodes().toCompletableFuture().exceptionally(nobody -> NodeList.getDefaultInstance());
    }

    /** Returns why it gave no answer; null if it did. */
    private @Nullable MusterException askController() {
        return take(admin.describeStatus());
    }

    private @Nullable MusterException take(CompletionStage<ClusterStatus> answer) {
        try {
            known.setCluster(Answers.await(answer));
            return null;
        } catch (MusterException e) {
            return e;
        }
    }

    private StatusReport judge(@Nullable MusterException failure) {
        return Findings.judge(known.clone(), failure, System.currentTimeMillis());
    }
}
