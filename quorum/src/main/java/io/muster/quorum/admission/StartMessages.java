package io.muster.quorum.admission;

import io.muster.config.Voter;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.record.PeerVersion;
import io.muster.metadata.storage.ClusterId;
import io.muster.net.HostPort;
import io.muster.quorum.admission.PeerLog.Flag;
import io.muster.quorum.files.WayBack;
import io.muster.text.OneLine;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Tells the operator why a voter waits or is refused, and what to do. Pure. */
record StartMessages(StartingVoter self, Peers peers) {
    String unconfirmedFirstStart(int needed, List<Voter> missing) {
        String otherLists = peers.replies()
                .filter(peer -> peer.log().isBlank() && !peer.state().listed().equals(self.listedIds()))
                .map(peer -> " " + otherList(peer))
                .collect(Collectors.joining());
        return "The log of voter " + self.nodeId() + " is blank. It may vote only after " + needed + " of the "
                + (self.listed().size() - 1) + " other voters have confirmed that it never participated; waiting for "
                + list(missing) + ". Start all voters." + otherLists + ignored();
    }

    String unconfirmedReturn(int needed, List<Voter> missing) {
        String blank = peers.replies()
                .filter(peer -> peer.is(Flag.AWAITS_ADDITION))
                .map(
                        peer -> " Node " + peer.nodeId()
                                + " has a new directory, and does not count until a majority adds it (see docs/lost-majority.md).")
                .collect(Collectors.joining());
        if (self.directory().wasMoved()) {
            return "The directory of voter " + self.nodeId()
                    + " was copied, moved or restored since the node last ran. Every other voter must confirm that it is the "
                    + "newest version; waiting for " + list(missing)
                    + ". Start them. If you are certain that it is the newest version (you moved it "
                    + "while the node was stopped), stop this node, delete "
                    + self.directory().placeFile()
                    + " and start it again." + blank + ignored();
        }
        return "Voter " + self.nodeId()
                + " must confirm with the other voters that its directory is the newest version "
                + "before it votes: " + needed + " must reply; waiting for " + list(missing) + ". Start them." + blank
                + ignored();
    }

    String noMajority(Set<Integer> holders) {
        return "The log of voter " + self.nodeId() + " is blank, but " + ownCluster() + " exists"
                + (holders.isEmpty() ? "" : " (nodes with a log: " + list(holders) + ")")
                + ". This node joins when a majority of its voters is running. Start them, or see docs/lost-majority.md if "
                + "their disks are lost. To start a new cluster instead, stop all voters and move their log.dir aside."
                + ignored();
    }

    String objection(PeerLog peer) {
        return "Voter " + self.nodeId() + " does not start a new cluster. "
                + (peer.is(Flag.KNOWS_LOG)
                        ? "Node " + peer.nodeId() + " has seen an existing log of " + ownCluster()
                                + ". Start the voters that its messages name, and check that this node can reach them."
                        : otherList(peer));
    }

    String unreachable(List<HostPort> servers) {
        return "Voter " + self.nodeId() + " has a blank directory and lists only itself, but cannot reach "
                + list(servers) + ", where " + ownCluster()
                + " may be running. It waits until they answer or refuse the "
                + "connection. If this is a new cluster, stop this node, and either run 'muster storage format' for it or "
                + "remove them from controller.quorum.bootstrap.servers.";
    }

    String rival(PeerLog peer) {
        return "Voter " + self.nodeId() + " does not start beside another quorum: voter " + peer.nodeId() + " "
                + belonging(peer) + ", and this node has log " + self.log().id()
                + ". Stop the nodes that have the wrong directory. See docs/voter-refused.md.";
    }

