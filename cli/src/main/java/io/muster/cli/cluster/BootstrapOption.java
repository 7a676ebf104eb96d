package io.muster.cli.cluster;

import io.muster.cli.cluster.Contexts.Target;
import io.muster.client.Credentials;
import io.muster.client.MusterAdmin;
import io.muster.client.MusterClient;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Where a command finds the cluster. */
public final class BootstrapOption {
    private static final String LOCAL = "127.0.0.1:9090";

    @Option(
            names = "--bootstrap",
            paramLabel = "HOST:PORT[,HOST:PORT...]",
            converter = Addresses.Converter.class,
            description = {
                "gRPC addresses of one or more nodes. Any node can direct the command to the controller.",
                "Default: $MUSTER_BOOTSTRAP, else the current context, else the addresses in a node's config file, else "
                        + "127.0.0.1:9090. A --config file without TLS comes first."
            })
    private @Nullable Addresses bootstrap;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = {
                "The .properties file from 'muster cert user', to connect with TLS. Or a node's config file, to connect "
                        + "to its cluster, with its certificate if it uses TLS.",
                "Default: $MUSTER_CONFIG, else the context's file, else no TLS."
            })
    private @Nullable Path config;

    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "A context saved with 'muster context set'. Overrides the environment.")
    private @Nullable String context;

    /** @param timeout how long each call may take, including elections */
    public MusterAdmin connect(Duration timeout) {
        Target to = target(System.getenv());
        return to.config() == null
                ? MusterAdmin.connect(to.bootstrap(), timeout)
                : MusterAdmin.connect(to.bootstrap(), timeout, Credentials.read(to.config()));
    }

    /** @param timeout how long it may take until the routes are known */
    public MusterClient follow(Duration timeout) {
        Target to = target(System.getenv());
        if (to.config() != null) {
            return MusterClient.connect(to.bootstrap(), timeout, Credentials.read(to.config()));
        }
        try {
            return MusterClient.connect(to.bootstrap(), timeout);
        } catch (MusterException e) {
            throw ConnectionAdvice.forPlaintextFeed(e);
        }
    }

    /** Options win over the environment, and that over the context in use. */
    Target target(Map<String, String> environment) {
        Target base = context == null ? implied(environment) : new Contexts(environment).get(context);
        Path file = config == null ? base.config() : config;
        Optional<NodeFile> node = Optional.ofNullable(file).flatMap(NodeFile::read);
        boolean usesTls = node.map(NodeFile::usesTls).orElse(true);
        // Scripts pass a file with a certificate for that alone, and name the cluster in the environment.
        boolean fileWins = base.bootstrap().isEmpty() || (config != null && context == null && !usesTls);
        String listed = fileWins && node.isPresent() ? node.get().bootstrap() : base.bootstrap();
        try {
            Addresses addresses = bootstrap == null
                    ? new Addresses.Converter().convert(listed.isEmpty() ? LOCAL : listed)
                    : bootstrap;
            return new Target(addresses.joined(), usesTls ? file : null);
        } catch (TypeConversionException e) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT, "MUSTER_BOOTSTRAP or the context is invalid: " + e.getMessage(), e);
        }
    }

    /** The certificate of the context in use goes to its own cluster only. The addresses are empty if nothing names any. */
    private Target implied(Map<String, String> environment) {
        Target target = new Target(environment.getOrDefault("MUSTER_BOOTSTRAP", ""), null);
        if (bootstrap == null && target.bootstrap().isEmpty()) {
            Contexts contexts = new Contexts(environment);
            target = contexts.current().map(contexts::get).orElse(target);
        }
        String file = environment.getOrDefault("MUSTER_CONFIG", "");
        return file.isEmpty() ? target : new Target(target.bootstrap(), Path.of(file));
    }

    String repeated() {
        return (context == null ? "" : " --context " + context)
                + (bootstrap == null ? "" : " --bootstrap " + bootstrap.joined())
                + (config == null ? "" : " --config '" + config + "'");
    }
}
