package io.muster.netty;

import io.muster.shaded.io.netty.channel.epoll.Epoll;
import org.jspecify.annotations.Nullable;

/**
 * Decides between epoll and NIO. Netty's {@link Epoll} loads its library as soon as it is asked, and the JDK then prints a warning unless
 * native access is enabled. gRPC asks by reflection; this module's build points it here, so the methods have the names of {@link Epoll}'s.
 * Stateless.
 */
public final class NativeTransport {
    private NativeTransport() {}

    public static boolean isAvailable() {
        return unavailabilityCause() == null;
    }

    public static @Nullable Throwable unavailabilityCause() {
        return NativeTransport.class.getModule().isNativeAccessEnabled()
                ? Epoll.unavailabilityCause()
                : new UnsupportedOperationException("native access is not enabled");
    }
}
