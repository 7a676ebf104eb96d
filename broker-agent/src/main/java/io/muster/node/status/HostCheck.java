package io.muster.node.status;

import io.muster.config.SecurityKeys;
import io.muster.config.StatusPageKeys;
import io.muster.net.HostPort;
import io.muster.node.config.NodeConfig;
import io.muster.shaded.io.netty.util.NetUtil;
import java.util.Set;
import java.util.TreeSet;

/** Protects a page that only this machine should reach from DNS rebinding: a web site whose name resolves to loopback. Immutable. */
final class HostCheck {

    private final boolean isEnabled;
    private final Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

    HostCheck(NodeConfig config) {
        this.isEnabled =
                config.httpListener().filter(HostPort::isLoopback).isPresent() && !config.get(SecurityKeys.HTTP_TLS);
        names.add("localhost");
        config.httpListener().map(HostPort::host).ifPresent(names::add);
        config.find(StatusPageKeys.HOSTS).ifPresent(names::addAll);
    }

    /** @param header the request's Host header; empty if it has none, which no browser omits */
    boolean allows(String header) {
        String host = header.replaceFirst(":\\d+$", "");
        return !isEnabled
                || host.isEmpty()
                || names.contains(host)
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host);
    }
}
