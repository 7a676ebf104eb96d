package io.muster.it;

import io.muster.it.compat.Cli;
import io.muster.security.Identity;
import io.muster.security.SecurityFiles;
import io.muster.testkit.process.NodeHosts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** What {@code muster cert} issues for a cluster: an authority, a certificate for each node, an operator and a viewer. */
public final class Certificates {
    /** The operator, in the name of her files. */
    public static final String ANNA = "operator-anna";
    /** The viewer, in the name of his files. */
    public static final String BOB = "viewer-bob";

    private final Path dir;

    private Certificates(Path dir) {
        this.dir = dir;
    }

    /** For the nodes 1 to {@code nodes}. */
    public static Certificates issue(Path dir, int nodes, NodeHosts places) {
        String at = dir.toString();
        muster("ca", "--dir", at);
        for (int id = 1; id <= nodes; id++) {
            muster("node", Integer.toString(id), "--host", places.address(id), "--ca", at, "--dir", at);
        }
        muster("user", "anna", "--ca", at, "--dir", at);
        muster("user", "bob", "--role", "viewer", "--ca", at, "--dir", at);
        return new Certificates(dir);
    }

    private static void muster(Object... args) {
        Cli.ok("cert", args);
    }

    /** Issues the certificate of a node anew, for the same key. */
    public void renew(int node, String valid) {
        muster("renew", dir.resolve("node-" + node + ".pem").toString(), "--ca", dir.toString(), "--valid", valid);
    }

    /** The same lines for every node. */
    public Map<String, String> settings() {
        return Map.of(
                "security.key.file", dir + "/node-${node.id}.key",
                "security.certificate.file", dir + "/node-${node.id}.pem",
                "security.ca.file", dir + "/ca.pem");
    }

    /** The lines of a node that accepts only TLS, and {@code others}. */
    public Map<String, String> required(Map<String, String> others) {
        Map<String, String> all = new HashMap<>(settings());
        all.put("security.mode", "required");
        all.putAll(others);
        return all;
    }

    public Path file(String name) {
        return dir.resolve(name);
    }

    /** The config file that makes a command run in the name of {@code user}. */
    public String config(String user) {
        return dir.resolve(user + ".properties").toString();
    }

    /** Connects in the name of {@code user}. The caller closes it. */
    public Identity identity(String user) {
        return Identity.open(
                new SecurityFiles(dir.resolve(user + ".key"), dir.resolve(user + ".pem"), dir.resolve("ca.pem")));
    }
}
