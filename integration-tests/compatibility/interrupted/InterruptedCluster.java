import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/** Runs one step of write.sh in the working directory. All nodes run in this JVM, which halts like a machine that loses its power. */
public class InterruptedCluster implements Workload {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String BOOTSTRAP = " --bootstrap 127.0.0.1:14701";
    private static final CountDownLatch POISONED = new CountDownLatch(1);

    public static void main(String[] args) {
        try {
            switch (args[0]) {
                case "killed" -> killed();
                case "drained" -> drained();
                case "recovered" -> ok("quorum recover -c 1.properties --i-accept-that-changes-may-be-lost");
                case "finalized" -> finalized();
                default -> throw new IllegalArgumentException(args[0]);
            }
        } catch (Throwable failure) {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    /** Three voters, brokers with leases, and the records that only an application causes. */
    private static void killed() throws Exception {
        voter(1);
        for (int id : List.of(6, 7)) {
            voter(id);
            await(() -> run("quorum add-voter " + id + " --listener 127.0.0.1:1470" + id + BOOTSTRAP) != null);
        }
        broker(2).announce(Map.of("http", "announced.invalid:80"));
        Muster drained = broker(3);
        awaitHistory("heavier");

        // The last ready replica stops uncleanly, and waits for the other one. Its broker dies in a lead.
        Muster last = broker(4);
        Muster other = broker(5);
        ok("resources create journal --partitions 1 --replicas 2 --state replicated --min-ready 1 --tags store=log" + BOOTSTRAP);
        await(() -> last.routes().leaderOf("journal", 0).isPresent());
        other.kill();
        await(() -> last.routes().leaderOf("journal", 0).filter(leader -> leader.nodeId() == 4).isPresent());
        await(() -> ok("partitions list --resource journal -o json" + BOOTSTRAP).replaceAll("\\s", "").contains("\"ready\":[4]"));
        ok("resources create poison --partitions 1 --replicas 1 --tags store=log" + BOOTSTRAP);
        await(() -> POISONED.getCount() == 0);
        Path leads = Path.of("node-4", "leads.underway");
        byte[] inLead = Files.readAllBytes(leads);
        last.kill();
        Files.write(leads, inLead); // as the death of a process leaves it
        broker(4);

        drain(drained);
        ok("backup create cluster.backup" + BOOTSTRAP);
    }

    /** Below level 5, the log records a member's own drain like an operator's. */
    private static void drained() throws Exception {
        voter(1);
        broker(2);
        drain(broker(3));
        ok("backup create cluster.backup" + BOOTSTRAP);
    }

    /** The RecordTiming beside this file halts the JVM. */
    private static void finalized() throws Exception {
        for (int id : List.of(1, 6, 7)) {
            voter(id);
        }
        await(() -> run("features finalize" + BOOTSTRAP) != null);
        await(() -> false);
    }

    private static void drain(Muster broker) throws Exception {
        await(() -> broker.drain(TIMEOUT));
    }

    private static Muster.Builder node(int id, String... lines) throws Exception {
        String config = String.join("\n", lines) + "\nnode.id=" + id + "\nlog.dir=" + Path.of("node-" + id).toAbsolutePath()
                + "\nlistener=127.0.0.1:1470" + id
                + "\ncontroller.quorum.bootstrap.servers=127.0.0.1:14701,127.0.0.1:14706,127.0.0.1:14707\n";
        return Muster.builder(Files.writeString(Path.of(id + ".properties"), config))
                .formatIfBlank("6d757374-6572-4000-8000-000000000001");
    }

    private static void voter(int id) throws Exception {
        String raft = id == 1 ? "127.0.0.1:14700" : "127.0.0.1:1471" + id;
        node(id, "process.roles=controller", "quorum.listener=" + raft, id == 1 ? "controller.quorum.voters=1@" + raft : "")
                .join(new InterruptedCluster());
    }

    /** Brokers 4 and 5 have buffered stores. */
    private static Muster broker(int id) throws Exception {
        Path data = Files.createDirectories(Path.of("data-" + id));
        String tags = id < 4 ? "disk=ssd" : "store=log";
        Muster broker = node(id, "process.roles=broker", "broker.rack=rack-" + id, "broker.tags=" + tags, "broker.load.interval.ms=1000")
                .data(id < 4 ? DataDirectory.forced(data) : DataDirectory.buffered(data, () -> {}))
                .join(new InterruptedCluster());
        await(() -> broker.awaitUnfenced(TIMEOUT));
        return broker;
    }

    @Override
    public LogPosition position(Partition partition) {
        return new LogPosition(1, 1);
    }

    @Override
    public void lead(Ownership ownership) {
        switch (ownership.partition().resource()) {
            case "ledger" -> ownership.reportLoad(3);
            case "journal" -> ownership.readySet().track(1, 1, Duration.ofSeconds(2));
            case "poison" -> {
                if (POISONED.getCount() > 0) {
                    POISONED.countDown();
                    new Semaphore(0).acquireUninterruptibly();
                }
            }
            default -> {}
        }
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {}

    private static void awaitHistory(String text) throws Exception {
        await(() -> ok("history --limit 50" + BOOTSTRAP).contains(text));
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() > deadlineNs) {
                throw new IllegalStateException("timed out");
            }
            Thread.sleep(200);
        }
    }

    private static String ok(String command) throws Exception {
        String out = run(command);
        if (out == null) {
            throw new IllegalStateException("failed: " + command);
        }
        return out;
    }

    /** The output; null if the command failed. */
    private static String run(String command) throws Exception {
        Method run = Main.class.getDeclaredMethod("run", PrintWriter.class, PrintWriter.class, String[].class);
        run.setAccessible(true);
        StringWriter out = new StringWriter();
        Object code = run.invoke(null, new PrintWriter(out), new PrintWriter(System.err, true), command.split(" "));
        return code.equals(0) ? out.toString() : null;
    }
}
