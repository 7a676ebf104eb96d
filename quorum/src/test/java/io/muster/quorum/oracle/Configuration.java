package io.muster.quorum.oracle;

import static java.util.stream.Collectors.toUnmodifiableSet;

import java.util.List;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/**
 * The Raft ids of the voters.
 *
 * @param old empty unless the configuration is joint
 */
record Configuration(Set<String> voters, Set<String> old) {
    static Configuration of(RaftConfigurationProto entry) {
        return new Configuration(ids(entry.getPeersList()), ids(entry.getOldPeersList()));
    }

    private static Set<String> ids(List<RaftPeerProto> peers) {
        return peers.stream().map(peer -> peer.getId().toStringUtf8()).collect(toUnmodifiableSet());
    }

    boolean isJoint() {
        return !old.isEmpty();
    }

    boolean names(String voter) {
        return voters.contains(voter) || old.contains(voter);
    }

    boolean hasMajority(Set<String> some) {
        return isMajority(some, voters) && (!isJoint() || isMajority(some, old));
    }

    private static boolean isMajority(Set<String> some, Set<String> all) {
        return 2 * all.stream().filter(some::contains).count() > all.size();
    }

    @Override
    public String toString() {
        return (isJoint() ? old.stream().sorted().toList() + "+" : "")
                + voters.stream().sorted().toList();
    }
}
