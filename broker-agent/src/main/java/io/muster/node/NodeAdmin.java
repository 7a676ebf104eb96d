package io.muster.node;

import io.muster.client.MusterAdmin;
import io.muster.client.transport.Channels;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.time.Duration;

/**
 * Connects an admin client over a node's own channels, so that it follows the node's certificate checks and revocations. The factory for
 * that is private, because {@link Channels} must not appear in the public API. Stateless.
 */
final class NodeAdmin {
    private static final MethodHandle CONNECT = findFactory();

    private NodeAdmin() {}

    private static MethodHandle findFactory() {
        try {
            return MethodHandles.privateLookupIn(MusterAdmin.class, MethodHandles.lookup())
                    .findStatic(
                            MusterAdmin.class,
                            "connect",
                            MethodType.methodType(MusterAdmin.class, String.class, Duration.class, Channels.class));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("muster-client and muster-broker-agent must have the same version", e);
        }
    }

    static MusterAdmin connect(String nodes, Duration timeout, Channels channels) {
        try {
            return (MusterAdmin) CONNECT.invokeExact(nodes, timeout, channels);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("the factory declares no checked exception", e);
        }
    }
}
