package io.muster.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.FeedServiceGrpc;
import io.muster.rpc.v1.InspectionServiceGrpc;
import io.muster.rpc.v1.LeaseServiceGrpc;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.rpc.v1.SessionServiceGrpc;
import io.muster.rpc.v1.StatusServiceGrpc;
import io.muster.security.Principal.Kind;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AccessTableTest {
    /** A new method needs a decision about who may call it. Until then nobody may. */
    @Test
    void everyMethodOfEveryServiceIsListed() {
        Stream<ServiceDescriptor> services = Stream.of(
                AdminServiceGrpc.getServiceDescriptor(),
                FeedServiceGrpc.getServiceDescriptor(),
                LeaseServiceGrpc.getServiceDescriptor(),
                NodeServiceGrpc.getServiceDescriptor(),
                InspectionServiceGrpc.getServiceDescriptor(),
                StatusServiceGrpc.getServiceDescriptor(),
                SessionServiceGrpc.getServiceDescriptor());
        assertThat(services.flatMap(service -> service.getMethods().stream())
                        .map(MethodDescriptor::getFullMethodName)
                        .filter(method -> AccessTable.allowed(method).isEmpty()))
                .isEmpty();
    }

    @Test
    void viewerChangesNothingAndOnlyNodesHaveSessions() {
        String change = AdminServiceGrpc.getSetBrokerFenceMethod().getFullMethodName();
        assertThat(AccessTable.allowed(change)).containsExactly(Kind.OPERATOR);
        assertThat(AccessTable.allowed(SessionServiceGrpc.getSessionMethod().getFullMethodName()))
                .containsExactly(Kind.NODE);
        assertThat(AccessTable.allowed("muster.rpc.v1.AdminService/NotThere")).isEmpty();
    }
}
