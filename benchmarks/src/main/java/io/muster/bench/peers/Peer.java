package io.muster.bench.peers;

import com.google.common.collect.ImmutableList;

/** The columns of the comparison. Each main class takes the node id, the cluster's directory and three addresses. */
enum Peer {
    MUSTER("Muster", "io.muster.bench.peers.MusterNode"),
    HELIX("Helix", "io.muster.bench.helix.HelixNode"),
    PEKKO(
            "Pekko",
            "io.muster.bench.pekko.PekkoNode",
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED"); // for Agrona

    final String title;
    final String mainClass;
    final ImmutableList<String> jvmFlags;

    Peer(String title, String mainClass, String... jvmFlags) {
        this.jvmFlags = ImmutableList.copyOf(jvmFlags);
        this.title = title;
        this.mainClass = mainClass;
    }
}
