package io.muster.testkit.process;

import java.util.List;

/** Where nodes run. */
public interface NodeHosts {
    /** Every node on loopback. */
    NodeHosts LOOPBACK = new NodeHosts() {
        @Override
        public String address(int node) {
            return "127.0.0.1";
        }

        @Override
        public List<String> launcher(int node) {
            return List.of();
        }
    };

    /** The node's IP address; this process reaches it. */
    String address(int node);

    /** The prefix of the node's start command. It must exec that command, so that the process id stays the same. */
    List<String> launcher(int node);
}
