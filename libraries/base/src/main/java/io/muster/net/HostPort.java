package io.muster.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;

/**
 * An address in the format of configs, the metadata log, the wire protocol and the command line. gRPC and Ratis accept
 * every address that {@link #parse} returns, because all three parse it as the authority of a {@link URI}.
 *
 * @param host name or address, without brackets; empty means all interfaces
 * @param port 1 to 65535
 */
public record HostPort(String host, int port) {
    private static final int PORT_MAX = 65_535;
    /** Limits of DNS. */
    private static final int NAME_CHARS_MAX = 253;

    private static final int LABEL_CHARS_MAX = 63;
    private static final String IPV4 = "\\d{1,3}(\\.\\d{1,3}){3}";

    /**
     * Reads {@code host:port}. An IPv6 address must be in brackets. An IPv4 address may be, so that one template serves both.
     * {@code :port} means all interfaces.
     *
     * @throws IllegalArgumentException with the reason, as a message for an operator
     */
    public static HostPort parse(String text) {
        if (text.contains("/")) {
            throw new IllegalArgumentException("'" + text + "' must be host:port, without a scheme, a path or spaces");
        }
        int colon = text.lastIndexOf(':');
        if (colon < 0 || (text.startsWith("[") && text.endsWith("]"))) {
            throw new IllegalArgumentException("'" + text + "' has no port; write host:port");
        }
        String host = text.substring(0, colon);
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        if (bracketed) {
            host = host.substring(1, host.length() - 1);
        } else if (host.contains(":")) {
            throw new IllegalArgumentException(
                    "'" + text + "' must be host:port; put an IPv6 address in brackets, as in [::1]:9090");
        }
        HostPort parsed = new HostPort(host, parsePort(text, text.substring(colon + 1)));
        if (!host.isEmpty() || bracketed) {
            checkHost(text, host, bracketed && !host.matches(IPV4));
        }
        return parsed;
    }

    /** Like {@link #parse}, but empty if the text is invalid. Registration does not check the syntax of a broker's host. */
    public static Optional<HostPort> tryParse(String text) {
        try {
            return Optional.of(parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static int parsePort(String text, String digits) {
        if (!digits.matches("\\d{1,9}")) {
            throw new IllegalArgumentException("'" + text + "' must end in a port number");
        }
        int port = Integer.parseInt(digits);
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException("port " + port + " of '" + text + "' is not between 1 and " + PORT_MAX);
        }
        return port;
    }

    private static void checkHost(String text, String host, boolean bracketed) {
        if (host.chars().anyMatch(c -> c <= ' ' || c == '/' || c == '@' || c == ',')) {
            throw new IllegalArgumentException("'" + text + "' must be host:port, without a scheme, a path or spaces");
        }
        String written = bracketed ? "[" + host + "]" : host;
        String read;
        try {
            read = new URI("muster", null, written, 1, null, null, null).getHost();
        } catch (URISyntaxException e) {
            read = null;
        }
        if (!written.equals(read) || bracketed != host.contains(":")) {
            throw new IllegalArgumentException("'" + host + "' in '" + text
                    + "' is not a valid host name or address: a name may contain only letters, digits, hyphens and dots (no "
                    + "underscore), and its last part must start with a letter");
        }
        if (!bracketed && tooLong(host)) {
            throw new IllegalArgumentException("the host name in '" + text + "' is too long: at most " + NAME_CHARS_MAX
                    + " characters in total and " + LABEL_CHARS_MAX + " between two dots");
        }
    }

    private static boolean tooLong(String host) {
        if (host.length() > NAME_CHARS_MAX) {
            return true;
        }
        for (String label : host.split("\\.", -1)) {
            if (label.length() > LABEL_CHARS_MAX) {
                return true;
            }
        }
        return false;
    }

    /** True if it stands for all interfaces of the host, so that others cannot connect to it. */
    public boolean isWildcard() {
        return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
    }

    /** True if only processes of the same machine can reach it. Names other than {@code localhost} are not looked up. */
    public boolean isLoopback() {
        return host.equalsIgnoreCase("localhost") || host.equals("::1") || host.matches("127(\\.\\d{1,3}){3}");
    }

    /**
     * True if the host is the IP address of one of this machine's interfaces. A name never is: it may resolve to another address here than
     * on other machines, or not yet at all.
     */
    public boolean isInterfaceAddress() {
        try {
            return !isWildcard()
                    && !HostLookup.needsNameServer(host)
                    && NetworkInterface.getByInetAddress(InetAddress.getByName(host)) != null;
        } catch (IOException e) {
            return false; // such as an IPv6 address whose zone is an interface of another machine
        }
    }

    /** True if two listeners on one host cannot use both addresses. */
    public boolean clashesWith(HostPort other) {
        return port == other.port && (host.equalsIgnoreCase(other.host) || isWildcard() || other.isWildcard());
    }

    /** The address to bind to. */
    public InetSocketAddress bindAddress() {
        return isWildcard() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
    }

    /** {@code host:port}, with an IPv6 address in brackets. */
    public static String format(String host, int port) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** The format that {@link #parse} reads. */
    @Override
    public String toString() {
        return format(host, port);
    }
}
