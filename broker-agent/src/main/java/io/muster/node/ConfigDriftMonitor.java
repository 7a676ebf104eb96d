package io.muster.node;

import io.muster.client.locate.NodeQuestions;
import io.muster.client.locate.VoterView;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.net.HostPort;
import io.muster.node.config.NodeConfig;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.task.Alarm;
import io.muster.task.ExponentialBackoff;
import io.muster.task.SharedThreads;
import io.muster.text.OneLine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Regularly compares settings that are stored in several places, and logs those that differ. Thread-safe. */
final class ConfigDriftMonitor implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(ConfigDriftMonitor.class);
    private static final long ASK_TIMEOUT_MS = 1_000;
    /** Pause soon after the start, while not every server has answered, or something differs that may pass. */
    private static final long SOON_MS = 5_000;

    private static final int SOON_TIMES = 24;
    private static final long LATER_MS = 60_000;

    /** Limits the questions that a voter gets from all brokers together. */
    private static final long LATER_MS_PER_BROKER = 2_000;

    private final FactComparison comparison;
    private final NodeConfig config;
    private final NodeQuestions questions;
    private final Supplier<MetadataImage> image;
    private final Supplier<List<String>> logVoters;
    private final VoterView voters;
    private final Consumer<String> onOutdated;
    private final Alarm asking =
            SharedThreads.blockingAlarm("the comparison of settings with other nodes", this::round);
    private volatile boolean isStarted;
    private final Map<HostPort, String> advertised = new HashMap<>();
    private int rounds;
    private int unsettledRounds;
    /** According to the voters. */
    private int brokers;

    private boolean isSettled;
    private volatile List<String> own = List.of();
    private volatile Map<String, Long> conflictingLogs = Map.of();
    private Set<String> overruled = Set.of();
    private volatile List<String> ofOthers = List.of();

    /**
     * @param questions asks nodes who they are
     * @param image the newest image
     * @param logVoters the voters in the Raft log, "id@host:port"; empty if not known
     * @param onOutdated gets why the config would not find the cluster from a blank disk, or an empty string
     */
    ConfigDriftMonitor(
            NodeConfig config,
            NodeQuestions questions,
            FactComparison comparison,
            VoterView voters,
            Supplier<MetadataImage> image,
            Supplier<List<String>> logVoters,
            Consumer<String> onOutdated) {
        this.voters = voters;
        this.onOutdated = onOutdated;
        this.config = config;
        this.questions = questions;
        this.comparison = comparison;
        this.image = image;
        this.logVoters = logVoters;
    }

    /** Starts comparing. This node's own listener should be open. */
    void start() {
        isStarted = true;
        asking.within(0);
    }

    /** The config may have become outdated. Returns at once. */
    void votersChanged() {
        if (isStarted && Collections.disjoint(voters.named(), voters.configured())) {
            asking.within(SOON_MS);
        }
    }

    private synchronized void round() {
        rounds++;
        isSettled = false; // in case of an exception
        try {
            isSettled = compare() && own.isEmpty();
        } finally {
            unsettledRounds = isSettled ? 0 : unsettledRounds + 1;
            asking.within(pauseMs());
        }
    }

    private long pauseMs() {
        long laterMs = Math.max(LATER_MS, Math.max(brokers, image.get().brokerCount()) * LATER_MS_PER_BROKER);
        if (isSettled || (rounds >= SOON_TIMES && conflictingLogs.isEmpty())) {
            return laterMs;
        }
        // Voters that are too busy to answer must not be asked again by every broker.
        return config.isController() ? SOON_MS : new ExponentialBackoff(SOON_MS, laterMs).delay(unsettledRounds);
    }

    /** The differences that this node has found, one sentence each. */
    List<String> own() {
        return own;
    }

    /** See {@link FactComparison#conflictingLogs}. */
    Map<String, Long> conflictingLogs() {
        return conflictingLogs;
    }

    /** The differences that this node and the other voters have found. */
    List<String> all() {
        List<String> all = new ArrayList<>(own);
        all.addAll(ofOthers);
        return all;
    }

    /** All differences as one text, for a health check; empty if there are none. */
    Optional<String> problem() {
        List<String> now = own;
        return now.isEmpty() ? Optional.empty() : Optional.of(String.join(" ", now));
    }

    /** Returns true if every server answered. */
    private boolean compare() {
        Map<HostPort, DescribeNodeReply> answers = new LinkedHashMap<>();
        for (HostPort server : config.bootstrapServers()) {
            questions.ask(server, ASK_TIMEOUT_MS).ifPresent(reply -> answers.put(server, reply));
        }
        brokers = answers.values().stream()
                .mapToInt(DescribeNodeReply::getBrokerCount)
                .max()
                .orElse(brokers);
        List<String> told = new ArrayList<>();
        Stream.concat(answers.values().stream(), unlistedVoters(answers))
                .filter(node -> node.getNodeId() != config.nodeId())
                .forEach(node -> node.getDifferencesList()
                        .forEach(sentence -> told.add("Node " + node.getNodeId() + ": " + OneLine.of(sentence))));
        ofOthers = List.copyOf(told);
        MetadataImage newest = image.get();
        conflictingLogs = comparison.conflictingLogs(newest, logVoters.get(), answers);
        List<String> differences = new ArrayList<>(comparison.differences(newest, logVoters.get(), answers));
        answers.forEach((server, node) -> advertised.put(server, node.getAdvertisedListener()));
        Optional<String> outdated = comparison.outdatedList(voters.named(), logVoters.get(), answers, advertised);
        onOutdated.accept(outdated.orElse(""));
        outdated.ifPresent(
                problem -> differences.add("The config of node " + config.nodeId() + " is outdated: " + problem + "."));
        tell(differences);
        tellOverruled(Set.copyOf(comparison.overruled(newest)));
        return answers.keySet().containsAll(config.bootstrapServers());
    }

    /** The voters that were added since the config was written. A voter relays their differences too. */
    private Stream<DescribeNodeReply> unlistedVoters(Map<HostPort, DescribeNodeReply> answers) {
        return voters.named().stream()
                .filter(listener -> config.isController()
                        && !voters.configured().contains(listener)
                        && answers.values().stream()
                                .noneMatch(node -> node.getAdvertisedListener().equals(listener)))
                .flatMap(listener -> HostPort.tryParse(listener).stream())
                .flatMap(address -> questions.ask(address, ASK_TIMEOUT_MS).stream())
                .filter(node -> node.getClusterId().equals(image.get().clusterId()));
    }

    private void tell(List<String> now) {
        List<String> before = own;
        now.stream()
                .filter(sentence -> !before.contains(sentence))
                .forEach(sentence -> LOG.warn("Settings differ: {}", sentence));
        before.stream()
                .filter(sentence -> !now.contains(sentence))
                .forEach(sentence -> LOG.info("Settings no longer differ: {}", sentence));
        own = now;
    }

    /** It is as somebody wanted it, so it is no difference to put right. */
    private void tellOverruled(Set<String> now) {
        now.stream().filter(sentence -> !overruled.contains(sentence)).forEach(sentence -> LOG.info("{}", sentence));
        overruled = now;
    }

    @Override
    public void close() {
        asking.close();
    }
}
