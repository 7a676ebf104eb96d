package io.muster.cli.torment;

import io.muster.client.ResourceSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The options of a torment.
 *
 * @param command starts a node, with <code>{config}</code> in place of its config file
 * @param journal the file to which the program writes its effects
 * @param nodes processes
 * @param resource name of the resource that is created
 * @param spec its properties
 * @param isFenced whether the program's storage compares epochs
 * @param duration how long faults are made
 * @param seed determines the order of the faults, their victims and their length
 * @param faults the kinds to choose from
 * @param gapMax the longest time in which a partition may have no owner
 * @param dir where config files, data and logs go; null for a temporary directory
 * @param settings further lines of every node's config file
 */
record TormentSettings(
        String command,
        Path journal,
        int nodes,
        String resource,
        ResourceSpec spec,
        boolean isFenced,
        Duration duration,
        long seed,
        List<FaultKind> faults,
        Duration gapMax,
        @Nullable Path dir,
        Map<String, String> settings) {
    static final int MIN_NODES = 3;
    static final int MAX_NODES = 20;
    /** In the command, this stands for the node's config file. */
    static final String CONFIG = "{config}";

    TormentSettings {
        faults = List.copyOf(faults);
        settings = Map.copyOf(settings);
    }

    /** The problem with these settings; null if there is none. */
    @Nullable
    String problem() {
        if (!command.contains(CONFIG)) {
            return "--command must contain " + CONFIG
                    + ", the placeholder for the node's config file, as in --command \"java -jar broker.jar {config}\"";
        }
        if (nodes < MIN_NODES || nodes > MAX_NODES) {
            return "--nodes must be " + MIN_NODES + " to " + MAX_NODES + ", not " + nodes
                    + ": a smaller cluster tolerates no failure";
        }
        if (spec.partitions() < 1) {
            return "--partitions must be at least 1, not " + spec.partitions();
        }
        if (spec.replicas() < 1 || spec.replicas() > nodes) {
            return "--replicas must be 1 to " + nodes + ", the number of nodes, not " + spec.replicas();
        }
        return null;
    }
}
