package io.muster.it.soak;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.ObjectName;

/** The broker of the replicated example, with a port that reports what its JVM uses. This saves the start of a {@code jcmd} for each sample. */
public final class SoakNode {
    private static final int READ_TIMEOUT_MS = 300_000;

    private SoakNode() {}

    /** @param args the config file, the data directory, the broker's port, the port for {@link #readUsage}, the example's classes */
    public static void main(String[] args) throws Exception {
        ServerSocket server = new ServerSocket(Integer.parseInt(args[3]), 1, InetAddress.getLoopbackAddress());
        Thread thread = new Thread(() -> serve(server), "soak-usage");
        thread.setDaemon(true);
        thread.start();
        new URLClassLoader(new URL[] {Path.of(args[4]).toUri().toURL()})
                .loadClass("log.Broker")
                .getMethod("main", String[].class)
                .invoke(null, (Object) new String[] {args[0], args[1], args[2]});
    }

    /** The node's descriptors and threads, and its class histogram after a full collection. {@link Sample} parses it. */
    public static String readUsage(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(READ_TIMEOUT_MS);
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void serve(ServerSocket server) {
        while (true) {
            try (Socket socket = server.accept()) {
                socket.getOutputStream().write(usage().getBytes(StandardCharsets.UTF_8));
            } catch (IOException | JMException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    static String usage() throws JMException {
        // Counted first, because a collection closes leaked sockets and files.
        long descriptors =
                ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getOpenFileDescriptorCount();
        String threads = Thread.getAllStackTraces().entrySet().stream()
                .map(thread -> (isExpiring(thread.getValue()) ? "expiring " : "thread ")
                        + thread.getKey().getName() + "\n")
                .sorted()
                .collect(Collectors.joining());
        Object histogram = ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {new String[0]},
                        new String[] {String[].class.getName()});
        return "descriptors " + descriptors + "\n" + threads + histogram;
    }

    /** An idle pool thread that ends after a timeout. The number of these follows the load of the machine, and cannot leak. */
    private static boolean isExpiring(StackTraceElement[] stack) {
        return IntStream.range(1, stack.length)
                .anyMatch(i -> stack[i].getClassName().equals(ThreadPoolExecutor.class.getName())
                        && stack[i].getMethodName().equals("getTask")
                        && stack[i - 1].getMethodName().equals("poll"));
    }
}
