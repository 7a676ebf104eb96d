package io.muster.cli.command.storage;

import com.google.gson.JsonObject;
import io.muster.cli.cluster.ConnectionAdvice;
import io.muster.cli.command.ConfigFile;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Facts;
import io.muster.cli.output.Json;
import io.muster.cli.output.OutputOption;
import io.muster.client.Answers;
import io.muster.client.Credentials;
import io.muster.client.MusterAdmin;
import io.muster.client.locate.ConnectionFailure;
import io.muster.client.locate.UnreachableController;
import io.muster.config.BrokerKeys;
import io.muster.config.SecurityKeys;
import io.muster.config.SecurityMode;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.HostPort;
import io.muster.node.config.NodeConfig;
import io.muster.quorum.files.DivergedLogs;
import io.muster.quorum.recovery.NewQuorum;
import io.muster.quorum.recovery.SurvivingLog;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.task.Waits;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** What is done on the disk of a voter when the majority of the quorum is lost. */
public final class RecoverCommand {
    private static final Duration ASK = Duration.ofSeconds(3);

    private RecoverCommand() {}

    @Command(
            name = "inspect",
            description = {
                "Show the state on the disk of a stopped voter.",
                "If a majority of the voters is permanently lost, run this on each remaining disk. The one with the "
                        + "highest LastTerm, then the highest LastIndex, is the most up to date: run 'muster quorum recover' there."
            })
    public static final class Inspect implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Mixin
        private ConfigFile file = new ConfigFile();

        @Mixin
        private OutputOption output = new OutputOption();

        @Override
        public Integer call() {
            NodeConfig config = file.read();
            PrintWriter out = spec.commandLine().getOut();
            try (StorageDirectory storage = StorageDirectory.open(config.logDir(), config.nodeId())) {
                SurvivingLog log = SurvivingLog.read(storage);
                if (output.isJson()) {
                    out.println(Json.of(json(storage, log)));
                } else {
                    new Facts()
                            .add("Directory", storage.path())
                            .add("ClusterId", storage.identity().clusterId())
                            .add("NodeId", storage.identity().nodeId())
                            .add("Generation", log.generation())
                            .add("LastTerm", log.reached().lastTerm())
                            .add("LastIndex", log.reached().lastIndex())
                            .add("MetadataOffset", log.image().nextOffset())
                            .add("LastChange", lastChange(log.image()))
                            .add("Brokers", log.image().brokerCount())
                            .add("Resources", log.image().resourceCount())
                            .add("Voters", voters(log))
                            .add("Damage", log.damage().orElse("none"))
                            .add("Diverged", DivergedLogs.isMarked(storage) ? "yes; see docs/voter-refused.md" : "no")
                            .print(out);
                }
                out.flush();
            }
            return ExitCodes.OK;
        }

        private static String voters(SurvivingLog log) {
            return log.voters().stream()
                    .map(seat -> seat.nodeId() + "@" + seat.endpoint())
                    .collect(Collectors.joining(","));
        }

