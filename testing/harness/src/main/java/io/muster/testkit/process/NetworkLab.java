package io.muster.testkit.process;

import io.muster.logging.SafeLogger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One network namespace per node, and a hub namespace that routes, drops or rejects their packets. Thread-safe.
 *
 * <p>A cut silently drops one direction of one pair of nodes; full, partial and one-way partitions are sets of cuts. This process is
 * node 0, so cuts between nodes do not affect it. The lab is removed when the JVM exits. Namespace names contain {@value #PREFIX} and
 * the creator's process id, so that the next lab can remove the leftovers of a killed process.
 */
public final class NetworkLab implements NodeHosts, AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(NetworkLab.class);
    private static final String PREFIX = "mlab";
    private static final Pattern LEFTOVER = Pattern.compile(PREFIX + "-(\\d+)-\\S+");
    private static final AtomicInteger LABS = new AtomicInteger();
    /** 198.18.0.0/15 is reserved for network benchmarks. */
    private static final String NET = "198.18.";

    private static final int SUBNETS_TRIED = 20;
    private static final int MAX_NODES = 99;

    /** Packets from one node to another. */
    public record Direction(int from, int to) {
        /** From each node of one group to each node of another. */
        public static List<Direction> oneWay(List<Integer> from, List<Integer> to) {
            return from.stream()
                    .flatMap(a -> to.stream().map(b -> new Direction(a, b)))
                    .toList();
        }

        public static List<Direction> between(List<Integer> some, List<Integer> others) {
            return Stream.concat(oneWay(some, others).stream(), oneWay(others, some).stream())
                    .toList();
        }
    }

    /** The response to a rejected packet. */
    public enum Refusal {
        /** A TCP reset. */
        RESET("tcp reset"),
        /** ICMP "port unreachable". */
        ICMP("icmp port-unreachable");

        final String nft;

        Refusal(String nft) {
            this.nft = nft;
        }
    }

    private final int nodes;
    private final String name;
    private final String outside;
    private final Map<Direction, Integer> cuts = new HashMap<>();
    private final RejectRules rejections;
    private String subnet = "";

    private NetworkLab(int nodes) {
        this.nodes = nodes;
        long pid = ProcessHandle.current().pid();
        int number = LABS.incrementAndGet();
        this.name = PREFIX + "-" + pid + "-" + number + "-";
        this.outside = "ml" + pid + "x" + number;
        this.rejections = new RejectRules(hubLauncher());
    }

    /** The reason why this machine cannot run a lab, if it cannot. */
    public static Optional<String> impossible() {
        if (!Shell.attempt("ip -V").ok()) {
            return Optional.of("the network lab needs the ip command (Debian package iproute2)");
        }
        String probe = PREFIX + "-" + ProcessHandle.current().pid() + "-probe";
        Shell.Result made = Shell.attempt("ip netns add " + probe);
        if (!made.ok()) {
            return Optional.of(
                    "the network lab needs permission to create network namespaces (root): " + made.output());
        }
        try {
            return Stream.of(
                            Shell.attempt("ip -n " + probe + " link add v0 type veth peer name v1"),
                            Shell.attempt("ip -n " + probe + " rule add from 198.18.0.1 type blackhole pref 7"),
                            forward(probe))
                    .filter(step -> !step.ok())
                    .findFirst()
                    .map(step -> "the network lab needs veth pairs, policy routing and forwarding: " + step.output());
        } finally {
            Shell.attempt("ip netns del " + probe);
        }
    }

    /** Creates namespaces for nodes 1 to {@code nodes}. */
    public static NetworkLab create(int nodes) {
        if (nodes < 1 || nodes > MAX_NODES) {
            throw new IllegalArgumentException(nodes + " nodes; the lab has room for 1 to " + MAX_NODES);
        }
        removeLeftovers();
        var lab = new NetworkLab(nodes);
        try {
            lab.build();
        } catch (RuntimeException e) {
            lab.close();
            throw e;
        }
        return lab;
    }

    private static void removeLeftovers() {
        for (String line : Shell.run("ip netns list").lines().toList()) {
            Matcher made = LEFTOVER.matcher(line.split(" ", 2)[0]);
            if (made.matches() && !isRunning(Long.parseLong(made.group(1)))) {
                LOG.info("Removing network namespace {}, whose creator has exited", made.group());
                remove(made.group());
            }
        }
    }

    private static boolean isRunning(long pid) {
        return ProcessHandle.of(pid).isPresent();
    }

    /** Kills the processes in a namespace, and removes it with its devices. */
    private static void remove(String namespace) {
        Shell.attempt("ip netns pids " + namespace)
                .output()
                .lines()
                .filter(line -> line.matches("\\d+"))
                .map(Long::parseLong)
                .map(ProcessHandle::of)
                .flatMap(Optional::stream)
                .forEach(ProcessHandle::destroyForcibly);
        Shell.attempt("ip netns del " + namespace);
    }

    private String hub() {
        return name + "hub";
    }

    private String namespace(int node) {
        return name + "n" + node;
    }

    /** Holds the lock, so that a shutdown during the build removes every namespace. */
    private synchronized void build() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "network-lab-clean-up"));
        Shell.run("ip netns add " + hub());
        Shell.run("ip -n " + hub() + " link set lo up");
        Shell.run("ip link add " + outside + " type veth peer name outside netns " + hub());
        Shell.run("ip link set " + outside + " up");
        Shell.run("ip -n " + hub() + " link set outside up");
        joinThisProcess();
        Shell.run("ip -n " + hub() + " addr add " + host(1) + "/32 dev lo");
        Shell.run("ip -n " + hub() + " route add " + address(0) + " dev outside");
        Shell.Result forwards = forward(hub());
        if (!forwards.ok()) {
            throw new IllegalStateException("cannot enable forwarding: " + forwards.output());
        }
        // send an ICMP error for every rejected packet
        Shell.attempt(in(hub(), "echo 0 > /proc/sys/net/ipv4/icmp_ratelimit"));
        for (int node = 1; node <= nodes; node++) {
            join(node);
        }
    }

    /** Takes the first unused subnet; adding the route fails if it is in use. */
    private void joinThisProcess() {
        long start = ProcessHandle.current().pid();
        Shell.Result last = new Shell.Result(1, "");
        for (int i = 0; i < SUBNETS_TRIED; i++) {
            subnet = NET + (start + i * 13L) % 256 + ".";
            if (Shell.run("ip -o addr show").contains(" " + subnet)) {
                continue;
            }
            last = Shell.attempt("ip route add " + subnet + "0/24 via " + host(1) + " dev " + outside + " onlink");
            if (last.ok()) {
                Shell.run("ip addr add " + address(0) + "/32 dev " + outside);
                return;
            }
        }
        throw new IllegalStateException("no free subnet below " + NET + "0.0/16: " + last.output());
    }

    private void join(int node) {
        String inside = "ip -n " + namespace(node);
        String here = "ip -n " + hub();
        Shell.run("ip netns add " + namespace(node));
        Shell.run(here + " link add n" + node + " type veth peer name eth0 netns " + namespace(node));
        Shell.run(inside + " link set lo up");
        Shell.run(inside + " addr add " + address(node) + "/32 dev eth0");
        Shell.run(inside + " link set eth0 up");
        Shell.run(inside + " route add " + host(1) + " dev eth0");
        Shell.run(inside + " route add default via " + host(1));
        // Deliver packets asynchronously, as between hosts. Otherwise "port unreachable" arrives while connect
        // holds the socket, and is only noticed with the next SYN, a second later.
        Shell.attempt(in(namespace(node), "echo 1 > /sys/class/net/eth0/queues/rx-0/rps_cpus"));
        Shell.run(here + " link set n" + node + " up");
        Shell.run(here + " route add " + address(node) + " dev n" + node);
    }

    private static Shell.Result forward(String namespace) {
        return Shell.attempt(in(namespace, "echo 1 > /proc/sys/net/ipv4/ip_forward"));
    }

    private static List<String> in(String namespace, String script) {
        return List.of("ip", "netns", "exec", namespace, "sh", "-c", script);
    }

    private String host(int number) {
        return subnet + number;
    }

    /** The node's address; that of this process for 0. */
    @Override
    public String address(int node) {
        return host(node == 0 ? 2 : 100 + node);
    }

    @Override
    public List<String> launcher(int node) {
        return List.of("ip", "netns", "exec", namespace(node));
    }

    /** The prefix of a command that runs in the hub, where the device {@code nN} leads to node N. */
    public List<String> hubLauncher() {
        return List.of("ip", "netns", "exec", hub());
    }

    // ---- faults

    /** Drops all packets in one direction. Cuts are counted: each needs its own {@link #heal}. */
    public synchronized void cut(Direction direction) {
        if (cuts.merge(direction, 1, Integer::sum) == 1) {
            Shell.run("ip -n " + hub() + " rule add from " + address(direction.from()) + " to "
                    + address(direction.to()) + " type blackhole pref " + preference(direction));
        }
    }

    public synchronized void heal(Direction direction) {
        if (cuts.getOrDefault(direction, 0) == 0) {
            throw new IllegalStateException(direction + " is not cut");
        }
        if (cuts.merge(direction, -1, Integer::sum) == 0) {
            Shell.run("ip -n " + hub() + " rule del pref " + preference(direction));
        }
    }

    private static int preference(Direction direction) {
        return 1000 + direction.from() * 100 + direction.to();
    }

    /** The reason why {@link #reject} is unavailable, if it is. */
    public Optional<String> cannotReject() {
        return rejections.impossible();
    }

    /** Rejects packets to a TCP port of a running node. The node's outgoing connections are not affected. */
    public synchronized void reject(Direction direction, int port, Refusal refusal) {
        rejections.put(rejected(direction, port), refusal);
    }

    /** Reverts {@link #reject}. */
    public synchronized void accept(Direction direction, int port) {
        rejections.remove(rejected(direction, port));
    }

    /** How many packets were refused there since the last change to any port. */
    public synchronized long refused(Direction direction, int port) {
        return rejections.count(rejected(direction, port));
    }

    /**
     * A firewall on the node's own host answers every TCP packet from or to other nodes with a reset, until {@link #removeFirewall}.
     *
     * @param hooks "input", "output" or both
     */
    public void addFirewall(int node, List<String> hooks) {
        StringBuilder script = new StringBuilder("add table ip wall");
        for (String hook : hooks) {
            script.append("; add chain ip wall %s { type filter hook %s priority 0; }".formatted(hook, hook))
                    .append(
                            "; add rule ip wall %s ip %s != { %s, %s, 127.0.0.1 } tcp flags & rst == 0 reject with tcp reset"
                                    .formatted(
                                            hook, hook.equals("input") ? "saddr" : "daddr", address(0), address(node)));
        }
        Shell.run(List.of("ip", "netns", "exec", namespace(node), "nft", script.toString()));
    }

    public void removeFirewall(int node) {
        Shell.run("ip netns exec " + namespace(node) + " nft delete table ip wall");
    }

    private RejectRules.Port rejected(Direction direction, int port) {
        return new RejectRules.Port(address(direction.from()), address(direction.to()), port);
    }

    /** Resets the established connections to a port, like a middlebox that lost its state. */
    public void breakConnections(Direction direction, int port) {
        Shell.run("ip netns exec " + namespace(direction.from()) + " ss -K -t dst " + address(direction.to())
                + " dport = :" + port);
    }

    /** True if the kernel can limit a link's rate; netem is not required. */
    public boolean canSlowLinks() {
        boolean can = Shell.attempt(slow(1, 1000)).ok();
        if (can) {
            fast(1);
        }
        return can;
    }

    /** Lets the node send and receive at most {@code kbit} kilobits a second; excess packets are queued for up to two seconds. */
    public void slowDown(int node, int kbit) {
        Shell.run(slow(node, kbit));
        Shell.run("tc -n " + namespace(node) + " qdisc replace dev eth0 root tbf rate " + kbit
                + "kbit burst 16kb latency 2s");
    }

    private String slow(int node, int kbit) {
        return "tc -n " + hub() + " qdisc replace dev n" + node + " root tbf rate " + kbit
                + "kbit burst 16kb latency 2s";
    }

    private void fast(int node) {
        Shell.run("tc -n " + hub() + " qdisc del dev n" + node + " root");
    }

    /** Reverts {@link #slowDown}. */
    public void speedUp(int node) {
        fast(node);
        Shell.run("tc -n " + namespace(node) + " qdisc del dev eth0 root");
    }

    @Override
    public synchronized void close() {
        for (int node = 1; node <= nodes; node++) {
            if (exists(namespace(node))) {
                remove(namespace(node));
            }
        }
        if (exists(hub())) {
            remove(hub());
        }
    }

    private static boolean exists(String namespace) {
        return Files.exists(Path.of("/var/run/netns", namespace));
    }
}
