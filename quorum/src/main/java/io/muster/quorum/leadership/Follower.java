package io.muster.quorum.leadership;

import io.muster.quorum.wire.RatisIds;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.server.DivisionInfo;

/**
 * A follower as its leader sees it.
 *
 * @param nodeId its node id
 * @param matchIndex last log index that it acknowledged; -1 when not known
 * @param silentMs milliseconds since it last answered
 */
record Follower(int nodeId, long matchIndex, long silentMs) {
    /**
     * All followers of a division; empty unless it leads. Ratis returns ids and match indices in the same order, from
     * two calls.
     */
    static List<Follower> allOf(DivisionInfo info) {
        RoleInfoProto role = info.getRoleInfoProto();
        long[] matched = info.getFollowerMatchIndices();
        List<Follower> followers = new ArrayList<>();
        if (!role.hasLeaderInfo()) {
            return followers;
        }
        List<ServerRpcProto> listed = role.getLeaderInfo().getFollowerInfoList();
        for (int i = 0; i < listed.size(); i++) {
            ServerRpcProto follower = listed.get(i);
            followers.add(new Follower(
                    RatisIds.nodeId(follower.getId().getId().toStringUtf8()),
                    matched != null && i < matched.length ? matched[i] : -1,
                    follower.getLastRpcElapsedTimeMs()));
        }
        return followers;
    }

    /** When a follower last replied, on the clock of {@code nowNs}; empty unless this division leads. */
    static OptionalLong lastAnswerNs(DivisionInfo info, int nodeId, long nowNs) {
        return allOf(info).stream()
                .filter(follower -> follower.nodeId() == nodeId)
                .mapToLong(follower -> nowNs - TimeUnit.MILLISECONDS.toNanos(follower.silentMs()))
                .findFirst();
    }
}
