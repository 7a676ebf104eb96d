package io.muster.bench.peers;

/** The columns of the comparison. Each main class takes the node id, the cluster's directory and three addresses. */
enum Peer {
    MUSTER("Muster", "io.muster.bench.peers.MusterNode"),
    HELIX("Helix", "io.muster.bench.helix.HelixNode"),
    PEKKO("Pekko", "io.muster.bench.pekko.PekkoNode");

    final String title;
    final String mainClass;

    Peer(String title, String mainClass) {
        this.title = title;
        this.mainClass = mainClass;
    }
}
