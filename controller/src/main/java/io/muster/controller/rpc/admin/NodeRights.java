package io.muster.controller.rpc.admin;

import io.muster.client.transport.ErrorStatus;
import io.muster.config.ClusterKeys;
import io.muster.config.ConfigKey;
import io.muster.config.ControllerKeys;
import io.muster.config.QuorumKeys;
import io.muster.config.Settings;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.OperationKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.security.Caller;
import io.muster.security.Principal;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** What the holder of a node's certificate may change. Operators, and callers without TLS, pass. Stateless. */
final class NodeRights {
    private static final String OWN_DRAIN = "drain its own leaderships or leave the cluster, and undo that.";

    private NodeRights() {}

    /** The options of the current call. A node cannot act as an operator. */
    static ChangeOptions ofCaller(ChangeOptions options) {
        return Caller.current()
                .filter(caller -> caller.kind() == Principal.Kind.NODE)
                .map(node -> options.toBuilder().setByBroker(true).build())
                .orElse(options);
    }

    static void check(StartOperationRequest request) {
        require(node -> isOwnDrain(node, request.getKind(), request.getBrokersList()), OWN_DRAIN);
    }

    static void check(ChangeOperationRequest request, MetadataImage image) {
        require(
                node -> image.operations()
                        .find(request.getId())
                        .filter(operation -> isOwnDrain(node, operation.getKind(), operation.getBrokersList()))
                        .filter(operation ->
                                operation.getKind() != OperationKind.DECOMMISSION || operation.getByBroker())
                        .isPresent(),
                OWN_DRAIN);
    }

    static void check(SetBrokerCordonRequest request) {
        require(node -> node.isNode(request.getId()), OWN_DRAIN);
    }

    /**
     * A voter can change the log. So a node that is none becomes one only with the consent of an operator, or of the controller's config.
     *
     * @param own the settings of the controller's node
     */
    static void check(ChangeVotersRequest request, List<VoterStatus> voters, Settings own) {
        require(node -> !node.isShared(), "run brokers, not voters.");
        boolean removesTheLiving = request.hasRemove()
                && voters.stream().anyMatch(voter -> voter.nodeId() == request.getRemove() && voter.isRunning());
        requireNow(
                node -> request.hasAdd() && node.isNode(request.getAdd()) && !removesTheLiving,
                "add itself as a voter, or replace a voter that does not respond.");
        requireNow(
                node -> own.get(QuorumKeys.AUTO_JOIN)
                        || voters.stream().anyMatch(voter -> voter.nodeId() == request.getAdd()),
                "become a voter if the voters have controller.quorum.auto.join.enable=true. Set that, or run 'muster quorum add-voter "
                        + request.getAdd() + "'.");
    }

    /** @param own the settings of the controller's node */
    static void check(AlterResourceRequest request, MetadataImage image, Settings own) {
        checkManagesResources(image, own);
        boolean enablesUncleanElection = request.getFailures().getUncleanElection()
                && image.resource(request.getName())
                        .filter(resource -> resource.policy().failures().getUncleanElection())
                        .isEmpty();
        requireNow(
                node -> !request.getAcceptLoss() && !enablesUncleanElection,
                "alter, pause, resume and delete resources; accepting data loss and enabling unclean election require an "
                        + "operator's certificate.");
    }

    /** @param own the settings of the controller's node */
    static void checkManagesResources(MetadataImage image, Settings own) {
        ConfigKey<Boolean> key = ControllerKeys.MEMBERS_MANAGE_RESOURCES;
        requireNow(
                node -> ClusterKeys.over(own, image.settings().values()).get(key),
                "create resources. An operator can permit nodes to alter, pause, resume and delete them: 'muster settings set "
                        + key.name() + "=true'.");
    }

    private static boolean isOwnDrain(Principal node, OperationKind kind, List<Integer> brokers) {
        return (kind == OperationKind.DRAIN_LEADERS || kind == OperationKind.DECOMMISSION)
                && Set.copyOf(brokers).size() <= 1
                && brokers.stream().allMatch(node::isNode);
    }

    /** For a right that is the same for all attempts of a request. */
    private static void require(Predicate<Principal> isAllowed, String what) {
        require(isAllowed, what, UnaryOperator.identity());
    }

    /** For a right that depends on settings or state, so that an earlier attempt may have had it. */
    private static void requireNow(Predicate<Principal> isAllowed, String what) {
        require(isAllowed, what, ErrorStatus::accessDenial);
    }

    private static void require(Predicate<Principal> isAllowed, String what, UnaryOperator<String> message) {
        Caller.current()
                .filter(caller -> caller.kind() != Principal.Kind.OPERATOR && !isAllowed.test(caller))
                .ifPresent(caller -> {
                    throw new MusterException(ErrorCode.PERMISSION_DENIED, message.apply(caller + " may only " + what));
                });
    }
}
