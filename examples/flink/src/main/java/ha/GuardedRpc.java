package ha;

import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.flink.runtime.rpc.FencedRpcGateway;
import org.apache.flink.runtime.rpc.RpcEndpoint;
import org.apache.flink.runtime.rpc.RpcGateway;
import org.apache.flink.runtime.rpc.RpcServer;
import org.apache.flink.runtime.rpc.RpcService;
import org.apache.flink.runtime.rpc.exceptions.RpcException;
import org.apache.flink.runtime.taskexecutor.TaskExecutorGateway;
import org.apache.flink.util.concurrent.ScheduledExecutor;

/**
 * Drops a former leader's calls to task managers. When a frozen job manager resumes, it tells them to disconnect and to free their slots.
 * Flink does not fence those calls, so they would restart the successor's jobs. The lease shows at once that the leadership has ended.
 *
 * @param leaderships gives a check that is true for as long as the current leadership lasts
 */
record GuardedRpc(RpcService flink, Supplier<BooleanSupplier> leaderships) implements RpcService {
    @Override
    public <C extends RpcGateway> CompletableFuture<C> connect(String address, Class<C> type) {
        if (type != TaskExecutorGateway.class) {
            return flink.connect(address, type);
        }
        BooleanSupplier isLeader = leaderships.get();
        return flink.connect(address, type).thenApply(gateway -> guard(gateway, type, isLeader));
    }

    /** A method of a gateway is a remote call if it returns nothing or a future. */
    private static <C> C guard(C gateway, Class<C> type, BooleanSupplier isLeader) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("equals")) {
                return proxy == arguments[0];
            } else if (method.getReturnType() == void.class && !isLeader.getAsBoolean()) {
                return null;
            } else if (method.getReturnType() == CompletableFuture.class && !isLeader.getAsBoolean()) {
                return CompletableFuture.failedFuture(new RpcException("This job manager is no longer the leader."));
            }
            try {
                return method.invoke(gateway, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Override
    public <F extends Serializable, C extends FencedRpcGateway<F>> CompletableFuture<C> connect(
            String address, F token, Class<C> type) {
        return flink.connect(address, token, type);
    }

    @Override
    public String getAddress() {
        return flink.getAddress();
    }

    @Override
    public int getPort() {
        return flink.getPort();
    }

    @Override
    public <C extends RpcGateway> C getSelfGateway(Class<C> type, RpcServer server) {
        return flink.getSelfGateway(type, server);
    }

    @Override
    public <C extends RpcEndpoint & RpcGateway> RpcServer startServer(C endpoint, Map<String, String> loggingContext) {
        return flink.startServer(endpoint, loggingContext);
    }

    @Override
    public void stopServer(RpcServer server) {
        flink.stopServer(server);
    }

    @Override
    public ScheduledExecutor getScheduledExecutor() {
        return flink.getScheduledExecutor();
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        return flink.closeAsync();
    }
}
