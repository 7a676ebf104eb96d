package io.muster.node;

import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import io.muster.client.transport.Channels;
import io.muster.rpc.v1.ResourceInfo;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.time.Duration;

/**
 * Connects an admin client over a node's own channels, so that it follows the node's certificate checks and revocations. The factory for
 * that is private, because {@link Channels} must not appear in the public API. So is the call for declared resources. Stateless.
 */
public final class NodeAdmin {
    private static final MethodHandle CONNECT;
    private static final MethodHandle ENSURE_NOW;

    static {
        try {
            MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(MusterAdmin.class, MethodHandles.lookup());
            CONNECT = lookup.findStatic(
                    MusterAdmin.class,
                    "connect",
                    MethodType.methodType(MusterAdmin.class, String.class, Duration.class, Channels.class));
            ENSURE_NOW = lookup.findVirtual(
                    MusterAdmin.class,
                    "ensureNow",
                    MethodType.methodType(ResourceInfo.class, String.class, ResourceSpec.class));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("muster-client and muster-broker-agent must have the same version", e);
        }
    }

    private NodeAdmin() {}

    static MusterAdmin connect(String nodes, Duration timeout, Channels channels) {
        return (MusterAdmin) invoke(CONNECT, nodes, timeout, channels);
    }

    /** One attempt of {@link MusterAdmin#ensureResource} on this thread, which does not wait for brokers. */
    public static void ensureNow(MusterAdmin admin, String name, ResourceSpec spec) {
        var unused = invoke(ENSURE_NOW, admin, name, spec);
    }

    private static Object invoke(MethodHandle method, Object first, Object second, Object third) {
        try {
            return method.invoke(first, second, third);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("the method declares no checked exception", e);
        }
    }
}
