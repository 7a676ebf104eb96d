package io.muster.node;

import io.muster.client.locate.ConflictingLogs;
import io.muster.client.locate.NodeSurvey;
import io.muster.config.BrokerKeys;
import io.muster.config.ClusterKeys;
import io.muster.config.ConfigKey;
import io.muster.config.ControllerKeys;
import io.muster.config.QuorumKeys;
import io.muster.config.Role;
import io.muster.config.Voter;
import io.muster.log.v1.SettingRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.record.PeerVersion;
import io.muster.metadata.storage.ClusterId;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.net.HostPort;
import io.muster.node.config.NodeConfig;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.NodeStatus;
import io.muster.text.OneLine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds settings and identities that differ between the config file, the storage directory, the metadata log and the nodes at the
 * bootstrap servers. Each of them looks right alone; only the comparison shows a mistake. Stateless; pure.
 *
 * @param config the config of this node
 * @param identity the identity in the storage directory
 * @param incarnation random id of this process start
 */
record FactComparison(NodeConfig config, StorageIdentity identity, String incarnation) {
    /**
     * Settings that must be the same on every voter, unless they are set for the cluster: the controller's values apply, and any voter may
     * become the controller.
     */
    private static final List<ConfigKey<?>> SHARED = List.of(
            BrokerKeys.SESSION_TIMEOUT_MS,
            BrokerKeys.LEASE_MS,
            BrokerKeys.DRIFT_MARGIN_MS,
            BrokerKeys.HEARTBEAT_INTERVAL_MS,
            BrokerKeys.PROOF_OF_DEATH,
            QuorumKeys.ELECTION_TIMEOUT_MS,
            ControllerKeys.MEMBERS_MANAGE_RESOURCES);

    /** The values that this node offers for comparison, by {@link #sharedName}. */
    static Map<String, String> sharedSettings(NodeConfig config, MetadataImage image) {
        Map<String, String> values = new TreeMap<>();
        compared(config, image).forEach(key -> values.put(sharedName(key), String.valueOf(config.get(key))));
        return values;
    }

    /** The keys whose value in this node's config has an effect. */
    private static List<ConfigKey<?>> compared(NodeConfig config, MetadataImage image) {
        return SHARED.stream()
                .filter(key ->
                        uses(config, key) && image.settings().find(key.name()).isEmpty())
                .toList();
    }

    private static boolean uses(NodeConfig config, ConfigKey<?> key) {
        return !Collections.disjoint(key.roles(), config.roles());
    }

    /** A key that only voters use has a prefix, which the voters of the previous release expect too. */
    private static String sharedName(ConfigKey<?> key) {
        return key.roles().contains(Role.BROKER) ? key.name() : Role.CONTROLLER.word() + "/" + key.name();
    }

    /** One sentence for each setting of the config file that has no effect, because the cluster has another value. */
    List<String> overruled(MetadataImage image) {
        List<String> found = new ArrayList<>();
        for (SettingRecord set : image.settings().all()) {
            ClusterKeys.find(set.getKey())
                    .filter(key -> uses(config, key)
                            && config.settings().isGiven(key)
                            && ClusterKeys.isReadable(set.getKey(), set.getValue())
                            && !ClusterKeys.valueIn(config.settings(), key).equals(set.getValue()))
                    .ifPresent(key -> found.add(key.name() + " is "
                            + ClusterKeys.valueIn(config.settings(), key) + " in the config of this node, but "
                            + set.getValue() + " is set for the cluster, and applies. 'muster settings describe "
                            + key.name() + "' shows who set it, and why."));
        }
        return found;
    }

    /** One sentence for each difference, in a stable order. */
    List<String> differences(MetadataImage image, List<String> logVoters, Map<HostPort, DescribeNodeReply> answers) {
        List<String> found = new ArrayList<>();
        Map<String, Long> logs = conflictingLogs(image, logVoters, answers);
        if (!logs.isEmpty()) {
            found.add(ConflictingLogs.describe(config.clusterName().orElse(""), logs));
        }
        compareWithLog(image, logVoters, found);
        boolean isNewVoter = answers.values().stream()
                .anyMatch(node -> node.getIncarnation().equals(incarnation)
                        && (node.getRaftLogBlank() || isReplacementId(node.getRaftId())));
        Map<Integer, String> seen = new LinkedHashMap<>();
        answers.forEach((server, node) -> {
            compare(server, node, image, isNewVoter, found);
            String elsewhere = seen.putIfAbsent(node.getNodeId(), node.getIncarnation());
            if (elsewhere != null && !elsewhere.equals(node.getIncarnation())) {
                found.add("Two running processes use the id of node " + node.getNodeId() + ", one of them at " + server
                        + "; give each node its own node.id.");
            }
        });
        if (config.isController() && answers.keySet().containsAll(config.otherServers())) {
            missingVoters(answers, logVoters, found);
        }
        return found.stream().map(OneLine::of).toList();
    }

