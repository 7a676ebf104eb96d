package io.muster.it.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Ownership;
import io.muster.client.Answers;
import io.muster.client.status.StatusWatch;
import io.muster.rpc.v1.DescribeBalanceReply;
import io.muster.rpc.v1.DescribeBalanceRequest;
import io.muster.rpc.v1.StatusReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/** One event in a new cluster, and the checks that all cells share. A problem begins with the name of its application, or with {@link #ALL}. */
final class Trial {
    static final String ALL = "all";

    private final Cluster cluster;
    private final List<String> problems = new ArrayList<>();

    private Trial(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Takes an event, a directory, and the file for the problems. */
    public static void main(String[] args) throws IOException {
        Event event = Event.valueOf(args[0]);
        Path dir = Path.of(args[1]);
        Files.write(Path.of(args[2]), run(event, dir, Applications.of(event, dir)));
        System.exit(0);
    }

    static List<String> run(Event event, Path dir, List<Application> applications) {
        try (Cluster cluster = new Cluster(dir, event.voters(), applications)) {
            Trial trial = new Trial(cluster);
            try {
                trial.play(event);
            } catch (RuntimeException | AssertionError e) {
                cluster.failures.add("the event did not complete: " + e);
            }
            cluster.failures.forEach(failure -> trial.problems.add(ALL + ": " + failure));
            return trial.problems;
        }
    }

    private void play(Event event) {
        cluster.start(1, 2, 3);
        awaitRest();
        assertThat(problems).as("before the event").isEmpty();
        Map<Application, Map<Integer, Ownership>> before = owners();
        cluster.applications.forEach(application -> application.ledger.disturbances.clear());

        Runnable undo = event.happen(cluster);
        eventually(event.promises(Event.Kind.BALANCING) ? this::unevenness : Trial::unserved);
        if (event.changesResources()) {
            check(application -> harms(application, Measure.OVERLAPS));
            return;
        }
        if (event == Event.BUSY_JVM) {
            check(application ->
                    unless(application.ledger.owners().equals(before.get(application)), "an ownership has ended"));
        }
        if (event.promises(Event.Kind.ONE_NODE)) {
            check(application -> disturbances(application, before.getOrDefault(application, Map.of())));
        }
        if (event.promises(Event.Kind.BALANCING)) {
            check(application -> harms(application, Measure.FAILED_REQUESTS, Measure.RELEASED_UNDER_ACTIONS));
        }

        Map<Application, Map<Integer, Ownership>> healthy = event.onlyRebalances() ? before : owners();
        undo.run();
        awaitRest();
        check(application -> takenElections(application, healthy.getOrDefault(application, Map.of())));
        if (event.promises(Event.Kind.ONE_OWNER)) {
            check(application -> harms(application, Measure.OVERLAPS));
        }
        if (event.promises(Event.Kind.NODE_BY_NODE)) {
            check(application -> harms(application, Measure.REPEATED_WORK));
            check(application -> application.hasOnlyShortActions()
                    ? harms(application, Measure.RELEASED_UNDER_ACTIONS)
                    : Stream.empty());
        }
        // A partition that is changing hands has no owner to read from. A lost write never returns.
        eventually(application -> unless(application.lostWrites() == 0, "acknowledged writes are lost"));
        cluster.applications.forEach(application -> application.finish(cluster.admin));
    }

    private Map<Application, Map<Integer, Ownership>> owners() {
        return cluster.applications.stream().collect(Collectors.toMap(each -> each, each -> each.ledger.owners()));
    }

    /** Neither balancing nor a node that joins or returns may end these ownerships. */
    static Stream<String> takenElections(Application application, Map<Integer, Ownership> healthy) {
        return healthy.values().stream()
                .filter(owner -> application.isElection() && !owner.isValid())
                .map(owner -> "the election was taken from its healthy owner, node " + owner.nodeId());
    }

    /** Waits until the cluster is even and healthy, and every application has acknowledged another write. */
    private void awaitRest() {
        Map<Application, Long> written =
                cluster.applications.stream().collect(Collectors.toMap(each -> each, Application::acknowledgedWrites));
        eventually(application -> Stream.of(
                        unevenness(application),
                        refusals(application),
                        unless(
                                application.hasWrittenMoreThan(written.getOrDefault(application, 0L)),
                                "it writes nothing"))
                .flatMap(each -> each));
        if (problems.isEmpty()) {
            StatusWatch status = new StatusWatch(cluster.admin);
            await().atMost(Cluster.TIMEOUT).untilAsserted(() -> {
                cluster.applications.forEach(application -> application.assertShown(cluster.admin));
                DescribeBalanceReply balance =
                        Answers.await(cluster.admin.describeBalance(DescribeBalanceRequest.getDefaultInstance()));
                assertThat(balance.getMoving() + balance.getNotPreferred() + balance.getNextChanges())
                        .as("%s", balance)
                        .isZero();
                StatusReport report = status.whole();
                assertThat(report.getHealth())
                        .as("%s", report.getFindingsList())
                        .hasToString("HEALTHY");
            });
        }
    }

    private Stream<String> refusals(Application application) {
        return cluster.nodes().stream()
                .flatMap(node -> node.muster().health().warnings().stream())
                .filter(warning -> warning.startsWith("resource " + application.name + ":"));
    }

    private static Stream<String> unserved(Application application) {
        return unless(
                application.isServed(), "only " + application.ledger.owners().keySet() + " are served");
    }

    private Stream<String> unevenness(Application application) {
        return Stream.concat(
                unserved(application),
                unless(cluster.isEven(application), "the nodes lead " + cluster.leaderships(application)));
    }

    private static Stream<String> harms(Application application, Measure... kinds) {
        return application.ledger.harms(kinds).stream();
    }

    private static Stream<String> disturbances(Application application, Map<Integer, Ownership> before) {
        return application.ledger.owners().values().stream().flatMap(now -> {
            Ownership earlier = before.get(now.partition().number());
            if (earlier == null || earlier.nodeId() != now.nodeId()) {
                return Stream.empty();
            }
            String what = now.equals(earlier) ? application.ledger.disturbances.get(now) : "it was released";
            return unless(what == null, now.partition() + " stayed on its node, but " + what);
        });
    }

    private static Stream<String> unless(boolean holds, String problem) {
        return holds ? Stream.empty() : Stream.of(problem);
    }

    private void check(Function<Application, Stream<String>> find) {
        cluster.applications.forEach(application ->
                find.apply(application).forEach(problem -> problems.add(application.name + ": " + problem)));
    }

    private void eventually(Function<Application, Stream<String>> find) {
        try {
            await().atMost(Cluster.TIMEOUT)
                    .until(() -> cluster.applications.stream()
                            .flatMap(find)
                            .findAny()
                            .isEmpty());
        } catch (ConditionTimeoutException e) {
            check(find);
        }
    }
}
