package io.muster.it.matrix.compare;

import io.muster.it.EarlierVersion;
import io.muster.it.matrix.Experiment;
import io.muster.it.matrix.compare.Comparison.Verdict;
import io.muster.metadata.storage.FileTree;
import io.muster.task.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The program behind {@code .ci/compare-releases}, whose header describes the arguments. It runs in the directory of the module. */
@Command(name = ".ci/compare-releases")
public final class CompareReleases implements Callable<Integer> {
    private static final int WORSE = 1;
    private static final int NOT_COMPARED = 2;

    /** Lets each experiment queue for the machine before the next one. */
    private static final long QUEUE_GAP_MS = 50;

    private static final Path WORK = Path.of("target", "compare-releases");
    private static final EarlierVersion RELEASE = EarlierVersion.last();
    private static final String NAME = RELEASE.commit().substring(0, 8);

    @Parameters(paramLabel = "CELL")
    List<String> cells = new ArrayList<>();

    private final Machine machine = new Machine();

    public static void main(String[] args) {
        CommandLine command = new CommandLine(new CompareReleases());
        command.setExecutionExceptionHandler((e, line, parsed) -> {
            System.err.println(e instanceof IllegalArgumentException ? e.getMessage() : e.toString());
            return NOT_COMPARED;
        });
        System.exit(command.execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Experiment> experiments = select(cells);
        Accepted accepted = Accepted.read(Path.of(Accepted.FILE), RELEASE.commit());
        FileTree.delete(Files.createDirectories(WORK));
        Comparison comparison = new Comparison(lastRelease(), thisBuild(), accepted);

        Map<Experiment, CompletableFuture<Verdict>> verdicts = new LinkedHashMap<>();
        for (Experiment each : experiments) {
            Executor thread = task -> Threads.daemon(each.name(), task).start();
            verdicts.put(each, CompletableFuture.supplyAsync(() -> comparison.judge(each, rows(each)), thread));
            Thread.sleep(QUEUE_GAP_MS);
        }
        int exit = 0;
        for (Map.Entry<Experiment, CompletableFuture<Verdict>> each : verdicts.entrySet()) {
            exit = Math.max(exit, report(each.getKey(), each.getValue()));
        }
        System.out.println(
                switch (exit) {
                    case NOT_COMPARED -> "Some cells were not compared.";
                    case WORSE -> "Some cells are worse than on " + NAME + ".";
                    default -> "Apart from accepted differences, nothing is worse than on " + NAME + ".";
                });
        return exit;
    }

    private static int report(Experiment experiment, CompletableFuture<Verdict> pending) {
        try {
            Verdict verdict = pending.join();
            for (String row : verdict.failedEarlier()) {
                String cell = experiment.name() + "/" + row;
                System.out.println("left out       " + cell + ": it did not complete on the earlier build");
            }
            verdict.accepted().forEach(each -> System.out.println("accepted       " + each.describe()));
            verdict.notRecurring().forEach(each -> System.out.println("did not recur  " + each.describe()));
            verdict.worse().forEach(each -> System.out.println("WORSE          " + each.describe()));
            return verdict.worse().isEmpty() ? 0 : WORSE;
        } catch (CompletionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            System.out.println("NOT COMPARED   " + experiment.name() + ": " + cause.getMessage());
            return NOT_COMPARED;
        }
    }

    /** In the order in which they start: those that wait for minutes are the first, and the overload is the last. */
    static List<Experiment> select(List<String> cells) {
        List<String> known = Experiment.all().stream().map(Experiment::name).toList();
        List<String> wanted = cells.stream().map(cell -> cell.split("/", 2)[0]).toList();
        for (String name : wanted) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException("There is no experiment '" + name + "'. Choose from " + known + ".");
            }
        }
        return Experiment.all().stream()
                .filter(each -> wanted.isEmpty() || wanted.contains(each.name()))
                .sorted(Comparator.comparing(Experiment::demand))
                .toList();
    }

    /** Empty for all rows. */
    private List<String> rows(Experiment experiment) {
        String prefix = experiment.name() + "/";
        return cells.stream()
                .filter(cell -> cell.startsWith(prefix) && !cells.contains(experiment.name()))
                .map(cell -> cell.substring(prefix.length()))
                .toList();
    }

    private Distribution lastRelease() throws IOException, InterruptedException {
        Path home = RELEASE.distribution()
                .orElseThrow(() -> new IllegalArgumentException(
                        "The git history lacks " + NAME + ". Run 'git fetch --unshallow'."));
        String key = Sources.below(Path.of("src/test/java/io/muster/it")).key();
        Path results = EarlierVersion.cache().resolve(Path.of("experiences", key, NAME));
        System.err.println("The results of " + NAME + " are cached in " + results);
        return new Distribution(machine, home, WORK.resolve(NAME), results);
    }

    private Distribution thisBuild() throws IOException {
        Path dir = WORK.resolve("this-build");
        Path home = Path.of(System.getProperty("muster.dist"));
        return new Distribution(machine, home, dir, dir.resolve("results"));
    }
}
