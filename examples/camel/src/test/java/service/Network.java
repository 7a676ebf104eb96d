package service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A network namespace for each node, and a bridge between them in the namespace {@link #HUB}. Nothing reaches the host's network. */
final class Network implements AutoCloseable {
    static final int HUB = 100;

    private final List<Integer> made = new ArrayList<>();

    void add(int node) throws IOException, InterruptedException {
        run(List.of("ip", "netns", "add", name(node)));
        made.add(node);
        ip(node, "link set lo up");
        if (node == HUB) {
            ip(HUB, "link add eth type bridge");
        } else {
            ip(HUB, "link add n" + node + " type veth peer name eth netns " + name(node));
            ip(HUB, "link set n" + node + " master eth up");
        }
        ip(node, "address add " + host(node) + "/24 dev eth");
        ip(node, "link set eth up");
    }

    static String host(int node) {
        return "10.0.0." + node;
    }

    /** The command, to be run on that node. */
    static List<String> on(int node, List<String> command) {
        return Stream.concat(Stream.of("ip", "netns", "exec", name(node)), command.stream())
                .toList();
    }

    /** Its packets are dropped silently. */
    void cut(int node) throws IOException, InterruptedException {
        ip(HUB, "link set n" + node + " nomaster");
    }

    void heal(int node) throws IOException, InterruptedException {
        ip(HUB, "link set n" + node + " master eth");
    }

    private static String name(int node) {
        return "muster-camel-" + ProcessHandle.current().pid() + "-" + node;
    }

    private static void ip(int node, String arguments) throws IOException, InterruptedException {
        run(List.of(("ip -n " + name(node) + " " + arguments).split(" ")));
    }

    /** Returns its output. */
    static String run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", command, output).isZero();
        return output;
    }

    @Override
    public void close() throws IOException, InterruptedException {
        for (int node : made) {
            run(List.of("ip", "netns", "delete", name(node)));
        }
    }
}