        private static JsonObject json(StorageDirectory storage, SurvivingLog log) {
            JsonObject answer = new JsonObject();
            answer.addProperty("directory", storage.path().toString());
            answer.addProperty("clusterId", storage.identity().clusterId());
            answer.addProperty("nodeId", storage.identity().nodeId());
            answer.addProperty("generation", log.generation());
            answer.addProperty("lastTerm", log.reached().lastTerm());
            answer.addProperty("lastIndex", log.reached().lastIndex());
            answer.addProperty("metadataOffset", log.image().nextOffset());
            answer.addProperty("lastChangeMs", log.image().timestampMs());
            answer.addProperty("brokers", log.image().brokerCount());
            answer.addProperty("resources", log.image().resourceCount());
            answer.addProperty("voters", voters(log));
            answer.addProperty("damage", log.damage().orElse(""));
            answer.addProperty("diverged", DivergedLogs.isMarked(storage));
            return answer;
        }
    }

    static Object lastChange(MetadataImage image) {
        return image.nextOffset() == 0 ? "" : Instant.ofEpochMilli(image.timestampMs());
    }

    @Command(
            name = "recover",
            description = {
                "Recover the quorum from the disk of one stopped voter, after a majority of the voters is permanently "
                        + "lost.",
                "Changes stored only on the lost voters are lost. The processes of all other voters must have ended, because "
                        + "they renew leases even without a leader. Afterwards start this node,"
                        + " and add voters with 'muster quorum add-voter'. The runbook is docs/lost-majority.md."
            })
    public static final class Recover implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Mixin
        private ConfigFile file = new ConfigFile();

        @Mixin
        private NextGeneration next = new NextGeneration();

        @Option(
                names = "--i-accept-that-changes-may-be-lost",
                required = true,
                description = "Required: confirms that acknowledged changes may be lost.")
        private boolean accepted;

        @Override
        public Integer call() {
            NodeConfig config = file.read();
            if (!config.isController()) {
                throw new MusterException(
                        ErrorCode.INVALID_ARGUMENT,
                        "Node " + config.nodeId()
                                + " is not a voter: its process.roles lacks 'controller'. Run this on the disk of a voter.");
            }
            PrintWriter out = spec.commandLine().getOut();
            try (StorageDirectory storage = StorageDirectory.open(config.logDir(), config.nodeId())) {
                SurvivingLog log = SurvivingLog.read(storage);
                if (log.image().nextOffset() == 0) {
                    throw new MusterException(
                            ErrorCode.FAILED_PRECONDITION,
                            "The log in " + storage.path()
                                    + " is empty: there is nothing to recover. See 'muster quorum inspect' on the other disks, or 'muster "
                                    + "storage restore'.");
                }
                log.damage().ifPresent(damage -> out.println("Another disk may be more up to date: " + damage));
                awaitItsEnd(file, log.image(), out);
                long generation = next.choose(
                        config,
                        log.image(),
                        storage.newestGeneration(),
                        spec.commandLine().getErr());
                NewQuorum.begin(storage, config.quorumEndpoint().toString(), log.image(), log.reached(), generation);
                out.println("Node " + config.nodeId() + " is the only voter of generation " + generation
                        + " now. Its last change was at " + lastChange(log.image()) + ".");
                out.println("Start it, then add the others: 'muster quorum add-voter'.");
                out.flush();
            }
            return ExitCodes.OK;
        }
    }

    /**
     * Returns once nobody can own anything under the old quorum any more.
     *
     * @param file the config file of this node
     * @param image what is left of the old quorum
     * @throws MusterException FAILED_PRECONDITION if it still works or one of its voters runs; another if that cannot be asked
     */
    static void awaitItsEnd(ConfigFile file, MetadataImage image, PrintWriter out) {
        NodeConfig config = file.read();
        out.println(refuseIfItWorks(file));
        OldNodes.requireVotersStopped(config, image);
        out.println(
                "The processes of all old voters must have ended. A paused or unreachable voter cannot be detected, and may still renew leases.");
        // The lost quorum may have granted a lease that this disk knows nothing of.
        long waitMs = Math.max(image.longestSessionTimeoutMs(), config.get(BrokerKeys.SESSION_TIMEOUT_MS));
        out.println("Waiting for " + waitMs + " ms, until all leases granted by the lost quorum have expired.");
        out.flush();
        Waits.uninterruptibly(new CountDownLatch(1), Waits.deadlineNs(Duration.ofMillis(waitMs)));
        refuseIfItWorks(file); // somebody may have been starting
        OldNodes.requireVotersStopped(config, image);
    }

    /** Returns why nobody leads it, a sentence. */
    private static String refuseIfItWorks(ConfigFile file) {
        NodeConfig config = file.read();
        String others = config.otherServers().stream().map(HostPort::toString).collect(Collectors.joining(","));
        if (others.isEmpty()) {
            return "The config lists no other node, so the check for a running quorum was skipped.";
        }
        int leader;
        try (MusterAdmin admin = config.get(SecurityKeys.MODE) == SecurityMode.OFF
                ? MusterAdmin.connect(others, ASK)
                : MusterAdmin.connect(others, ASK, Credentials.read(file.path()))) {
            DescribeQuorumRequest proved =
                    DescribeQuorumRequest.newBuilder().setStrict(true).build();
            leader = Answers.await(admin.describeQuorum(proved)).getLeaderId();
        } catch (MusterException e) {
            if (e.getCause() instanceof UnreachableController unreachable) {
                throw new MusterException(
                        ErrorCode.FAILED_PRECONDITION,
                        unreachable.getMessage() + " The quorum may be available. Nothing was changed. Repair the"
                                + " connection, or stop all nodes if you still want to recover.",
                        e);
            }
            // A machine that is powered off refuses no connection, so the search times out.
            boolean isUnanswered = e.getCause() instanceof ConnectionFailure;
            if (!isUnanswered && e.code() != ErrorCode.UNAVAILABLE && e.code() != ErrorCode.NOT_CONTROLLER) {
                throw e;
            }
            return "No quorum leader found: " + ConnectionAdvice.forNodeConfig(e);
        }
        throw new MusterException(
                ErrorCode.FAILED_PRECONDITION,
                "The quorum is available: node " + leader
                        + " leads it. Nothing was changed. To replace the disk of one voter, see 'muster"
                        + " quorum add-voter'.");
    }
}
