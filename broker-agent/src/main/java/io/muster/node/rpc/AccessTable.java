package io.muster.node.rpc;

import static io.muster.security.Principal.Kind.NODE;
import static io.muster.security.Principal.Kind.OPERATOR;
import static io.muster.security.Principal.Kind.VIEWER;

import io.grpc.MethodDescriptor;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.FeedServiceGrpc;
import io.muster.rpc.v1.InspectionServiceGrpc;
import io.muster.rpc.v1.LeaseServiceGrpc;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.rpc.v1.SessionServiceGrpc;
import io.muster.rpc.v1.StatusServiceGrpc;
import io.muster.security.Principal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Who may call which method of the node's gRPC server, by the kind of the caller's certificate. A method that is not listed here is
 * refused for all. Stateless.
 */
final class AccessTable {
    /** A node may create resources, because applications ensure theirs at every start. The controller decides whether it may do more. */
    private static final Set<Principal.Kind> RESOURCES = Set.of(NODE, OPERATOR);

    private static final Set<Principal.Kind> CHANGE = Set.of(OPERATOR);
    private static final Set<Principal.Kind> READ = Set.of(NODE, OPERATOR, VIEWER);
    /** A node may ask for an id, a vote or a drain of its own; the controller looks at what exactly it asks for. */
    private static final Set<Principal.Kind> ABOUT_ITSELF = Set.of(NODE, OPERATOR);

    private static final Set<Principal.Kind> MEMBER = Set.of(NODE);

    private static final Map<String, Set<Principal.Kind>> ALLOWED = allowed();

    private AccessTable() {}

    private static Map<String, Set<Principal.Kind>> allowed() {
        Map<String, Set<Principal.Kind>> table = new HashMap<>();
        allow(
                table,
                MEMBER,
                List.of(
                        LeaseServiceGrpc.getRenewMethod(),
                        LeaseServiceGrpc.getReportPromisesMethod(),
                        SessionServiceGrpc.getSessionMethod(),
                        SessionServiceGrpc.getWatchControllerMethod(),
                        SessionServiceGrpc.getConfirmDeathMethod()));
        allow(
                table,
                ABOUT_ITSELF,
                List.of(
                        AdminServiceGrpc.getAssignNodeIdMethod(),
                        AdminServiceGrpc.getChangeVotersMethod(),
                        AdminServiceGrpc.getSetBrokerCordonMethod(),
                        AdminServiceGrpc.getStartOperationMethod(),
                        AdminServiceGrpc.getChangeOperationMethod()));
        // threads and settings are not for viewers
        allow(table, Set.of(OPERATOR), List.of(InspectionServiceGrpc.getDumpNodeMethod()));
        allow(
                table,
                RESOURCES,
                List.of(
                        AdminServiceGrpc.getCreateResourceMethod(),
                        AdminServiceGrpc.getEnsureResourcesMethod(),
                        AdminServiceGrpc.getAlterResourceMethod(),
                        AdminServiceGrpc.getDeleteResourceMethod()));
        allow(
                table,
                READ,
                List.of(
                        NodeServiceGrpc.getDescribeNodeMethod(),
                        FeedServiceGrpc.getWatchMethod(),
                        InspectionServiceGrpc.getInspectNodeMethod(),
                        StatusServiceGrpc.getDescribeStatusMethod(),
                        StatusServiceGrpc.getReadRecentHistoryMethod(),
                        AdminServiceGrpc.getDescribeQuorumMethod(),
                        AdminServiceGrpc.getListBrokersMethod(),
                        AdminServiceGrpc.getDescribeBrokerMethod(),
                        AdminServiceGrpc.getListResourcesMethod(),
                        AdminServiceGrpc.getDescribeResourceMethod(),
                        AdminServiceGrpc.getListPartitionsMethod(),
                        AdminServiceGrpc.getDescribePartitionMethod(),
                        AdminServiceGrpc.getListCheckpointsMethod(),
                        AdminServiceGrpc.getListJobsMethod(),
                        AdminServiceGrpc.getReadHistoryMethod(),
                        AdminServiceGrpc.getReplayHistoryMethod(),
                        AdminServiceGrpc.getListOperationsMethod(),
                        AdminServiceGrpc.getDescribeBalanceMethod(),
                        AdminServiceGrpc.getCanStopMethod(),
                        AdminServiceGrpc.getForecastMethod(),
                        AdminServiceGrpc.getExplainPartitionMethod(),
                        AdminServiceGrpc.getExplainBrokerMethod(),
                        AdminServiceGrpc.getListSettingsMethod(),
                        AdminServiceGrpc.getDescribeFeaturesMethod(),
                        AdminServiceGrpc.getListRevocationsMethod()));
        allow(
                table,
                CHANGE,
                List.of(
                        AdminServiceGrpc.getSetBrokerFenceMethod(),
                        AdminServiceGrpc.getLiftFencingHoldMethod(),
                        AdminServiceGrpc.getReassignPartitionMethod(),
                        AdminServiceGrpc.getMovePartitionMethod(),
                        AdminServiceGrpc.getElectLeaderMethod(),
                        AdminServiceGrpc.getReleasePartitionMethod(),
                        AdminServiceGrpc.getSetCheckpointMethod(),
                        AdminServiceGrpc.getClearCheckpointsMethod(),
                        AdminServiceGrpc.getRunJobMethod(),
                        AdminServiceGrpc.getSetBrokerTraitsMethod(),
                        AdminServiceGrpc.getFreeBrokerIdMethod(),
                        AdminServiceGrpc.getPauseBalanceMethod(),
                        AdminServiceGrpc.getSetSettingsMethod(),
                        AdminServiceGrpc.getFinalizeFeaturesMethod(),
                        AdminServiceGrpc.getSetRevocationMethod(),
                        AdminServiceGrpc.getCancelVoterChangeMethod(),
                        AdminServiceGrpc.getTransferControllerMethod()));
        return Map.copyOf(table);
    }

    private static void allow(
            Map<String, Set<Principal.Kind>> table, Set<Principal.Kind> kinds, List<MethodDescriptor<?, ?>> methods) {
        methods.forEach(method -> table.put(method.getFullMethodName(), kinds));
    }

    /** The kinds of principal that may call {@code method}, "package.Service/Method"; empty for a method that is not listed. */
    static Set<Principal.Kind> allowed(String method) {
        return ALLOWED.getOrDefault(method, Set.of());
    }

    /** True if {@code method} is an administrative change. */
    static boolean isChange(String method) {
        return method.startsWith(AdminServiceGrpc.SERVICE_NAME + "/")
                && !allowed(method).contains(VIEWER);
    }
}
