package io.muster.node.config;

import io.muster.config.ConfigKey;
import io.muster.config.ControllerKeys;
import io.muster.config.NodeKeys;
import io.muster.config.QuorumKeys;
import io.muster.config.SecurityKeys;
import java.util.List;
import java.util.Optional;

/**
 * Keys of Kafka's {@code server.properties} that a node does not know, and what to do with them. Keys that mean the same here, such as
 * {@code node.id}, are in {@link io.muster.config.ConfigKeys} and need no entry.
 *
 * @param names the keys; {@code x.*} stands for all that begin with {@code x.}
 * @param answer what to do with them
 * @param clause which key or command does this here, or why there is none; Markdown
 */
record KafkaKey(List<String> names, Answer answer, String clause) {
    /** What becomes of a line that is moved from Kafka's file to this one. */
    enum Answer {
        /** Something here does the same under another name. */
        RENAMED("the equivalent is "),
        /** Muster does without it. */
        NOT_NEEDED("remove it, it is not needed here: "),
        /** It is about data and clients, which Muster does not touch. */
        APPLICATION("remove it, it belongs to your application: "),
        /** Muster cannot do this yet. */
        MISSING("remove it, it is not supported yet: ");

        private final String advice;

        Answer(String advice) {
            this.advice = advice;
        }
    }

    private static final String ANY = "*";

    /** The first entry that fits a key holds, so special cases stand before general ones. */
    static final List<KafkaKey> ALL = List.of(
            renamed(NodeKeys.NODE_ID, "", "broker.id"),
            renamed(
                    NodeKeys.LOG_DIR,
                    "a single directory, for Muster's own files only",
                    "log.dirs",
                    "metadata.log.dir"),
            renamed(
                    NodeKeys.LISTENER,
                    "one `host:port` without a protocol; a controller's Raft port is `quorum.listener`",
                    "listeners"),
            renamed(
                    NodeKeys.ADVERTISED_LISTENER,
                    "one `host:port` without a protocol; your application's own addresses are `broker.endpoints`",
                    "advertised.listeners"),
            notNeeded(
                    "brokers and tools use `listener`, controllers among themselves `quorum.listener`",
                    "controller.listener.names",
                    "inter.broker.listener.name",
                    "control.plane.listener.name"),
            renamed(
                    SecurityKeys.KEY_FILE,
                    "a PEM file; `security.certificate.file` holds its certificate",
                    "ssl.keystore.*",
                    "ssl.key.*"),
            renamed(SecurityKeys.CA_FILE, "a PEM file", "ssl.truststore.*"),
            renamed(
                    SecurityKeys.MODE,
                    "`required` is mutual TLS on all listeners except HTTP",
                    "listener.security.protocol.map",
                    "security.inter.broker.protocol",
                    "ssl.*"),
            missing("clients authenticate with certificates only (`muster cert`)", "sasl.*", "delegation.token.*"),
            notNeeded(
                    "certificates determine permissions (`muster cert`)",
                    "listener.name.*",
                    "authorizer.class.name",
                    "super.users",
                    "allow.everyone.if.no.acl.found",
                    "principal.builder.class"),
            renamed(
                    QuorumKeys.ELECTION_TIMEOUT_MS,
                    "the time that a voter waits for its leader",
                    "controller.quorum.fetch.timeout.ms"),
            notNeeded(
                    "derived from `quorum.election.timeout.ms`",
                    "controller.quorum.election.timeout.ms",
                    "controller.quorum.election.backoff.max.ms"),
            notNeeded(
                    "the timing of these messages is fixed",
                    "controller.quorum.append.linger.ms",
                    "controller.quorum.request.timeout.ms",
                    "controller.quorum.retry.backoff.ms"),
            renamed(
                    QuorumKeys.SNAPSHOT_INTERVAL_BATCHES,
                    "counted in log entries. The limit in bytes is fixed",
                    "metadata.log.max.record.bytes.between.snapshots",
                    "metadata.log.max.snapshot.interval.ms"),
            renamed(QuorumKeys.HISTORY_RETENTION_MS, "", "metadata.max.retention.ms"),
            renamed(QuorumKeys.HISTORY_RETENTION_BYTES, "", "metadata.max.retention.bytes"),
            notNeeded(
                    "the metadata log is trimmed after each snapshot, and the rest of its timing is fixed",
                    "metadata.log.*",
                    "metadata.max.*"),
            notNeeded("the voters store the metadata themselves", "zookeeper.*"),
            notNeeded("there is no protocol version to choose", "inter.broker.protocol.version"),
            renamed(
                    NodeKeys.NODE_ID,
                    "with the value `auto` on a node that is only a broker",
                    "broker.id.generation.enable",
                    "reserved.broker.max.id"),
            notNeeded(
                    "a node retries until it finds the controller",
                    "initial.broker.registration.timeout.ms",
                    "controller.socket.timeout.ms"),
            notNeeded("a graceful shutdown always hands over the node's partitions first", "controlled.shutdown.*"),
            notNeeded(
                    "balancing always returns leadership to preferred replicas; `muster balance pause` suspends it",
                    "auto.leader.rebalance.enable",
                    "leader.imbalance.per.broker.percentage"),
            renamed(ControllerKeys.BALANCE_INTERVAL_MS, "in milliseconds", "leader.imbalance.check.interval.seconds"),
            perResource("--partitions", "num.partitions"),
            perResource("--replicas", "default.replication.factor"),
            perResource("--unclean-election", "unclean.leader.election.enable"),
            perResource("--state replicated --min-ready", "min.insync.replicas"),
            notNeeded(
                    "resources are created only on request: `muster resources create`, `MusterAdmin.ensureResource`",
                    "auto.create.topics.enable"),
            notNeeded("`muster resources delete` needs no setting", "delete.topic.enable"),
            renamed(
                    NodeKeys.HTTP_LISTENER,
                    "which serves `/metrics` for Prometheus",
                    "metric.reporters",
                    "kafka.metrics.reporters",
                    "auto.include.jmx.reporter"),
            notNeeded("a value may refer to the environment: `${NAME}`", "config.providers"),
            application(
                    "Muster stores no messages",
                    "log.retention.*",
                    "log.segment.*",
                    "log.roll.*",
                    "log.flush.*",
                    "log.cleaner.*",
                    "log.cleanup.policy",
                    "log.index.*",
                    "log.message.*",
                    "remote.log.*",
                    "message.max.bytes",
                    "compression.type",
                    "num.recovery.threads.per.data.dir",
                    "background.threads"),
            application(
                    "the application replicates its data; the lag time is an argument of `ReadySet.track`",
                    "replica.*",
                    "num.replica.fetchers"),
            application(
                    "the application serves its clients itself",
                    "num.network.threads",
                    "num.io.threads",
                    "queued.max.requests",
                    "socket.*",
                    "connections.*",
                    "max.connections",
                    "max.connections.per.ip",
                    "fetch.*",
                    "quota.*"),
            application(
                    "Muster has no producers, consumers or transactions",
                    "offsets.*",
                    "group.*",
                    "transaction.*",
                    "transactional.*",
                    "producer.*",
                    "share.*"));

