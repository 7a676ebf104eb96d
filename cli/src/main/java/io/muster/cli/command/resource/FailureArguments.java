package io.muster.cli.command.resource;

import io.muster.cli.input.DurationConverter;
import io.muster.cli.output.Facts;
import io.muster.log.v1.FailurePolicy;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.text.Lengths;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** What a resource wants when brokers fail or stop. */
final class FailureArguments {
    /** In a request: as everywhere in the cluster. */
    private static final int AS_THE_CLUSTER = -1;

    @Option(
            names = "--replacement-delay",
            paramLabel = "TIME|cluster",
            converter = Delay.class,
            description = "Delay before the replicas of a lost broker are reassigned: 30s, 10m, 0. cluster: follow "
                    + "replacement.delay.ms.")
    private @Nullable Long replacementDelayMs;

    @Option(
            names = "--min-ready",
            paramLabel = "N|default",
            converter = Count.class,
            description =
                    "Minimum ready replicas per partition, required by 'muster brokers can-stop' and by writes to a replicated"
                            + " resource. default: for a durable resource all but one, at most 2; otherwise 0.")
    private @Nullable Integer minReady;

    /** The value of an option that is on or off. */
    enum Switch {
        on,
        off
    }

    @Option(
            names = "--unclean-election",
            paramLabel = "on|off",
            description =
                    "on: when no ready replica of a durable partition is left, another replica leads it without the"
                            + " newest data. off: the partition waits.")
    private @Nullable Switch unclean;

    @Option(
            names = "--release-timeout",
            paramLabel = "TIME|cluster",
            converter = Delay.class,
            description = "Timeout for the previous owner to release a partition: 30s, 5m; at most 1h. cluster: follow "
                    + "broker.release.timeout.ms.")
    private @Nullable Long releaseTimeoutMs;

    @Option(
            names = "--lead-timeout",
            paramLabel = "TIME|cluster",
            converter = Delay.class,
            description =
                    "How long 'lead' may run before another broker is tried: 90s, 5m; 1s to 24h. cluster: follow each "
                            + "broker's broker.lead.timeout.ms.")
    private @Nullable Long leadTimeoutMs;

    @Option(
            names = "--prepare-timeout",
            paramLabel = "TIME|cluster",
            converter = Delay.class,
            description =
                    "How long 'prepare' may run without progress before another broker is tried: 30m, 2h; 1s to 24h. "
                            + "cluster: follow each broker's broker.prepare.timeout.ms.")
    private @Nullable Long prepareTimeoutMs;

    @Option(
            names = "--serve-without-quorum",
            paramLabel = "on|off",
            description =
                    "on: an owner keeps serving when its lease expires, until it learns of a revoke or a fence. Only for"
                            + " ownership 'fenced'; reads may then be stale.")
    private @Nullable Switch withoutQuorum;

    private static final class Delay implements ITypeConverter<Long> {
        @Override
        public Long convert(String value) {
            return switch (value) {
                case "cluster" -> (long) AS_THE_CLUSTER;
                case "0", "0s" -> 0L;
                default -> new DurationConverter().convert(value).toMillis();
            };
        }
    }

    private static final class Count implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String value) {
            if (value.equals("default")) {
                return AS_THE_CLUSTER;
            }
            if (!value.matches("\\d{1,2}")) {
                throw new TypeConversionException(
                        "'" + value + "' is not a number of replicas: write 0, 1, 2 or default");
            }
            return Integer.valueOf(value);
        }
    }

    /** Empty if nothing is asked for. */
    Optional<FailurePolicy> policy() {
        FailurePolicy.Builder policy = FailurePolicy.newBuilder();
        if (replacementDelayMs != null) {
            policy.setReplacementDelayMs(replacementDelayMs);
        }
        if (minReady != null) {
            policy.setMinReady(minReady);
        }
        if (unclean != null) {
            policy.setUncleanElection(unclean == Switch.on);
        }
        if (releaseTimeoutMs != null) {
            policy.setReleaseTimeoutMs(releaseTimeoutMs);
        }
        if (leadTimeoutMs != null) {
            policy.setLeadTimeoutMs(leadTimeoutMs);
        }
        if (prepareTimeoutMs != null) {
            policy.setPrepareTimeoutMs(prepareTimeoutMs);
        }
        if (withoutQuorum != null) {
            policy.setServeWithoutQuorum(withoutQuorum == Switch.on);
        }
        FailurePolicy asked = policy.build();
        return asked.equals(FailurePolicy.getDefaultInstance()) ? Optional.empty() : Optional.of(asked);
    }

    /** Adds what is in force, and says what comes from the cluster. */
    static void show(ResourceInfo resource, Facts facts) {
        FailurePolicy policy = resource.getFailures();
        facts.add(
                        "ReplacementDelay",
                        policy.hasReplacementDelayMs()
                                ? Lengths.words(Duration.ofMillis(policy.getReplacementDelayMs()))
                                : "cluster default (replacement.delay.ms)")
                .add("MinReady", policy.hasMinReady() ? policy.getMinReady() : "default")
                .add("UncleanElection", policy.getUncleanElection() ? "on" : "off")
                .add(
                        "ReleaseTimeout",
                        policy.hasReleaseTimeoutMs()
                                ? Lengths.words(Duration.ofMillis(policy.getReleaseTimeoutMs()))
                                : "cluster default (broker.release.timeout.ms)")
                .add(
                        "LeadTimeout",
                        policy.hasLeadTimeoutMs()
                                ? Lengths.words(Duration.ofMillis(policy.getLeadTimeoutMs()))
                                : "broker default (broker.lead.timeout.ms)")
                .add(
                        "PrepareTimeout",
                        policy.hasPrepareTimeoutMs()
                                ? Lengths.words(Duration.ofMillis(policy.getPrepareTimeoutMs()))
                                : "broker default (broker.prepare.timeout.ms)")
                .add("ServeWithoutQuorum", policy.getServeWithoutQuorum() ? "on" : "off");
    }
}