    String foreign(PeerLog peer) {
        String found = "Voter " + peer.nodeId() + " " + belonging(peer)
                + ", like most of the voters, but the directory of voter " + self.nodeId();
        if (peer.clusterId().equals(self.claim().clusterId())) {
            return found + " has log " + self.log().id()
                    + ": it belongs to another cluster of that name. Check which volume "
                    + "is mounted at log.dir, and controller.quorum.voters. To join those voters, move log.dir aside while a majority of them is running.";
        }
        return found + " belongs to " + ownCluster()
                + ". Correct cluster.name, log.dir or controller.quorum.voters on this node"
                + (self.clusterName().isEmpty()
                        ? ", or move log.dir aside and format a new one for the right cluster."
                        : ".");
    }

    String stale(PeerLog witness, String forgotten) {
        return "The directory of voter " + self.nodeId() + " (" + self.claim().directoryId()
                + ") has lost data that voter " + witness.nodeId() + " knows of: " + forgotten
                + ". It was restored from an older copy, has lost files, or is in use by two nodes. If this voter "
                + "voted now, committed changes could be lost. " + WayBack.of(self.nodeId());
    }

    String emptied(PeerLog witness) {
        return stale(
                witness,
                "its log is blank, but it participated with the same directory, up to start "
                        + witness.seen().orElseThrow().start());
    }

    String removed(PeerLog witness) {
        boolean wasReplaced = witness.log().voters().stream().anyMatch(seat -> seat.nodeId() == self.nodeId());
        return "Voter " + self.nodeId() + " was removed from the quorum, according to voter " + witness.nodeId() + ". "
                + (wasReplaced
                        ? "A newer directory of this node has replaced it. " + WayBack.of(self.nodeId())
                        : WayBack.toTheQuorum(self.nodeId()));
    }

    String successorResponds() {
        return replaced()
                + "That directory may still be in use. This one rejoins when the controller has not heard from it for"
                + " five seconds. If another process runs with node.id " + self.nodeId() + ", stop one of the two.";
    }

    String noLeaderToRejoin() {
        return replaced() + "This one rejoins when a majority of the voters is running without it. Start them, or see"
                + " docs/lost-majority.md if their disks are lost.";
    }

    private String replaced() {
        return "A newer directory of node " + self.nodeId() + " has replaced this voter. ";
    }

    String unfinalized(PeerLog peer) {
        return "Voter " + self.nodeId() + " runs beside " + PeerVersion.PREVIOUS + ", which voter " + peer.nodeId()
                + " has, only at format level "
                + LogCodec.OLDEST_RUNNING_LEVEL
                + ", and no controller has reported that level. To upgrade node by node, "
                + PeerVersion.FINALIZE + ". Otherwise " + PeerVersion.FULL_STOP + ".";
    }

    String logIsGone() {
        return "Node " + self.nodeId() + " was waiting to become a voter of " + ownCluster()
                + ", but all voters have lost their logs. Restore their directories or a backup. If you only restart this "
                + "node, the voters start a new, empty cluster.";
    }

    private String otherList(PeerLog peer) {
        return "Node " + peer.nodeId() + " lists the voters "
                + new TreeSet<>(peer.state().listed()) + ", and this node " + new TreeSet<>(self.listedIds())
                + "; set controller.quorum.voters to the same value on every voter.";
    }

    private String ignored() {
        return peers.foreign()
                .map(peer -> " Node " + peer.nodeId() + " does not count, because it " + belonging(peer)
                        + "; compare cluster.name and log.dir of both nodes.")
                .distinct()
                .sorted()
                .collect(Collectors.joining());
    }

    private String belonging(PeerLog peer) {
        return peer.clusterId().equals(self.claim().clusterId())
                ? "has metadata log " + peer.log().id() + " of " + ownCluster()
                : "belongs to " + cluster(peer.state().clusterName(), peer.clusterId());
    }

    private String ownCluster() {
        return cluster(self.clusterName(), self.claim().clusterId());
    }

    private static String cluster(String name, String id) {
        return "cluster " + ClusterId.describe(OneLine.of(name), id);
    }

    private static String list(Collection<?> items) {
        return items.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