    /** What to do with a key of this name; empty if it is none of Kafka's, or a rare one. */
    static Optional<KafkaKey> find(String name) {
        return ALL.stream()
                .filter(key -> key.names.stream().anyMatch(pattern -> fits(pattern, name)))
                .findFirst();
    }

    static boolean fits(String pattern, String name) {
        return pattern.endsWith(ANY)
                ? name.startsWith(pattern.substring(0, pattern.length() - ANY.length()))
                : name.equals(pattern);
    }

    /** What to do next, for who has written {@code name} into a node's config file. */
    String sentenceFor(String name) {
        return name + " is a Kafka key; " + answer.advice + clause.replace("`", "");
    }

    private static KafkaKey renamed(ConfigKey<?> key, String remark, String... names) {
        String clause = "`" + key.name() + "`" + (remark.isEmpty() ? "" : ", " + remark);
        return new KafkaKey(List.of(names), Answer.RENAMED, clause);
    }

    private static KafkaKey perResource(String option, String name) {
        return new KafkaKey(
                List.of(name), Answer.RENAMED, "a per-resource option, `muster resources create " + option + "`");
    }

    private static KafkaKey notNeeded(String why, String... names) {
        return new KafkaKey(List.of(names), Answer.NOT_NEEDED, why);
    }

    private static KafkaKey application(String why, String... names) {
        return new KafkaKey(List.of(names), Answer.APPLICATION, why);
    }

    private static KafkaKey missing(String why, String... names) {
        return new KafkaKey(List.of(names), Answer.MISSING, why);
    }
}
