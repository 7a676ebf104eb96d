package io.muster.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/** The addresses at which a machine reaches itself. Stateless. */
public final class Loopback {
    private Loopback() {}

    /** True if a process here can listen at {@code [::1]}. */
    public static boolean hasIpv6() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("::1"))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
