package io.muster.cli.command.storage;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.net.HostPort;
import io.muster.node.config.NodeConfig;
import io.muster.rpc.v1.DescribeNodeReply;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Chooses the generation for a restore or a recovery. Its epochs must be higher than all earlier ones, also those of a generation that
 * the backup or the disk has never seen. So it takes the newest generation from every source, and warns if a source is missing.
 */
final class NextGeneration {

    @Option(
            names = "--after-generation",
            paramLabel = "N",
            description =
                    "The newest generation that this cluster has had; the new one is higher. Required if the cluster was "
                            + "restored or recovered before and no running node has a record of it. See the file 'generation' in each "
                            + "node's log.dir.")
    private @Nullable Long given;

    /** For a copy under a new cluster id, which has no history beyond its backup. */
    long forCopy(MetadataImage image) {
        return after(Math.max(given(), Generation.of(image.nextOffset())));
    }

    /** For a restore. The result is recorded beside the backup before any node can use it. */
    long forRestore(NodeConfig config, MetadataImage image, GenerationNote note, PrintWriter err) {
        long noted = Generation.FIRST;
        try {
            noted = note.read();
        } catch (IOException e) {
            err.println("Warning: " + note.file() + " cannot be read (" + e
                    + "), so the generation of an earlier restore is unknown.");
        }
        long next = choose(config, image, noted, err);
        note.raiseOrWarn(next, err);
        return next;
    }

    /**
     * Asks the other nodes, and chooses a generation above all that are known.
     *
     * @param recorded the newest generation in a file on this machine
     */
    long choose(NodeConfig config, MetadataImage image, long recorded, PrintWriter err) {
        long known = Math.max(given(), Math.max(recorded, Generation.of(image.nextOffset())));
        List<HostPort> others = OldNodes.addresses(config, image);
        List<DescribeNodeReply> answers = OldNodes.ask(config, others).stream()
                .filter(node -> node.getClusterId().equals(image.clusterId()))
                .filter(node -> node.getAppliedOffset() > 0 || node.getNewestGeneration() > 0) // not a blank disk
                .toList();
        for (DescribeNodeReply node : answers) {
            // A node that is still to be upgraded may not send the newest generation.
            long inUse = Math.max(node.getGeneration(), Generation.of(node.getAppliedOffset()));
            known = Math.max(known, Math.max(node.getNewestGeneration(), inUse));
        }
        long next = after(known);
        if ((given == null || given < known) && (others.isEmpty() || answers.size() < others.size())) {
            err.println("Warning: "
                    + (others.isEmpty()
                            ? "there is no other node to ask"
                            : answers.size() + " of " + others.size() + " other nodes responded with their history")
                    + ", so generation " + known
                    + " may not be the newest one. If this cluster was restored or recovered since, and had"
                    + " generation " + next
                    + " or higher, epochs would go back. In that case do not start this node; repeat this command (for a restore, move log.dir aside first) with"
                    + " '--after-generation N'. N is the highest number in the file 'generation' of any node's log.dir, or the highest"
                    + " epoch in your storage divided by 2^32.");
            err.flush();
        }
        return next;
    }

    private long given() {
        long generation = given == null ? Generation.FIRST : given;
        if (!Generation.isValid(generation)) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "There is no generation " + generation + "; see the file 'generation' in the log.dir of a node.");
        }
        return generation;
    }

    private static long after(long known) {
        long next = Generation.after(known, Instant.now(), new SecureRandom());
        if (!Generation.isValid(next)) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT, "Generation " + known + " is the highest possible generation.");
        }
        return next;
    }
}