    /**
     * Why the config would not lead this node to its cluster from a blank disk, and the line to use.
     *
     * @param voters the listeners of the current voters; empty if they are not known
     * @param advertised the listener that each configured address advertised last
     */
    Optional<String> outdatedList(
            List<String> voters,
            List<String> logVoters,
            Map<HostPort, DescribeNodeReply> answers,
            Map<HostPort, String> advertised) {
        // A configured address may be an alias or a load balancer, so its answer counts too, or else its last one.
        boolean namesVoter = config.otherServers().stream()
                .anyMatch(server -> voters.contains(server.toString())
                        || voters.contains(advertised.getOrDefault(server, ""))
                        || (answers.containsKey(server)
                                && isOfCluster(answers.get(server))
                                && answers.get(server).getControllerId() >= 0));
        boolean listsVoter =
                config.voters().stream().anyMatch(voter -> voter.id() != config.nodeId() && isNamed(voter, logVoters));
        boolean hasOthers = config.isController() ? logVoters.size() > 1 : !voters.isEmpty();
        if (namesVoter || listsVoter || !hasOthers || Voter.foundsAlone(config.settings())) {
            return Optional.empty();
        }
        return Optional.of("it names no current voter, so it would not find the cluster from a blank disk. Set "
                + (!logVoters.isEmpty()
                                && config.voters().stream()
                                        .anyMatch(voter ->
                                                config.derivedListenerOf(voter).isPresent())
                        ? "controller.quorum.voters=" + String.join(",", logVoters)
                        : "controller.quorum.bootstrap.servers=" + String.join(",", voters)));
    }

    private boolean isOfCluster(DescribeNodeReply node) {
        return node.getClusterId().equals(identity.clusterId());
    }

    /** The log ids of this node's voter and of the running voters that answered, by listener, if they differ; otherwise empty. */
    Map<String, Long> conflictingLogs(
            MetadataImage image, List<String> logVoters, Map<HostPort, DescribeNodeReply> answers) {
        List<NodeStatus> nodes = new ArrayList<>();
        if (!logVoters.isEmpty()) {
            nodes.add(NodeStatus.newBuilder()
                    .setClusterId(identity.clusterId())
                    .setListener(config.advertisedListener().toString())
                    .setLogId(image.logId())
                    .build());
        }
        answers.values().forEach(node -> nodes.add(NodeSurvey.statusOf(node).build()));
        return ConflictingLogs.among(nodes, identity.clusterId());
    }

    private void compareWithLog(MetadataImage image, List<String> logVoters, List<String> found) {
        if (!image.clusterId().isEmpty() && !image.clusterId().equals(identity.clusterId())) {
            found.add("The metadata log belongs to cluster " + image.clusterId() + ", but the directory "
                    + config.logDir() + " was formatted for cluster " + identity.clusterId() + ".");
        }
        List<String> voters = voters(config.voters());
        // The file names the initial voters, so those that were added or removed since are no difference.
        if (config.voters().stream().anyMatch(voter -> hasOtherAddress(voter, logVoters))) {
            found.add("controller.quorum.voters is " + String.join(",", voters) + " in " + config.source()
                    + ", but the voters are at " + String.join(",", logVoters)
                    + ". Correct the file, or start the voters at their new addresses.");
        }
        if (logVoters.size() > 1 && Voter.foundsAlone(config.settings())) {
            found.add("The quorum has " + logVoters.size() + " voters, but the config of node " + config.nodeId()
                    + " names no other. If it lost its directory, it could start a second cluster; set its"
                    + " controller.quorum.voters to " + String.join(",", logVoters) + ".");
        }
        image.broker(config.nodeId())
                .filter(broker -> config.isBroker() && !broker.incarnation().equals(incarnation))
                .ifPresent(broker -> compareWithRegistration(broker, found));
    }

    private static boolean hasOtherAddress(Voter voter, List<String> logVoters) {
        return isNamed(voter, logVoters) && !logVoters.contains(voter.toString());
    }

    private static boolean isNamed(Voter voter, List<String> logVoters) {
        return logVoters.stream().anyMatch(named -> named.startsWith(voter.id() + "@"));
    }

    private void compareWithRegistration(Broker broker, List<String> found) {
        String advertised = config.advertisedListener().toString();
        if (!broker.endpoint().equals(advertised)) {
            found.add("Node " + broker.id() + " was last registered at " + broker.endpoint()
                    + ", but its advertised.listener is now " + advertised + ".");
        }
        if (!broker.directoryId().equals(identity.directoryId())) {
            found.add("Node " + broker.id() + " was last registered with the directory " + broker.directoryId()
                    + ", but " + config.logDir() + " is the directory " + identity.directoryId()
                    + ". It was formatted again, or it belongs to another node.");
        }
    }

