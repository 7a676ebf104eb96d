package io.muster.node;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.client.InternalAdmin;
import io.muster.client.MusterAdmin;
import io.muster.client.locate.VoterView;
import io.muster.client.transport.Channels;
import io.muster.client.transport.EventLoops;
import io.muster.config.SecurityKeys;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.HostPort;
import io.muster.net.NodeId;
import io.muster.node.config.NodeConfig;
import io.muster.node.rpc.AccessControl;
import io.muster.node.rpc.Negotiators;
import io.muster.node.voter.VoterRole;
import io.muster.security.Identity;
import io.muster.security.Refusals;
import io.muster.security.TransportSecurity;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** How one node proves who it is, and checks others: for its gRPC server, its channels and its own administration. Thread-safe. */
final class NodeSecurity implements AutoCloseable {
    private static final double MS_PER_S = 1_000;

    private final NodeConfig config;
    private final String clusterId;
    private final VoterView voters;
    private final TransportSecurity transport;
    private final Optional<AccessControl> access;

    /** Before the node has its identity, or without a node. */
    NodeSecurity(NodeConfig config, MeterRegistry registry) {
        this(config, "", configuredVoters(config), registry);
    }

    static VoterView configuredVoters(NodeConfig config) {
        return new VoterView(
                config.controllerServers().stream().map(HostPort::toString).toList());
    }

    /** @throws MusterException INVALID_ARGUMENT if the certificate cannot be used, or is that of somebody else */
    NodeSecurity(NodeConfig config, String clusterId, VoterView voters, MeterRegistry registry) {
        this.config = config;
        this.clusterId = clusterId;
        this.voters = voters;
        this.transport = TransportSecurity.of(
                config.settings(),
                hosts(config),
                new Refusals((kind, method) -> Counter.builder("muster.access.refused")
                        .description("Calls and handshakes that were refused for their certificate")
                        .tags("role", kind, "method", method)
                        .register(registry)
                        .increment()));
        transport.identity().ifPresent(identity -> checkOwn(identity, config.nodeId()));
        transport.identity().ifPresent(identity -> measure(identity, registry));
        this.access = transport.identity().map(identity -> new AccessControl(identity, transport.refusals()));
    }

    private static List<String> hosts(NodeConfig config) {
        String advertised = config.advertisedListener().host();
        return config.isController()
                ? List.of(advertised, config.quorumEndpoint().host())
                : List.of(advertised);
    }

    private void checkOwn(Identity identity, int nodeId) {
        if (config.isController()
                ? !identity.principal().isVoter(nodeId)
                : !identity.principal().isNode(nodeId)) {
            transport.close();
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The certificate of this node (security.certificate.file) is that of " + identity.principal()
                            + ", and node.id is " + NodeId.text(nodeId) + ". Give it the certificate of node/"
                            + NodeId.text(nodeId) + ", or see security.shared.identity.");
        }
    }

    private static void measure(Identity identity, MeterRegistry registry) {
        Gauge.builder(
                        "muster.certificate.expiry.seconds",
                        () -> (identity.endMs() - System.currentTimeMillis()) / MS_PER_S)
                .description("Time until the certificate of this node expires; negative once it has")
                .register(registry);
        Gauge.builder("muster.certificate.expiring", () -> System.currentTimeMillis() > identity.warningMs() ? 1 : 0)
                .description(
                        "1 while the certificate of this node, or an authority above it, is in the last twelfth of its lifetime and its last week")
                .register(registry);
        Gauge.builder(
                        "muster.certificate.reload.failed",
                        () -> identity.problem().isEmpty() ? 0 : 1)
                .description("1 while the files with key and certificates have changed and cannot be used")
                .register(registry);
    }

    TransportSecurity transport() {
        return transport;
    }

    Channels channels() {
        return Channels.of(transport);
    }

    /** The identity of the HTTP endpoint; empty if it serves plaintext. */
    Optional<Identity> forHttp() {
        return transport.identity().filter(identity -> config.get(SecurityKeys.HTTP_TLS));
    }

    /** Has the gRPC server check its callers. */
    void prepare(NettyServerBuilder server, @Nullable VoterRole voter, EventLoops loops) {
        access.ifPresent(server::intercept);
        if (voter != null) {
            voter.prepare(server, Negotiators.of(transport, loops.leaseLoops()));
        } else if (access.isPresent()) {
            server.protocolNegotiator(Negotiators.of(transport, null));
        }
    }

    /** Follows the revocations in the cluster's log, and ends calls whose certificate no longer counts. */
    void check(Set<String> revoked) {
        transport.identity().ifPresent(identity -> identity.revoke(revoked));
        access.ifPresent(AccessControl::check);
    }

    /** A client for this node's own cluster. The caller closes it before this. */
    MusterAdmin admin(Duration timeout) {
        return InternalAdmin.connect(clusterId, voters, timeout, channels());
    }

    @Override
    public void close() {
        transport.close();
    }
}
