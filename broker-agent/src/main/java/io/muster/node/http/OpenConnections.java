package io.muster.node.http;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The open connections of one endpoint, limited in number. When the limit is reached, a new one replaces the oldest that has sent no
 * complete request; if there is none, the oldest of the others. Used on the endpoint's event loop only.
 */
final class OpenConnections {
    private final int most;
    private final Set<Channel> asking = new LinkedHashSet<>();
    private final Set<Channel> answered = new LinkedHashSet<>();

    OpenConnections(int most) {
        this.most = most;
    }

    void came(Channel channel) {
        if (asking.size() + answered.size() >= most) {
            Channel oldest = (asking.isEmpty() ? answered : asking).iterator().next();
            left(oldest);
            var unused = oldest.close();
        }
        asking.add(channel);
    }

    void asked(Channel channel) {
        if (asking.remove(channel)) {
            answered.add(channel);
        }
    }

    void left(Channel channel) {
        asking.remove(channel);
        answered.remove(channel);
    }
}
