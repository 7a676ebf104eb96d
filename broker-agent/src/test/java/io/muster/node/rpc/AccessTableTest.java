package io.muster.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.ChangeOptions;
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
    void theChangesAreTheMethodsWithChangeOptions() {
        assertThat(AdminServiceGrpc.getServiceDescriptor().getMethods()).allSatisfy(method -> {
            boolean hasOptions = ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor())
                    .getMethodDescriptor().getInputType().getFields().stream()
                            .anyMatch(field -> field.getJavaType() == JavaType.MESSAGE
                                    && field.getMessageType().equals(ChangeOptions.getDescriptor()));
            assertThat(AccessTable.isChange(method.getFullMethodName()))
                    .as(method.getFullMethodName())
                    .isEqualTo(hasOptions);
        });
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
