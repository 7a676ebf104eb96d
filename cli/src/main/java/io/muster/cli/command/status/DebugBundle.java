package io.muster.cli.command.status;

import io.muster.cli.command.HistoryPrinter;
import io.muster.cli.output.Json;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.status.StatusWatch;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.ListSettingsRequest;
import io.muster.rpc.v1.NodeDump;
import io.muster.rpc.v1.NodeStatus;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.rpc.v1.StatusReport;
import io.muster.text.Secrets;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** A zip file about a cluster. It is needed when the cluster is sick, so a part that fails is noted and left out. Not thread-safe. */
final class DebugBundle {
    private static final int CHANGES = 10_000;
    private final ZipOutputStream zip;
    private final List<String> missing = new ArrayList<>();

    private DebugBundle(ZipOutputStream zip) {
        this.zip = zip;
    }

    /** Returns what is missing, with the reasons. The file appears when it is complete, and only its owner can read it. */
    static List<String> write(MusterAdmin admin, Path file) {
        if (Files.exists(file)) {
            throw new MusterException(
                    ErrorCode.ALREADY_EXISTS, file + " exists and was left unchanged. Choose another name.");
        }
        StatusReport report = new StatusWatch(admin).whole();
        try {
            Path unfinished = Files.createTempFile(file.toAbsolutePath().getParent(), "bundle", ".tmp");
            unfinished.toFile().deleteOnExit();
            List<String> missing;
            try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(unfinished))) {
                missing = new DebugBundle(zip).collect(admin, report);
            }
            Files.move(unfinished, file);
            return missing;
        } catch (IOException e) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Cannot write " + file + ". Check that its directory exists, is writable and has room.",
                    e);
        }
    }

    private List<String> collect(MusterAdmin admin, StatusReport report) throws IOException {
        add("status.json", Json.of(report));
        addCluster(admin);
        for (NodeStatus node : report.getNodesList()) {
            String failure = node.getFailure().isEmpty() ? addNode(admin, node) : node.getFailure();
            if (!failure.isEmpty()) {
                missing.add("node at " + node.getListener() + ": " + failure);
            }
        }
        add("missing.txt", String.join("\n", missing));
        return missing;
    }

    private void addCluster(MusterAdmin admin) throws IOException {
        try {
            add("settings.json", Json.of(Answers.await(admin.listSettings(ListSettingsRequest.getDefaultInstance()))));
            StringWriter history = new StringWriter();
            PrintWriter lines = new PrintWriter(history);
            var unused = Answers.await(admin.readHistory(
                    ReadHistoryRequest.newBuilder().setLimit(CHANGES).build(),
                    piece -> piece.getChangesList().forEach(change -> HistoryPrinter.line(change, lines))));
            add("history.txt", history.toString());
        } catch (MusterException e) {
            missing.add("history: " + e.getMessage());
        }
    }

    /** Returns why it failed; empty if it did not. */
    private String addNode(MusterAdmin admin, NodeStatus node) throws IOException {
        try {
            NodeDump dump = Answers.await(admin.dumpNode(node.getListener()));
            String folder = "node-" + node.getId() + "/";
            add(folder + "config.txt", dump.getConfig());
            add(folder + "metrics.txt", dump.getMetrics());
            add(folder + "threads.txt", dump.getThreads());
            add(folder + "log.txt", dump.getLog());
            return "";
        } catch (MusterException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private void add(String name, String text) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(Secrets.redactLines(text).getBytes(StandardCharsets.UTF_8));
    }
}
