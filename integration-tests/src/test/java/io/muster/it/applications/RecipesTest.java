package io.muster.it.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.it.compat.Cli;
import io.muster.it.compat.Javac;
import io.muster.it.compat.Nodes;
import io.muster.it.jvm.JvmNode;
import io.muster.metadata.storage.FileTree;
import io.muster.testkit.FakeOwnership;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/** Runs "Claim by rename", "If epochs restart" and "A daily job" with the code and the command from docs/recipes.md. */
@Tag("gate")
class RecipesTest {
    private static final Path PAGE = Path.of("..", "docs", "recipes.md");

    @TempDir
    Path dir;

    private record Claim(Ownership ownership, Path directory) {}

    private static final class Store implements Workload {
        final List<Claim> claims = new CopyOnWriteArrayList<>();
        private final Method claim;
        private final Path root;

        Store(Class<?> recipes, Path root) throws NoSuchMethodException {
            this.claim = recipes.getDeclaredMethod("claim", Path.class, Ownership.class);
            this.root = root;
        }

        @Override
        public void lead(Ownership ownership) {
            Object directory = ReflectionSupport.invokeMethod(claim, null, root, ownership);
            claims.add(new Claim(ownership, (Path) Objects.requireNonNull(directory)));
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }

    @Test
    void restartedEpochsAreReportedAndANewGenerationServesAgain() throws Exception {
        try (URLClassLoader recipes = compileRecipes()) {
            Store store = new Store(recipes.loadClass("Recipes"), Files.createDirectory(dir.resolve("store")));
            try (Nodes nodes = Nodes.prepare(dir, 1, 0, id -> store, Map.of("broker.session.timeout.ms", "3000"))
                    .startAll()) {
                JvmNode node = nodes.node(1);
                recover(node, 500_000); // above any generation that the date alone would give
                nodes.awaitUnfenced(1);
                nodes.create("orders", 1, 1);
                nodes.awaitThat("the first claim", () -> !store.claims.isEmpty());
                node.stop();
                Claim old = store.claims.get(store.claims.size() - 1);
                Files.writeString(old.directory().resolve("data"), "order 17");
                store.claims.clear();

                FileTree.delete(node.dir());
                nodes.format(node);
                node.start();
                nodes.awaitThat(
                        "the resource is created again",
                        () -> nodes.run("resources", "create", "orders", "--partitions", "1", "--replicas", "1")
                                        .code()
                                == 0);
                nodes.awaitThat(
                        "health shows the cause",
                        () -> nodes.run("health", "-o", "json").out().contains("Epochs restart"));
                assertThat(store.claims).isEmpty();

                recover(node, old.ownership().epoch() >>> 32);
                nodes.awaitThat("a claim in the new generation", () -> !store.claims.isEmpty());
                node.stop();
                assertThatThrownBy(() -> store.lead(old.ownership())).hasMessage("a later owner has claimed orders/0");
                assertThat(store.claims.get(store.claims.size() - 1).directory().resolve("data"))
                        .hasContent("order 17");
            }
        }
    }

    @Test
    void aDailyJobRunsOnceADayAcrossOwnersAndAgainAfterAFailure() throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:daily");
        AtomicReference<LocalDate> today = new AtomicReference<>(LocalDate.of(2030, 1, 1));
        List<Long> epochs = new ArrayList<>();
        Workloads.Job job = ownership -> {
            epochs.add(ownership.epoch());
            if (ownership.epoch() == 1) {
                throw new IOException("the mail server is down");
            }
        };
        try (URLClassLoader recipes = compileRecipes();
                Connection connection = database.getConnection();
                Statement schema = connection.createStatement()) {
            schema.execute(fromPage("(CREATE TABLE job_run .*)"));
            Method oncePerDay = recipes.loadClass("Recipes")
                    .getDeclaredMethod("oncePerDay", DataSource.class, Supplier.class, Workloads.Job.class);
            Supplier<LocalDate> calendar = today::get;
            Workloads.Job daily = (Workloads.Job)
                    Objects.requireNonNull(ReflectionSupport.invokeMethod(oncePerDay, null, database, calendar, job));

            assertThatThrownBy(() -> daily.run(FakeOwnership.of("invoices", 0, 1)))
                    .isInstanceOf(IOException.class);
            daily.run(FakeOwnership.of("invoices", 0, 2));
            daily.run(FakeOwnership.of("invoices", 0, 3));
            daily.run(FakeOwnership.of("reminders", 0, 4));
            today.set(LocalDate.of(2030, 1, 2));
            daily.run(FakeOwnership.of("invoices", 0, 5));
        }

        assertThat(epochs).containsExactly(1L, 2L, 4L, 5L);
    }

    @Test
    void aJobThatKeepsFailingIsAWarningThatMovesNothing() throws Exception {
        AtomicBoolean isDown = new AtomicBoolean(true);
        Set<Long> epochs = ConcurrentHashMap.newKeySet();
        ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
        Workload workload = Workloads.periodic(scheduler, Duration.ofMillis(200), ownership -> {
            epochs.add(ownership.epoch());
            if (isDown.get()) {
                throw new IOException("smtp://app:s3c@mail is down");
            }
        });
        try (Nodes nodes = Nodes.prepare(dir, 1, 0, id -> workload, Map.of()).startAll()) {
            nodes.awaitUnfenced(1);
            nodes.create("invoices", 1, 1);
            nodes.awaitThat(
                    "health shows the job",
                    () -> nodes.run("health").out().contains("invoices/0: java.io.IOException: smtp://REDACTED@mail"));
            assertThat(nodes.run("brokers", "describe", "1").out()).contains("FailingJob");

            isDown.set(false);
            nodes.awaitThat("the warning ends", () -> !nodes.run("health").out().contains("periodic job"));
            assertThat(epochs).hasSize(1);
        } finally {
            scheduler.shutdownNow();
        }
    }

    private static void recover(JvmNode node, long generation) throws IOException {
        node.stop();
        String command = fromPage("muster (quorum recover .*)");
        Cli.ok(command.replace(" -c node.properties", "").replace(" N ", " " + generation + " "), "-c", node.config());
        node.start();
    }

    private URLClassLoader compileRecipes() throws IOException {
        Path source = Files.writeString(
                dir.resolve("Recipes.java"),
                "import io.muster.agent.*; import java.io.*; import java.nio.file.*; import io.muster.*; import java.sql.*;"
                        + " import java.time.*; import java.util.function.*; import javax.sql.*; class Recipes {"
                        + fromPage("(?s)```java\n(static .*?)```") + "}");
        return Javac.compile(
                source, System.getProperty("java.class.path"), Files.createDirectory(dir.resolve("classes")));
    }

    private static String fromPage(String regex) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(PAGE))
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.joining());
    }
}