    private void compare(
            HostPort server, DescribeNodeReply node, MetadataImage image, boolean isNewVoter, List<String> found) {
        String who = "The bootstrap server " + server + " is node " + node.getNodeId();
        if (!node.getClusterId().equals(identity.clusterId())) {
            found.add(who + " of cluster " + ClusterId.describe(node.getClusterName(), node.getClusterId())
                    + ", but this node belongs to cluster "
                    + ClusterId.describe(config.clusterName().orElse(""), identity.clusterId())
                    + (config.clusterName().isPresent()
                            ? "; correct cluster.name on one of them, or the addresses of the voters."
                            : "; correct controller.quorum.bootstrap.servers."));
            return;
        }
        if (node.getNodeId() == config.nodeId() && !node.getIncarnation().equals(incarnation)) {
            found.add("Another running process, at " + server + ", uses the id of this node, " + config.nodeId()
                    + "; give each node its own node.id.");
            return;
        }
        if (!node.getRolesList().contains(Role.CONTROLLER.word())) {
            found.add(who + ", which is not a voter; correct controller.quorum.bootstrap.servers.");
            return;
        }
        PeerVersion version = PeerVersion.of(node);
        if (!version.isSupported()) {
            found.add(version.refusal("Voter " + node.getNodeId()));
            return;
        }
        List<String> own = config.isController() ? voters(config.voters()) : List.of();
        // Only founding needs equal lists.
        if (image.nextOffset() == 0
                && !own.isEmpty()
                && node.getQuorumVotersCount() > 0
                && !own.equals(node.getQuorumVotersList())) {
            found.add("controller.quorum.voters is " + String.join(",", own) + " here and "
                    + String.join(",", node.getQuorumVotersList()) + " at node " + node.getNodeId()
                    + "; set it to the same value on every voter.");
        }
        if (config.isController()
                && !node.getAdvertisedListener().isEmpty()
                && !node.getAdvertisedListener().equals(server.toString())) {
            found.add(who + ", whose advertised.listener is " + node.getAdvertisedListener()
                    + "; use the same address in both settings.");
        }
        compared(config, image).forEach(key -> compareSetting(key, node, found));
        String noted = node.getKnownDirectoriesMap().get(config.nodeId());
        // The note is about the initial voter. One that replaces it has another directory, and a Raft id such as
        // "2-9f86d081884c".
        boolean isReplacement = own.isEmpty() || isNewVoter || hasDroppedInitialVoter(node);
        if (noted != null && !isReplacement && !noted.equals(identity.directoryId())) {
            found.add("Node " + node.getNodeId() + " knows voter " + config.nodeId() + " with the directory " + noted
                    + ", but " + config.logDir() + " is the directory " + identity.directoryId() + ".");
        }
    }

    /** True if the initial voter with this node's id was replaced or removed, according to {@code voter}. */
    private boolean hasDroppedInitialVoter(DescribeNodeReply voter) {
        List<String> seats = voter.getRaftVotersList();
        return seats.stream().anyMatch(this::isReplacementId)
                || (!seats.isEmpty() && seats.stream().noneMatch(seat -> seat.startsWith(config.nodeId() + "@")));
    }

    private boolean isReplacementId(String raftId) {
        return raftId.startsWith(config.nodeId() + "-");
    }

    private void compareSetting(ConfigKey<?> key, DescribeNodeReply voter, List<String> found) {
        String here = String.valueOf(config.get(key));
        String there = voter.getSharedSettingsOrDefault(sharedName(key), here);
        if (!there.equals(here)) {
            found.add(key.name() + " is " + here + " here and " + there + " at node " + voter.getNodeId()
                    + ". The controller's value applies, and any voter may become the controller: set it"
                    + " to the same value on every " + (key.roles().contains(Role.BROKER) ? "node" : "voter")
                    + (ClusterKeys.find(key.name()).isPresent()
                            ? ", or for the cluster with 'muster settings set'."
                            : "."));
        }
    }

    private void missingVoters(Map<HostPort, DescribeNodeReply> answers, List<String> logVoters, List<String> found) {
        Set<Integer> missing = new TreeSet<>(config.voters().stream()
                .filter(voter -> logVoters.isEmpty() || isNamed(voter, logVoters))
                .map(Voter::id)
                .toList());
        missing.remove(config.nodeId());
        answers.values().forEach(node -> missing.remove(node.getNodeId()));
        if (!missing.isEmpty()) {
            found.add("controller.quorum.bootstrap.servers does not contain voter "
                    + missing.stream().map(String::valueOf).collect(Collectors.joining(", "))
                    + " of controller.quorum.voters; add the listener of every voter.");
        }
    }

    static List<String> voters(List<Voter> voters) {
        return voters.stream()
                .sorted(Comparator.comparingInt(Voter::id))
                .map(Voter::toString)
                .toList();
    }
}
